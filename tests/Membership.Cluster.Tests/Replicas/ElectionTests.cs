using Membership.Cluster.Tests.Support;
using Membership.Replication;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Cluster.Tests.Replicas;

/// <summary>The time until a new leader is elected.</summary>
[Trait("Category", "Slow")]
public sealed class ElectionTests(ITestOutputHelper output)
{
    // A timeout that is drawn up to this bound is almost always longer than the time limit of the test.
    private const int LongMs = 6_000_000;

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
        var lost = await Wait.ForAsync(() => LeaderExcept("r3"), "another leader than r3");
        var next = group[lost == "r1" ? "r2" : "r1"];

        // With a longer log than the candidate, r3 would have to refuse its vote. So it is cut off first, and the candidate gets one more entry.
        group.Links.Cut(lost, "r3", Traffic.Raft);
        await next.RegisterAsync();
        group.Links.Isolate(lost, Traffic.Raft);

        await group.UntilAsync(() => LeaderExcept(lost) is not null, "the next leader");

        string? LeaderExcept(string id) => group.Running.Select(replica => replica.Status).FirstOrDefault(s => s.Role == ReplicaRole.Leader && s.ReplicaId != id)?.ReplicaId;
    }
}
