using Membership;
using Membership.Testing;
using Xunit;

namespace SmallRegistry.Tests;

/// <summary>Time, a dying leader and an unknown outcome, on real replicas.</summary>
public sealed class ClusterTests
{
    [Fact]
    public async Task An_invite_expires_after_30_days()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        var (owner, guest) = (await cluster.AddNodeAsync(), await cluster.AddNodeAsync());
        var created = await cluster.Client.CreateNetworkAsync(new() { Creator = owner, Name = "ops" });
        var network = created.Require().Network;
        (await owner.Client.InviteToNetworkAsync(network, owner, guest)).Require();

        await cluster.AdvanceAsync(TimeSpan.FromDays(30) + TimeSpan.FromSeconds(1));

        Assert.Empty((await guest.Client.PollInvitesAsync(guest)).Require().Items);
        Assert.Equal(Code.InviteNotFound, (await guest.Client.RespondInviteAsync(guest, network, accept: true)).Code);
    }

    [Fact]
    public async Task The_leader_dies_during_a_request()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(3);
        var (owner, follower) = (await cluster.AddNodeAsync(), cluster.Followers[0]);
        var requests = Enumerable.Range(0, 200).Select(i => follower.Client.CreateNetworkAsync(new() { Creator = owner, Name = $"n{i}" })).ToArray();

        await cluster.Leader.KillAsync();

        Assert.All(await Task.WhenAll(requests), outcome => Assert.Equal(Code.Ok, outcome.Code));
        Assert.Equal(200, (await cluster.ReadAsync()).Counts.Networks);
    }

    [Fact]
    public async Task An_outcome_is_unknown()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(3);
        var owner = await cluster.AddNodeAsync();
        cluster.FailNextChange(ChangeFailure.AnswerLost);

        var outcome = await cluster.Client.CreateNetworkAsync(new() { Creator = owner, Name = "ops" });

        Assert.Equal(Code.OutcomeUnknown, outcome.Code);
        Assert.Equal(Code.Ok, (await cluster.Client.RepeatAsync(outcome)).Code);
        Assert.Equal(1, (await cluster.ReadAsync()).Counts.Networks);
    }
}
