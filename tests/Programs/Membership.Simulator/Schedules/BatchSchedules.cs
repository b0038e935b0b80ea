using Membership.Replication.Requests;
using static Membership.Simulator.Schedules.Stage;

namespace Membership.Simulator.Schedules;

/// <summary>Callers that are answered together, and ask again at once, stay together. Two alternating halves would need twice as many batches.</summary>
internal static class BatchSchedules
{
    private const int Callers = 16;
    private const int Rounds = 20;

    public static IEnumerable<Schedule> All =>
    [
        new("callers share the next call", ShareCallAsync),
        new("callers share the next entry", stage => ShareEntryAsync(stage, hasOwnIds: false)),
        new("callers with their own request ids share the next entry", stage => ShareEntryAsync(stage, hasOwnIds: true)),
    ];

    private static async Task ShareCallAsync(Stage stage)
    {
        var calls = 0;
        var shared = new CoalescedCall<int>(
            async _ =>
            {
                await stage.Cluster.WaitAsync(5, 5);
                return ++calls;
            },
            ElectionTimeout, stage.Cluster.Time, CancellationToken.None);
        await AskInTwoGroupsAsync(stage, () => shared.CallAsync(CancellationToken.None));
        RequireShared(calls);
    }

    private static async Task ShareEntryAsync(Stage stage, bool hasOwnIds)
    {
        var (sole, _) = await stage.FoundAsync(1);
        var (replica, before, change) = (sole.Life!.Replica, StatusOf(sole).LastIndex, new SetValue(Scope.Cluster, "shared", "set"));
        sole.SlowDiskBy(TimeSpan.FromMilliseconds(5));
        await AskInTwoGroupsAsync(stage, async () =>
        {
            var outcome = await (hasOwnIds ? stage.ProposeAsync(sole, "shared") : replica.ProposeAsync(change, Actor.Admin()));
            Require(outcome.IsOk, "each change succeeds");
        });
        RequireShared(StatusOf(sole).LastIndex - before);
    }

    // The second half arrives while the first batch is under way.
    private static async Task AskInTwoGroupsAsync(Stage stage, Func<Task> ask)
    {
        var left = Callers * Rounds;
        var first = AskAsync();
        await stage.Cluster.WaitAsync(2, 2);
        await Task.WhenAll(first, AskAsync());

        Task AskAsync() => Task.WhenAll(Enumerable.Range(0, Callers / 2).Select(async _ =>
        {
            while (left-- > 0) await ask();
        }));
    }

    private static void RequireShared(long batches) => Require(batches is >= Rounds and <= Rounds + 2, $"one batch for each of {Rounds} rounds, not {batches}");
}
