using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Cluster.Tests.Log;
using Membership.Cluster.Tests.Support;
using Xunit;

namespace Membership.Cluster.Tests.RaftPackage;

/// <summary>After an election, the old leader may already report the new leader's term while it still accepts proposals.</summary>
public sealed class ProposalTermTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_proposal_must_carry_the_term_of_its_own_leadership(bool ownTerm)
    {
        TermHold hold = null!;
        await using var cluster = await TestCluster.StartAsync(new() { Trail = log => TermHold.Between(log, out hold) }, new(), new());
        var (old, next) = (await cluster.LeaderAsync(), cluster.Nodes[1]);
        await old.ReplicateAsync("before");
        await Wait.UntilAsync(() => next.Machine.Payloads.Contains("before"), "the next leader to apply");
        var token = old.Raft.LeadershipToken;
        var term = await old.Log.LastTermAsync();

        // The old leader's requests do not fail, so it still leads when the new leader's first request arrives.
        cluster.Isolate(old);
        cluster.Links.Break(next.Address, old.Address);
        await next.LeadAsync();
        Assert.True(old.Leads);
        hold.HoldNext();
        cluster.Links.Mend(next.Address, old.Address);

        var newTerm = await next.Log.LastTermAsync();
        Assert.True(newTerm > term);
        Assert.Equal(newTerm, await hold.Held.WaitAsync(Logs.Soon));
        Assert.Equal(newTerm, old.Raft.Term);
        Assert.False(token.IsCancellationRequested);
        var proposal = old.Raft.ReplicateAsync(Logs.Entry(ownTerm ? term : old.Raft.Term, "proposed"), token).AsTask();
        hold.Release();
        await Assert.ThrowsAsync<NotLeaderException>(() => proposal.WaitAsync(Logs.Soon));

        await next.ReplicateAsync("after");
        await Wait.UntilAsync(() => old.Machine.Payloads.Contains("after"), "the old leader to follow");
        Assert.Equal(["before", "after"], next.Machine.Payloads);
        Assert.Equal(ownTerm ? ["before", "after"] : ["before", "proposed", "after"], old.Machine.Payloads);
    }
}
