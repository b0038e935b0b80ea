using Membership.Cluster.Tests.Replicas;
using Membership.Cluster.Tests.Support;
using Membership.Replication;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Cluster.Tests.ClusterChanges;

/// <summary>A cluster repeatedly grows from one voter and shrinks back without losing its leader.</summary>
[Trait("Category", "Slow")]
public sealed class GrowthTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(2, 300, 600, 0.3)]
    [InlineData(2, 700, 800, 0.9)]
    [InlineData(3, 300, 600, 0.3)]
    public async Task Replicas_can_be_added_removed_and_added_again_under_their_ids(int count, int electionMinMs, int electionMaxMs, double heartbeatThreshold)
    {
        await using var group = new ReplicaGroup(output, count, Real.Timeouts) { PeerKey = null };
        group.Configure = options =>
        {
            (options.ElectionTimeoutMinMs, options.ElectionTimeoutMaxMs, options.HeartbeatThreshold) = (electionMinMs, electionMaxMs, heartbeatThreshold);

            // The first replica starts alone.
            while (options.ReplicaId == "r1" && options.Replicas.Count > 1) options.Replicas.RemoveAt(1);
        };
        var first = await group.StartAsync("r1");
        var others = group.Addresses.Skip(1).ToArray();
        for (var round = 0; round < 2; round++)
        {
            foreach (var other in others)
            {
                var added = await group.StartAsync(other.Id, bootstrap: false);

                // Any replica accepts the request, also the one that waits for its vote.
                var asked = round == 0 ? added : first;
                await ChangeAsync(token => asked.AddReplicaAsync(other, token));
            }

            await Wait.UntilAcceptedAsync(async () => Assert.True((await first.RegisterAsync()).IsOk), e => e is Xunit.Sdk.TrueException, "a change to pass");
            if (round == 1) break;
            foreach (var other in others)
            {
                await ChangeAsync(token => first.RemoveReplicaAsync(other.Id, token));
                await group[other.Id].Fault.WaitAsync(Wait.Limit);
                await group.StopAsync(other.Id);
                group.Wipe(other.Id);
            }

            // This makes their last answers older than a leader allows.
            await Task.Delay(electionMaxMs);
        }

        // With short timeouts a busy machine causes more elections, but a leader is always elected in the end.
        await group.LeaderAsync();
        await Wait.UntilAsync(() => group.Running.All(replica => replica.Status.Role is ReplicaRole.Leader or ReplicaRole.Follower), "all to vote");
        await group.AgreeAsync(2);
    }

    [Fact]
    public async Task A_replica_that_stops_before_it_knows_its_vote_learns_of_it_later()
    {
        const int Added = 121;
        await using var group = new ReplicaGroup(output, 2, Real.Timeouts);
        group.Configure = options =>
        {
            // The leader announces the vote with its next heartbeat.
            (options.ElectionTimeoutMinMs, options.ElectionTimeoutMaxMs, options.HeartbeatThreshold, options.RequestLimitMs) = (700, 800, 0.9, 1_000);
            if (options.ReplicaId == "r1") options.Replicas.RemoveAt(1);
        };
        var first = await group.StartAsync("r1");
        Assert.True((await first.RegisterAsync()).IsOk);
        await group.StartAsync("r2", bootstrap: false);
        var adding = ChangeAsync(token => first.AddReplicaAsync(group.AddressOf("r2"), token));
        await Wait.UntilAsync(() => group.Log.Events.Any(entry => entry.Id == Added), "the vote");
        await group.StopAsync("r2");
        await Wait.UntilAsync(() => first.Status.Role != ReplicaRole.Leader, "the only other voter to be missed");

        // Neither replica can lead without the other.
        await group.StartAsync("r2", bootstrap: false);
        await group.LeaderAsync();
        await adding;
        Assert.True((await first.RegisterAsync()).IsOk);
        await group.AgreeAsync(2);
        Assert.All(group.Running, replica => Assert.NotEqual(ReplicaRole.Standby, replica.Status.Role));
    }

    [Fact]
    public async Task An_add_completes_although_the_new_replica_is_silent_after_its_vote()
    {
        await using var group = new ReplicaGroup(output, 3, Real.Timeouts) { Configure = options => options.HeartbeatThreshold = 0.9 };
        await group.StartAllAsync();
        var leader = await group.LeaderAsync();
        var id = (await group.FollowerAsync()).Status.ReplicaId;
        await leader.RemoveReplicaAsync(id);
        await group.StopAsync(id);
        group.Wipe(id);
        await group.StartAsync(id, bootstrap: false);
        var added = group.Log.Events.Count(entry => entry.Id == 121);
        var adding = ChangeAsync(token => leader.AddReplicaAsync(group.AddressOf(id), token));
        await Wait.UntilAsync(() => group.Log.Events.Count(entry => entry.Id == 121) > added, "the vote");
        await group.StopAsync(id);
        await adding.WaitAsync(TimeSpan.FromSeconds(20));
        Assert.True((await leader.RegisterAsync()).IsOk);
    }

    private static async Task ChangeAsync(Func<CancellationToken, Task> change)
    {
        using var limit = new CancellationTokenSource(Wait.Limit);
        await Wait.UntilAcceptedAsync(
            () => change(limit.Token), e => e is ClusterChangeException { Code: Code.NotCaughtUp or Code.ReplicaNotReady } or ReplicaUnavailableException, "the change");
    }
}
