using System.Diagnostics;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Cluster.Tests.Log;
using Membership.Cluster.Tests.Support;
using Membership.Replication.Storage;
using Xunit;

namespace Membership.Cluster.Tests.RaftPackage;

/// <summary>Which reads confirm the leadership, and how a failed log affects them.</summary>
public sealed class LeadershipConfirmationTests
{
    [Fact]
    public async Task Isolated_leader_passes_a_weak_barrier_but_not_a_strong_one()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        await leader.ReplicateAsync("before");
        await leader.Raft.ApplyReadBarrierAsync(ReadBarrierType.Strong);

        cluster.Isolate(leader);
        var strong = leader.Raft.ApplyReadBarrierAsync(ReadBarrierType.Strong).AsTask();
        await leader.Raft.ApplyReadBarrierAsync(ReadBarrierType.Weak).AsTask().WaitAsync(Logs.Soon);

        Assert.True(leader.Leads);
        Assert.False(strong.IsCompleted);
        cluster.Disconnect(leader);
        await leader.StandUntilAsync(() => strong.IsCompleted, "the barrier to end");
        Assert.True(strong.IsFaulted);
    }

    [Fact]
    public async Task A_cancelled_strong_barrier_lets_others_pass_unconfirmed()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        using var end = new CancellationTokenSource();
        using var givesUp = new CancellationTokenSource();

        var follower = cluster.Nodes[1];
        cluster.Isolate(cluster.Nodes[2]);
        await leader.ReplicateAsync("each round needs the one follower");

        // Only calls that arrive before their round begins pass this way. So they arrive during the last round that gets an answer.
        Task[] reads = [];
        cluster.Links.BeforeNextAnswer(() =>
        {
            reads = [PassAsync(givesUp.Token), .. Enumerable.Range(0, 8).Select(_ => PassAsync(end.Token))];
            cluster.Isolate(follower);
        });
        await Wait.UntilAsync(() => cluster.Links.HoldsRequest(leader.Address, follower.Address), "the next round");
        Assert.DoesNotContain(reads, read => read.IsCompleted);

        await givesUp.CancelAsync();

        await Wait.UntilAsync(() => reads.Any(read => read.IsCompletedSuccessfully), "a read to pass. If none does, the package may be used as it is");

        // Without cancellation these calls would loop in the package until there is a leader.
        await end.CancelAsync();
        await Task.WhenAll(reads).ContinueWith(static _ => { }, TaskScheduler.Default);

        Task PassAsync(CancellationToken token) => leader.Raft.ApplyReadBarrierAsync(ReadBarrierType.Strong, token).AsTask();
    }

    [Fact]
    public async Task Strong_barrier_waits_for_entries_acknowledged_before_it()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        for (var i = 0; i < 20; i++)
        {
            await leader.Log.AppendAsync(Logs.Entry(await leader.Log.LastTermAsync(), $"{i}"));
            await leader.Raft.ApplyReadBarrierAsync(ReadBarrierType.Strong).AsTask().WaitAsync(Logs.Soon);
            Assert.Equal($"{i}", leader.Machine.Payloads[^1]);
        }
    }

    [Fact]
    public async Task Leadership_token_throws_once_a_node_with_a_failed_log_stands()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (leader, broken) = (await cluster.LeaderAsync(), cluster.Nodes[1]);

        // The node must hold the last entry, or it would lose the pre-vote.
        var poison = leader.Log.LastEntryIndex + 1;
        broken.Machine.Applying = index => _ = index < poison ? index : throw new InvalidDataException("broken");
        await leader.ReplicateAsync("poison");
        await Assert.ThrowsAsync<LogFailedException>(() => ((DurableLog)broken.Log).WaitForFailureAsync(CancellationToken.None).WaitAsync(Logs.Soon));

        await broken.StandUntilAsync(() => Record.Exception(() => broken.Raft.LeadershipToken) is UnreachableException, "the token to throw");
    }

    [Fact]
    public async Task Single_node_keeps_leading_with_a_failed_log()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var leader = await cluster.LeaderAsync();
        leader.Machine.Applying = _ => throw new InvalidDataException("broken");

        await Assert.ThrowsAnyAsync<Exception>(() => leader.ReplicateAsync("poison").WaitAsync(Logs.Soon));
        await Assert.ThrowsAsync<LogFailedException>(() => leader.ReplicateAsync("next").WaitAsync(Logs.Soon));

        Assert.True(leader.Leads);
        await Assert.ThrowsAsync<LogFailedException>(
            () => ((DurableLog)leader.Log).WaitForFailureAsync(CancellationToken.None).WaitAsync(Logs.Soon));
    }
}
