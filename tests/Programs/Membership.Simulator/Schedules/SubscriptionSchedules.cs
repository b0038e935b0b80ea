using Membership.Replication.Jobs;
using Membership.Simulator.Cluster;
using Microsoft.Extensions.Logging.Abstractions;
using static Membership.Simulator.Schedules.Stage;

namespace Membership.Simulator.Schedules;

/// <summary>A subscription moves to the next leader.</summary>
internal static class SubscriptionSchedules
{
    private const int Events = 50;

    public static IEnumerable<Schedule> All => [new("a leader that wakes from a pause begins no delivery", WakeAsync)];

    // All events have one revision, so the former leader stores no cursor between them, which would show it its successor.
    private static async Task WakeAsync(Stage stage)
    {
        var (former, followers) = await stage.FoundAsync(3);
        List<Delivery> begun = [];
        foreach (var machine in stage.Voters) stage.Cluster.RunBeside(() => SubscribeAsync(machine.Life!, begun));
        var steps = Enumerable.Range(0, Events).Select(i => new TransactionStep(new SetValue(Scope.Cluster, $"event-{i}", "set")));
        await stage.UntilAsync(() => begun.Count > 0, "the subscription begins");
        Require((await former.Life!.Replica.ProposeAsync(new RunTransaction([.. steps]), Actor.Admin())).IsOk, "the transaction succeeds");
        await stage.UntilAsync(() => begun.Count > 5, "the leader delivers");

        var term = TermOf(former);
        former.Life.Process.Pause();
        stage.Separate(former);
        await stage.ServeAsync(followers);
        await stage.UntilAsync(() => begun.Count(delivery => delivery.Term > term) >= Events, "the successor delivers all events");
        former.Life.Process.Resume(stage.Cluster.Chance);

        await stage.KeepAsync(() => begun[^1].Term > term, "the former leader begins no delivery");
    }

    private static Task SubscribeAsync(Life life, List<Delivery> begun)
    {
        var (retries, subscriber) = (new JobRetries("paused", life.Replica.Meter, life.Process, NullLogger.Instance), new Subscriber(life, begun));
        return life.Replica.RunAsLeaderAsync(leadership => retries.RunAsync(
            () => new Subscription(life.Replica, leadership, new(), retries, call => call(subscriber), life.Process).RunAsync(), leadership.Ended));
    }

    private sealed class Subscriber(Life life, List<Delivery> begun) : ISubscriber
    {
        public Task HandleAsync(Delivery delivery, CancellationToken cancel)
        {
            begun.Add(delivery);
            return Task.Delay(TimeSpan.FromMilliseconds(5), life.Process, CancellationToken.None);
        }

        public Task HandleGapAsync(DeliveryGap gap, CancellationToken cancel) => Task.CompletedTask;
    }
}
