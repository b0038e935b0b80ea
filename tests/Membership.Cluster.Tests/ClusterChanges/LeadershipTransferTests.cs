using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Membership.Cluster.Tests.Replicas;
using Membership.Cluster.Tests.Support;
using Membership.Replication;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Cluster.Tests.ClusterChanges;

public sealed class LeadershipTransferTests(ITestOutputHelper output)
{
    [Fact]
    public async Task Every_replica_can_move_leadership_to_a_named_replica()
    {
        await using var group = new ReplicaGroup(output, 3);
        await group.StartAllAsync();
        var leader = await group.LeaderAsync();
        foreach (var id in group.Addresses.Select(address => address.Id).Order())
        {
            await group["r2"].TransferLeadershipAsync(id);
            await Wait.UntilAsync(() => group[id].Status.Role == ReplicaRole.Leader, $"{id} to lead");
            Assert.True((await group["r3"].RegisterAsync()).IsOk);
        }

        await leader.TransferLeadershipAsync();
        Assert.NotEqual("r3", (await group.LeaderAsync()).Status.ReplicaId);
        await group.AgreeAsync(3);
    }

    [Fact]
    public async Task Two_voters_can_exchange_the_leadership()
    {
        await using var group = new ReplicaGroup(output, 3);
        await group.StartAllAsync();
        var leader = await group.LeaderAsync();
        await leader.RemoveReplicaAsync((await group.FollowerAsync()).Status.ReplicaId);
        var before = leader.Status.Term;
        await leader.TransferLeadershipAsync().WaitAsync(Wait.Limit);
        Assert.Equal(ReplicaRole.Follower, leader.Status.Role);
        Assert.Equal(before + 1, leader.Status.Term);
    }

    [Trait("Category", "Slow")]
    [Trait("Category", "Heavy")]
    [Fact]
    public async Task A_transfer_under_load_loses_nothing_and_needs_no_election_timeout()
    {
        await using var group = new ReplicaGroup(output, 3, Real.Timeouts);
        await group.StartAllAsync();
        await group.LeaderAsync();
        await using var load = new ReplicaLoad(group);
        var shortest = TimeSpan.MaxValue;
        for (var i = 0; i < 10; i++)
        {
            var leader = await group.LeaderAsync();
            var began = Stopwatch.GetTimestamp();
            await leader.TransferLeadershipAsync();
            var took = Stopwatch.GetElapsedTime(began);
            output.WriteLine($"handed over in {took.TotalMilliseconds:0} ms");
            if (took < shortest) shortest = took;
            await load.AdvanceAsync(100);
        }

        var (done, unknown, gap) = await load.EndAsync();
        output.WriteLine($"{done} acknowledged, {unknown} unknown, longest pause {gap.TotalMilliseconds:0} ms");
        await group.AgreeAsync((ulong)done);

        // The test checks the shortest transfer, because a busy machine may slow down any of them. Waiting for the timeout would take at least 500
        // ms.
        Assert.InRange(shortest.TotalMilliseconds, 0, 250);
        Assert.Equal(0, unknown);
        Assert.Equal(done, group.Running.First().State.NodeCount);
    }

    [Fact]
    public async Task A_leader_that_is_stopped_hands_over_first()
    {
        await using var group = new ReplicaGroup(output, 3);
        await group.StartAllAsync();
        await group.LeaderAsync();
        await using var load = new ReplicaLoad(group);
        foreach (var _ in Enumerable.Range(0, 3))
        {
            var leader = await group.LeaderAsync();
            var (id, term) = (leader.Status.ReplicaId, leader.Status.Term);
            await load.AdvanceAsync(100);
            await group.StopAsync(id);
            Assert.Contains(group.Log.Lines, line => line.Contains($"{id} MembershipReplica Information: Transferred leadership", StringComparison.Ordinal));
            Assert.Equal(term + 1, (await group.LeaderAsync()).Status.Term);
            await load.AdvanceAsync(100);
            await group.StartAsync(id, bootstrap: false);
            await Wait.UntilAsync(() => group[id].Status.Leader is not null, "the restarted one to follow");
        }

        var (done, unknown, gap) = await load.EndAsync();
        output.WriteLine($"{done} acknowledged, {unknown} unknown, longest pause {gap.TotalMilliseconds:0} ms");
        await group.AgreeAsync((ulong)done);
        Assert.InRange(group.Running.First().State.NodeCount, done, done + unknown);
    }

    // On a busy machine, a repeated notice can arrive after the vote has begun.
    [Fact]
    public async Task A_late_call_to_stand_does_not_end_the_vote_of_the_successor()
    {
        await using var group = new ReplicaGroup(output, 3);
        await group.StartAllAsync();
        var (leader, successor) = (await group.LeaderAsync(), await group.FollowerAsync());
        var term = leader.Status.Term;
        group.Links.Delay(TimeSpan.FromMilliseconds(100), Traffic.Raft);
        var transfer = leader.TransferLeadershipAsync(successor.Status.ReplicaId);
        await Wait.UntilAsync(() => successor.Status.Term > term, "the vote");

        Assert.True(await successor.Engine.Voter!.Elections.SucceedAsync(term, CancellationToken.None));

        await transfer;
        Assert.Equal(term + 1, successor.Status.Term);
    }

    // The second call replaces the pre-vote of the first one. The rounds vary the time between the calls. The same replica stands in each round, because a
    // candidate would wait for a recent rival.
    [Trait("Category", "Slow")]
    [Fact]
    public async Task Two_calls_to_stand_lead_to_an_election()
    {
        await using var group = new ReplicaGroup(output, 3);
        await group.StartAllAsync();
        var leader = await group.LeaderAsync();
        for (var round = 0; round < 600; round++)
        {
            var term = leader.Status.Term;
            using (await leader.Engine.Leadership.HoldAsync(CancellationToken.None))
            {
                Assert.True(await leader.Engine.Voter!.Elections.StepDownAsync(CancellationToken.None));
                foreach (var replica in group.Running) replica.Engine.Cluster.AllowImmediateVotes();
                await leader.Engine.Voter!.Elections.SucceedAsync(term, CancellationToken.None);
                Thread.SpinWait(round % 150 * 10);
                await leader.Engine.Voter!.Elections.SucceedAsync(term, CancellationToken.None);
                await Wait.UntilAsync(() => leader.Engine.Cluster.IsElected, $"the election of round {round}");
            }

            Assert.Equal(term + 1, leader.Status.Term);
        }
    }

    [Fact]
    public async Task A_transfer_to_an_unreachable_replica_is_refused_and_the_leader_stays()
    {
        await using var group = new ReplicaGroup(output, 3);
        await group.StartAllAsync();
        var leader = await group.LeaderAsync();
        var away = (await group.FollowerAsync()).Status.ReplicaId;
        await group.StopAsync(away);
        var refused = await Assert.ThrowsAsync<ClusterChangeException>(() => leader.TransferLeadershipAsync(away));
        Assert.Equal(Code.ReplicaNotReady, refused.Code);
        Assert.True((await leader.RegisterAsync()).IsOk);
        Assert.Equal(ReplicaRole.Leader, leader.Status.Role);
    }

    [Trait("Category", "Slow")]
    [Fact]
    public async Task A_stopping_leader_does_not_wait_for_a_former_member()
    {
        await using var group = new ReplicaGroup(output, 4, Real.Sockets | Real.Timeouts);
        group.Configure = options => options.Replicas.RemoveAt(3);
        string[] ids = ["r1", "r2", "r3"];
        await Task.WhenAll(ids.Select(id => group.StartAsync(id)));
        Assert.True((await (await group.LeaderAsync()).RegisterAsync()).IsOk);
        await Task.WhenAll(ids.Select(group.StopAsync));

        // A listener at the fourth replica's address accepts connections and sends nothing.
        using var silent = new TcpListener((IPEndPoint)group.AddressOf("r4").PeerEndPoint);
        silent.Start();
        group.Configure = null;
        await Task.WhenAll(ids.Select(id => group.StartAsync(id, bootstrap: false)));
        var leader = await group.LeaderAsync();
        await Wait.UntilAsync(() => group.Running.All(replica => replica.Status.Leader is not null), "all to follow");
        await group.StopAsync(leader.Status.ReplicaId);
        Assert.Contains(group.Log.Events, entry => entry.Replica == leader.Status.ReplicaId && entry.Message.StartsWith("Transferred leadership", StringComparison.Ordinal));
    }

    [Trait("Category", "Slow")]
    [Fact]
    public async Task A_stopping_leader_does_not_wait_for_a_silent_voter()
    {
        await using var group = new ReplicaGroup(output, 3, Real.Timeouts);
        await group.StartAllAsync();
        var leader = await group.LeaderAsync();
        var id = leader.Status.ReplicaId;
        var silent = group.Running.First(replica => replica != leader).Status.ReplicaId;
        group.Links.Isolate(silent);
        Assert.True((await leader.RegisterAsync()).IsOk);
        await group.StopAsync(id);
        Assert.Contains(group.Log.Events, entry => entry.Replica == id && entry.Message.StartsWith("Transferred leadership", StringComparison.Ordinal));
        group.Links.Mend();
    }
}
