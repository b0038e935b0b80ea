using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Membership.Cluster.Tests.Log;
using Membership.Cluster.Tests.Support;
using Xunit;

namespace Membership.Cluster.Tests.RaftPackage;

/// <summary>The leader sends everything that a follower lacks in one request.</summary>
[Trait("Category", "Nightly")]
public sealed class LargeBacklogTests
{
    private const int BacklogMebibytes = 32;
    private const int LinkBytesMax = 8 << 20;

    [Fact]
    public async Task Follower_far_behind_never_catches_up_with_the_stock_log()
    {
        await using var cluster = await TestCluster.StartAsync(3, new ClusterSetup { Log = (at, to) => Logs.Stock(at, to) });
        var (leader, follower) = await LeaveBehindAsync(cluster);

        await follower.StartAsync(cluster.Addresses);

        // Each attempt begins at the same entry. Otherwise these attempts would carry the whole backlog.
        await Wait.UntilAsync(() => cluster.Links.OversizedRequests >= 10, "ten failed requests");
        Assert.False(HasCaughtUp(leader, follower));
    }

    [Fact]
    public async Task Follower_far_behind_catches_up_under_load_with_the_durable_log()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (leader, follower) = await LeaveBehindAsync(cluster);
        using var stop = new CancellationTokenSource();
        var load = LoadAsync(leader, stop.Token);

        await follower.StartAsync(cluster.Addresses);
        await Wait.UntilAsync(() => HasCaughtUp(leader, follower), "the follower to catch up");

        await stop.CancelAsync();
        var writes = await load;
        await Wait.UntilAsync(() => follower.Machine.Payloads.Contains($"load-{writes - 1}"), "the follower to apply the load");
        Assert.Equal(leader.Machine.Content, follower.Machine.Content);
        Assert.Equal(0, cluster.Links.OversizedRequests);
    }

    /// <summary>
    /// Limiting the size of a request has a price. A member is added within a fixed number of rounds, and each round sends one request.
    /// </summary>
    [Theory]
    [InlineData(10, false)]
    [InlineData(200, true)]
    public async Task Adding_a_member_needs_enough_warmup_rounds_for_the_whole_log(int warmupRounds, bool added)
    {
        await using var cluster = new TestCluster(2, new ClusterSetup { WarmupRounds = warmupRounds });
        var (first, second) = (cluster.Nodes[0], cluster.Nodes[1]);
        await first.StartAsync([first.Address], coldStart: true);
        await second.StartAsync([]);
        await (await cluster.LeaderAsync()).ReplicateBallastAsync(BacklogMebibytes);

        Assert.Equal(added, await first.Raft.AddMemberAsync(second.Address).WaitAsync(Logs.Soon));
    }

    [Theory]
    [InlineData(false, 20)]
    [InlineData(true, 1)]
    public async Task Only_the_stock_log_hands_all_entries_to_replication(bool durable, int handed)
    {
        using var folder = new TestFolder();
        var machine = new ListStateMachine();
        IPersistentState log = durable ? Logs.Durable(folder["log"], machine) : Logs.Stock(folder["log"], machine);
        await using var owned = (IAsyncDisposable)log;
        for (var i = 0; i < 20; i++)
            await log.AppendAsync(Logs.Entry(1, new string('b', 1 << 20)));

        Assert.Equal(handed, (await ReadAsync(log, n => new Result<ReplicationStatus> { Term = n, Value = default })).Term);
        Assert.Equal(20, await ReadAsync(log, n => n));
        Assert.Equal(20, (await log.ReadTermsAsync(1, 20)).Length);
    }

    private static async Task<TResult> ReadAsync<TResult>(IPersistentState log, Func<int, TResult> result) =>
        await log.ReadAsync(new Count<TResult>(result), 1, log.LastEntryIndex);

    private static async Task<(TestNode Leader, TestNode Follower)> LeaveBehindAsync(TestCluster cluster)
    {
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Others(leader)[0];
        await follower.StopAsync();
        await leader.ReplicateBallastAsync(BacklogMebibytes);
        cluster.Links.RequestBytesMax = LinkBytesMax;
        return (leader, follower);
    }

    private static bool HasCaughtUp(TestNode leader, TestNode follower) => follower.Log.LastEntryIndex >= leader.Log.LastCommittedEntryIndex;

    private static async Task<int> LoadAsync(TestNode leader, CancellationToken token)
    {
        var writes = 0;
        while (!token.IsCancellationRequested)
            await leader.ReplicateAsync($"load-{writes++}", CancellationToken.None);
        return writes;
    }

    private sealed class Count<TResult>(Func<int, TResult> result) : ILogEntryConsumer<IRaftLogEntry, TResult>
    {
        public ValueTask<TResult> ReadAsync<TEntry, TList>(TList entries, long? snapshotIndex, CancellationToken token)
            where TEntry : IRaftLogEntry
            where TList : IReadOnlyList<TEntry>
        {
            Assert.Equal(entries.Count, entries.Count());
            return ValueTask.FromResult(result(entries.Count));
        }
    }
}
