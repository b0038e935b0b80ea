using DotNext.Net.Cluster;
using Membership.Cluster.Tests.Log;
using Membership.Cluster.Tests.Support;
using Xunit;

namespace Membership.Cluster.Tests.RaftPackage;

/// <summary>The effects of <c>RequestTimeout</c> and of a lost snapshot acknowledgement.</summary>
public sealed class RequestTimeoutTests
{
    [Fact]
    public async Task A_request_to_a_silent_voter_fails_after_the_request_timeout()
    {
        await using var cluster = await TestCluster.StartAsync(2, new ClusterSetup { RequestTimeout = TimeSpan.FromMilliseconds(20) });
        var (node, silent) = (cluster.Nodes[0], cluster.Nodes[1]);
        cluster.Isolate(silent);

        await Assert.ThrowsAsync<MemberUnavailableException>(() => node.AskAsync(silent));
    }

    [Fact]
    public async Task Failover_waits_until_the_request_to_the_former_leader_has_failed()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (old, next, voter) = (await cluster.LeaderAsync(), cluster.Nodes[1], cluster.Nodes[2]);
        await old.ReplicateAsync("before");
        await Wait.UntilAsync(() => cluster.Nodes.All(node => node.Machine.Payloads.Contains("before")), "all to apply");
        var term = old.Log.Term;
        cluster.Isolate(old);

        // These requests follow the pre-vote on its connection. Without the wait, the term would rise long before the last one.
        await next.StandUntilAsync(() => cluster.Links.HoldsRequest(next.Address, old.Address), "the pre-vote");
        for (var i = 0; i < 200; i++) await next.AskAsync(voter);
        Assert.Equal(term, next.Log.Term);

        cluster.Disconnect(old);
        await next.LeadAsync();
    }

    [Trait("Category", "Slow")]
    [Fact]
    public async Task A_follower_whose_snapshot_acknowledgement_was_lost_receives_further_entries()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        await leader.ReplicateAsync("first");
        var follower = cluster.Others(leader)[0];
        await follower.StopAsync();
        for (var i = 0; i < 5; i++)
            await leader.ReplicateAsync($"missed-{i}");
        var snapshot = leader.Machine.Publish(leader.Applied, await leader.Log.LastTermAsync());
        await leader.ReplicateAsync("with the next commit what is before the snapshot goes");

        var installed = 0;
        cluster.Disconnect(follower);
        await follower.StartAsync(cluster.Addresses);
        follower.Machine.Applying = index => CutLinkOnce(index == snapshot.Index, cluster, leader, follower, ref installed);
        cluster.Links.Mend();
        await Wait.UntilAsync(() => follower.Applied >= snapshot.Index, "the follower to install the snapshot");
        await leader.ReplicateAsync("after");
        cluster.Links.Mend();
        for (var i = 0; i < 40; i++)
            await leader.ReplicateAsync($"more-{i}");

        await Wait.UntilAsync(() => follower.Machine.Payloads.Contains("more-39"), "the follower to follow without a newer snapshot");
        Assert.Equal(1, installed);
    }

    private static void CutLinkOnce(bool isSnapshot, TestCluster cluster, TestNode leader, TestNode follower, ref int installed)
    {
        if (!isSnapshot)
            return;
        if (Interlocked.Increment(ref installed) == 1)
            cluster.Links.Cut(leader.Address, follower.Address);
    }
}
