using Membership.Replication;
using Membership.Testing.Transport;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Cluster.Tests.Replicas;

/// <summary>A healthy, connected majority serves while the fault of another voter lasts.</summary>
public sealed class LastingFaultTests(ITestOutputHelper output)
{
    private const int GivesWay = 204;
    private const int CannotCallLeader = 205;

    [Fact]
    public async Task The_voter_with_the_longer_log_learns_the_higher_term_of_the_other_one()
    {
        await using var group = new ReplicaGroup(output, 3) { Configure = options => options.RequestTimeoutMs = 60_000 };
        await group.StartAllAsync();
        var (leader, follower) = (await group.LeaderAsync(), await group.FollowerAsync());
        await group.AgreeAsync((await leader.RegisterAsync()).Revision);
        await group.StopAsync(group.Running.Single(replica => replica != leader && replica != follower).Status.ReplicaId);

        // A broken link ends the leadership at the next heartbeat. So the links are only silent until the leader has appended the entry.
        group.Links.Isolate(leader.Status.ReplicaId);
        var pending = leader.RegisterAsync();
        await group.UntilAsync(() => leader.Status.LastIndex > follower.Status.LastIndex, "a longer log");
        group.Links.CutsBreak = true;
        await group.UntilAsync(() => leader.Status.Role == ReplicaRole.Follower, "the leader to step down");
        await follower.Engine.Cluster.RaiseTermAsync(leader.Status.Term + 2, CancellationToken.None);

        group.Links.Mend();

        Assert.True((await pending).IsOk);
        Assert.Equal(2, (await follower.ReadAsync()).NodeCount);
    }

    [Trait("Category", "Slow")]
    [Theory]
    [InlineData(3, false)]
    [InlineData(5, true)]
    public async Task A_leader_that_nobody_can_call_gives_way(int voters, bool isOnlyPeerAddress)
    {
        await using var group = new ReplicaGroup(output, voters, Real.Timeouts);
        await group.StartAllAsync();
        var leader = await group.LeaderAsync();
        await group.AgreeAsync((await leader.RegisterAsync()).Revision);
        var (id, others) = (leader.Status.ReplicaId, group.Running.Where(replica => replica != leader).ToList());

        foreach (var other in others) group.Links.Block(other.Status.ReplicaId, id, isOnlyPeerAddress ? Traffic.Peers : Traffic.All);

        await Wait.UntilAsync(() => others.Any(other => other.Status.Role == ReplicaRole.Leader), "another leader");
        foreach (var other in others) Assert.True((await other.RegisterAsync()).IsOk);
        Assert.Contains(group.Log.Events, e => e.Replica == id && e.Id == GivesWay && e.Message.Contains("no majority of the voters can call it", StringComparison.Ordinal));
    }

    [Trait("Category", "Slow")]
    [Fact]
    public async Task A_follower_that_cannot_call_the_leader_is_not_ready_and_says_why()
    {
        await using var group = new ReplicaGroup(output, 3, Real.Timeouts);
        await group.StartAllAsync();
        var (leader, follower) = (await group.LeaderAsync(), await group.FollowerAsync());
        await group.AgreeAsync((await leader.RegisterAsync()).Revision);
        var id = follower.Status.ReplicaId;

        foreach (var other in group.Running) group.Links.Block(id, other.Status.ReplicaId);

        await Wait.UntilAsync(() => group.Log.Events.Any(e => e.Replica == id && e.Id == CannotCallLeader), "the warning");
        var health = await Wait.ForAsync(() => follower.CheckReadyAsync(), health => health.Data["calls_leader"] is not "ok", "the finding");
        Assert.Equal(HealthStatus.Unhealthy, health.Status);
        Assert.True((await leader.RegisterAsync()).IsOk);
        Assert.DoesNotContain(group.Log.Events, e => e.Id == GivesWay);

        group.Links.Mend();
        await Wait.ForAsync(() => follower.CheckReadyAsync(), health => health.Status == HealthStatus.Healthy, "the follower to be ready");
    }
}
