using Membership.Replication.Jobs;
using Membership.Simulator.Cluster;
using Microsoft.Extensions.Logging.Abstractions;
using static Membership.Simulator.Schedules.Stage;

namespace Membership.Simulator.Schedules;

/// <summary>A subscription moves to the next leader.</summary>
internal static class SubscriptionSchedules
{
    private const int Events = 200;

    public static IEnumerable<Schedule> All =>
    [
        new("a leader that wakes from a pause begins no delivery", WakeAsync),
        new("a new leader waits until the lease of the former one has ended", OutlastAsync),
    ];

    // All events have one revision, so the former leader stores no cursor between them, which would show it its successor.
    private static async Task WakeAsync(Stage stage)
    {
        stage.Cluster.Configure = options => options.WatchEventsMax = 2 * Events;
        var (former, followers) = await stage.FoundAsync(3);
        var begun = await BeginDeliveriesAsync(stage, former);
        var term = TermOf(former);
        former.Life!.Process.Pause();
        stage.Separate(former);
        await stage.ServeAsync(followers);
        await stage.UntilAsync(() => begun.Count(delivery => delivery.Term > term) >= Events, "the successor delivers all events");
        former.Life.Process.Resume(stage.Cluster.Chance);

        await stage.KeepAsync(() => begun[^1].Term > term, "the former leader begins no delivery");
    }

    // A leader that waits for its disk sends no heartbeats. The terms of its followers still renew its lease until they elect a successor.
    private static async Task OutlastAsync(Stage stage)
    {
        stage.RemoveJitter();
        stage.Cluster.Configure = options => options.WatchEventsMax = 2 * Events;

        // With this timeout, the election comes soon after the first renewal.
        stage.Cluster.Configure += options => options.ElectionTimeoutMaxMs = 400;
        var (former, followers) = await stage.FoundAsync(3);
        var begun = await BeginDeliveriesAsync(stage, former);
        var term = TermOf(former);
        former.LogWrites.Hangs = true;
        _ = stage.ProposeAsync(former, "pending");
        await stage.UntilAsync(() => TermOf(followers) > term, "a follower stands");

        // A silent voter would delay the first round of the successor.
        stage.Links.CutsBreak = true;
        stage.Separate(former);

        await stage.UntilAsync(() => begun[^1].Term > term, "the successor delivers");
        await stage.KeepAsync(() => begun[^1].Term > term, "the former leader begins no delivery");
    }

    private static async Task<List<Delivery>> BeginDeliveriesAsync(Stage stage, Machine leader)
    {
        List<Delivery> begun = [];
        foreach (var machine in stage.Voters) stage.Cluster.RunBeside(() => SubscribeAsync(machine.Life!, begun));
        var steps = Enumerable.Range(0, Events).Select(i => new TransactionStep(new SetValue(Scope.Cluster, $"event-{i}", "set")));
        await stage.UntilAsync(() => begun.Count > 0, "the subscription begins");
        Require((await leader.Life!.Replica.ProposeAsync(new RunTransaction([.. steps]), Actor.Admin())).IsOk, "the transaction succeeds");
        await stage.UntilAsync(() => begun.Count > 5, "the leader delivers");
        return begun;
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
