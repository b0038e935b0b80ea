using Membership.Cluster.Tests.Log;
using Xunit;

namespace Membership.Cluster.Tests.RaftPackage;

/// <summary>The package commits the median of the answers that it received. With the log's commit guard, a majority still holds each committed entry.</summary>
[Trait("Category", "Nightly")]
public sealed class CommitMajorityTests
{
    private const int BacklogMebibytes = 8;

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public async Task An_entry_is_committed_only_when_a_majority_holds_it(int voters)
    {
        await using var cluster = await TestCluster.StartAsync(voters);
        var (leader, behind, silent) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[^(voters / 2)..]);

        // Only entries of the leader's own term count for a commit, so the backlog has the term of the first election.
        foreach (var node in cluster.Others([behind, .. silent]))
        {
            for (var i = 0; i < BacklogMebibytes; i++) await node.Log.AppendAsync(Logs.Entry(1, new string('b', 1 << 20)));
        }

        // From the first round on, a majority needs the follower that is behind.
        var holdersMin = voters;
        leader.Machine.Applying = index => holdersMin = int.Min(holdersMin, cluster.Nodes.Count(node => node.Log.LastEntryIndex >= index));
        leader.Raft.LeaderChanged += (_, _) => Array.ForEach(silent, cluster.Isolate);

        await leader.StandUntilAsync(() => cluster.Links.HoldsRequest(leader.Address, silent[0].Address), "the first round");
        await Wait.ForAsync(EndRoundAsync, leads => leads, "the first commit");
        await leader.ReplicateAsync("held by a majority").WaitAsync(Wait.Limit);

        Assert.Equal((1, voters / 2 + 1), (leader.Log.Term, holdersMin));
        Assert.Equal("held by a majority", leader.Machine.Payloads[^1]);

        // The silent voters time out after the others have answered. An earlier timeout would lower the median.
        async Task<bool> EndRoundAsync()
        {
            foreach (var node in cluster.Others([leader, .. silent])) await leader.AskAsync(node);
            foreach (var node in silent) cluster.Links.TimeOut(leader.Address, node.Address);
            return leader.Leads;
        }
    }
}
