using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Cluster.Tests.Log;
using Membership.Cluster.Tests.Support;
using Xunit;

namespace Membership.Cluster.Tests.RaftPackage;

/// <summary>The leader commits the median of the answers that it received, not the median of all voters.</summary>
[Trait("Category", "Nightly")]
[Collection(Alone.Name)]
public sealed class CommitMajorityTests
{
    private const int BacklogMebibytes = 120;

    // Until the follower has this many new entries, the leader still finishes older queued rounds and treats the follower as unavailable.
    private const int EntriesOfOldRounds = 80;

    [Fact]
    public async Task Five_voters_commit_an_entry_that_two_of_them_hold()
    {
        await using var cluster = await TestCluster.StartAsync(5);
        var (leader, behind) = await LeaveBehindAsync(cluster);
        var start = behind.Log.LastEntryIndex;

        cluster.Links.Mend();
        await Wait.UntilAsync(() => behind.Log.LastEntryIndex > start + EntriesOfOldRounds, "the follower to begin to catch up");
        var gone = cluster.Others(leader, behind)[1..];
        foreach (var node in gone)
            cluster.Isolate(node);
        await leader.ReplicateAsync("held by two").WaitAsync(Logs.Soon);

        var index = leader.Machine.Content[^1].Index;
        Assert.Equal(2, cluster.Nodes.Count(node => node.Log.LastEntryIndex >= index));
    }

    [Fact]
    public async Task Three_voters_commit_only_entries_that_two_of_them_hold()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (leader, behind) = await LeaveBehindAsync(cluster);
        var start = behind.Log.LastEntryIndex;

        cluster.Links.Mend();
        await Wait.UntilAsync(() => behind.Log.LastEntryIndex > start + EntriesOfOldRounds, "the follower to begin to catch up");
        cluster.Isolate(cluster.Others(leader, behind)[0]);
        var heldByTwo = true;
        leader.Machine.Applying = index => heldByTwo &= behind.Log.LastEntryIndex >= index;
        await leader.ReplicateAsync("held by two").WaitAsync(Logs.Soon);

        Assert.True(heldByTwo);
        Assert.Equal("held by two", leader.Machine.Payloads[^1]);
    }

    // All nodes write the backlog at once. On a busy disk that can end a leadership, and then the setup starts again.
    private static async Task<(TestNode Leader, TestNode Behind)> LeaveBehindAsync(TestCluster cluster)
    {
        while (true)
        {
            cluster.Links.Mend();
            var leader = await cluster.LeaderAsync();
            var behind = cluster.Others(leader)[0];
            cluster.Isolate(behind);
            try
            {
                await leader.ReplicateBallastAsync(BacklogMebibytes);
                return (leader, behind);
            }
            catch (NotLeaderException)
            {
            }
        }
    }
}
