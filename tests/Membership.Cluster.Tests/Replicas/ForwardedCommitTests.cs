using Membership.Replication;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Cluster.Tests.Replicas;

/// <summary>The answer to a join describes the network. A replica that has forwarded the change needs no further round trip for it.</summary>
public sealed class ForwardedCommitTests(ITestOutputHelper output)
{
    [Fact]
    public async Task A_follower_that_gets_the_entry_late_describes_the_network_without_a_question_to_the_leader()
    {
        await using var group = new ReplicaGroup(output, 3);
        await group.StartAllAsync();
        var (leader, follower) = (await group.LeaderAsync(), await group.FollowerAsync());
        var owner = (await leader.RegisterAsync()).Results.Node;
        group.Links.Delay(TimeSpan.FromMilliseconds(200), Traffic.Raft, to: follower.Status.ReplicaId);
        var created = await follower.ProposeAsync(new CreateNetwork { Creator = owner, Name = "lab" }, Actor.Admin());
        group.Links.Cut(follower.Status.ReplicaId, leader.Status.ReplicaId, Traffic.Peers);

        var version = await follower.ReadNetworkAsync(created.Results.Network, created.Revision, canGoElsewhere: true, CancellationToken.None);

        Assert.Equal("lab", version?.Network?.Name);
        group.Links.Mend();
    }

    // A reader gets no commit notices.
    [Fact]
    public async Task The_outcome_alone_reports_the_commit()
    {
        await using var group = new ReplicaGroup(output, 1);
        await group.StartAllAsync();
        var reader = await group.AddReaderAsync("far");
        var before = group["r1"].Status.LastIndex;

        Assert.True((await reader.RegisterAsync()).IsOk);

        Assert.InRange(reader.Engine.Log.ReportedCommitIndex, before + 1, group["r1"].Status.LastIndex);
    }

    [Trait("Category", "Slow")]
    [Fact]
    public async Task A_replica_that_is_cut_off_after_the_report_sends_the_client_elsewhere()
    {
        await using var group = new ReplicaGroup(output, 1, Real.Timeouts);
        await group.StartAllAsync();
        var reader = await group.AddReaderAsync("far");
        group.Links.Isolate("far");
        var revision = (await group["r1"].RegisterAsync()).Revision;
        reader.Engine.Log.NoteCommit(group["r1"].Engine.Log.ReadLastCommitted());

        var refusal = await Assert.ThrowsAsync<ReplicaUnavailableException>(
            async () => await reader.ReadNetworkAsync(new(1), revision, canGoElsewhere: true, CancellationToken.None));

        Assert.Contains("knows no leader", refusal.Message, StringComparison.Ordinal);
        group.Links.Mend();
    }
}
