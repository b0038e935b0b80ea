using Membership.Cluster.Tests.Support;
using Membership.Replication;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Cluster.Tests.Replicas;

/// <summary>The time until a new leader is elected.</summary>
[Trait("Category", "Slow")]
public sealed class ElectionTests(ITestOutputHelper output)
{
    private const int LongMs = 60_000;
    private const int LimitMs = 5_000;

    [Fact]
    public async Task A_voter_grants_its_vote_long_before_its_own_election_timeout()
    {
        await using var group = new ReplicaGroup(output, 3, Real.Timeouts);
        group.Configure = options =>
        {
            if (options.ReplicaId == "r3") options.ElectionTimeoutMaxMs = LongMs;
        };
        await group.StartAllAsync();
        var leader = await group.LeaderAsync();
        if (leader.Status.ReplicaId == "r3") await leader.TransferLeadershipAsync("r1");
        await Wait.UntilAsync(() => Leader() is "r1" or "r2", "another leader than r3");
        var (lost, next) = Leader() == "r1" ? ("r1", "r2") : ("r2", "r1");
        group.Links.Isolate(lost, Traffic.Raft);
        await Wait.UntilAsync(() => group[next].Status.Role == ReplicaRole.Leader, "the next leader", TimeSpan.FromMilliseconds(LimitMs));

        string? Leader() => group.Running.FirstOrDefault(replica => replica.Status.Role == ReplicaRole.Leader)?.Status.ReplicaId;
    }
}
