using Membership.Client;
using Membership.Registry.Tests.Handlers;
using Membership.Testing;

namespace Membership.Registry.Tests.Client;

/// <summary>Answers show the expiry of a guest, and the setters of tokens, tags and expiries.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class GuestTests(SharedReplica shared)
{
    private const string Token = "a-token-of-some-length";

    public static TheoryData<Way> Ways => [Way.Embedded, Way.Remote];

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Each_admission_by_a_guest_shows_the_inherited_expiry(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var (network, owner) = await at.CreateAsync();
        (await at.As(owner).SetJoinRuleAsync(network, JoinRule.Token, Token)).Require();
        var expiry = (await at.Admin.SetMemberExpiryAsync(network, owner.Id, TimeSpan.FromDays(1))).Require().ExpiresAt!;

        Assert.Equal(expiry, (await at.Admin.JoinNetworkAsync((await at.RegisterAsync()).Id, network, Token)).Require().ExpiresAt);

        (await at.Admin.SetJoinRuleAsync(network, JoinRule.Approval)).Require();
        var invited = await at.RegisterAsync();
        (await at.As(owner).InviteToNetworkAsync(network, owner.Id, invited.Id)).Require();
        Assert.Equal(expiry, (await at.As(invited).RespondInviteAsync(invited.Id, network, accept: true)).Require().Admission!.ExpiresAt);

        var asking = (await at.RegisterAsync()).Id;
        (await at.Admin.RequestJoinAsync(asking, network)).Require();
        var approved = (await at.As(owner).DecideJoinRequestAsync(network, asking, approve: true)).Require();
        Assert.Equal(new MemberRole(network, asking, Role.Member) { ExpiresAt = expiry }, approved);
    }

    [Fact]
    public async Task A_follower_states_the_expiry_in_each_refusal_of_a_guest()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(3);
        var owner = await cluster.AddNodeAsync();
        var network = (await cluster.Client.CreateNetworkAsync(new() { Creator = owner, Name = "ops", JoinRule = JoinRule.Open })).Require().Network;
        var expiry = (await cluster.Client.SetMemberExpiryAsync(network, owner, TimeSpan.FromDays(1))).Require().ExpiresAt!;
        var guest = cluster.Followers[0].Client.As(Actor.ForNode(owner));
        var steps = new Transaction().RenameNetwork(network, "dev").SetNetworkAdminToken(network, Token);

        StatesExpiry(await guest.DryRunAsync(steps), step: 1);
        for (var attempt = 0; attempt < 2; attempt++)
        {
            StatesExpiry(await guest.WithIdempotencyKey("one").SetNetworkAdminTokenAsync(network, Token), step: null);
            StatesExpiry(await guest.WithIdempotencyKey("steps").RunTransactionAsync(steps), step: 1);
        }

        void StatesExpiry<T>(ClientOutcome<T> outcome, int? step)
        {
            var refusal = Assert.Throws<MembershipRequestException>(() => outcome.Require());
            Assert.Equal((Code.RoleRequired, expiry, step), (refusal.Code, refusal.ExpiresAt, refusal.Step));
            Assert.Contains($"a guest that expires at {expiry:u}", refusal.Message, StringComparison.Ordinal);
            Assert.DoesNotContain("owner", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Only_the_refusal_of_a_guest_has_an_expiry_on_the_wire()
    {
        await using var at = await Entrance.OpenAsync(shared.Host, Way.Remote);
        var (network, owner) = await at.CreateAsync();
        var member = await at.RegisterAsync();
        (await at.Admin.JoinNetworkAsync(member.Id, network)).Require();
        (await at.Admin.SetMemberExpiryAsync(network, member.Id, TimeSpan.FromDays(2))).Require();
        var expiry = (await at.Admin.SetMemberExpiryAsync(network, owner.Id, TimeSpan.FromDays(1))).Require().ExpiresAt!;

        var ofGuest = Assert.IsType<Rejected<MemberRole>>(await at.As(owner).PromoteMemberAsync(network, member.Id));
        var ofRole = Assert.IsType<Rejected<MemberRole>>(await at.As(member).PromoteMemberAsync(network, member.Id));

        Assert.Equal((Code.RoleRequired, expiry), (ofGuest.Code, ofGuest.ExpiresAt));
        Assert.Equal((Code.RoleRequired, null, null), (ofRole.Code, ofRole.ExpiresAt, ofRole.Detail));
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task The_managers_of_a_network_see_the_setters(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var (network, owner) = await at.CreateAsync();
        var member = await at.RegisterAsync();
        (await at.Admin.RunTransactionAsync(new Transaction().JoinNetwork(member.Id, network).SetNodeEphemeral(member.Id, TimeSpan.FromDays(1)))).Require();
        (await at.Admin.SetMemberExpiryAsync(network, member.Id, TimeSpan.FromDays(2))).Require();
        var settings = new Transaction().SetMemberTags(network, member.Id, ["web"]).SetJoinRule(network, JoinRule.Token, Token);
        (await at.As(owner).RunTransactionAsync(settings.SetNetworkAdminToken(network, $"{Token}-{network}"))).Require();

        var managed = (await at.As(owner).GetNetworkAsync(network)).Require();
        var seen = (await at.As(member).GetNetworkAsync(network)).Require();
        var listed = (await at.As(owner).ListNodesAsync(network)).Require().Items[1];
        var node = (await at.Admin.GetNodeAsync(member.Id)).Require();

        Assert.Equal([owner.Id, owner.Id, null, null], new[] { managed.JoinTokenSetBy, managed.AdminTokenSetBy, seen.JoinTokenSetBy, seen.AdminTokenSetBy });
        Assert.Equal($"node:{owner.Id} admin admin", $"{listed.TagsSetBy} {listed.ExpirySetBy} {node.LifetimeSetBy}");
        Assert.Null((await at.As(member).ListNodesAsync(network)).Require().Items[1].TagsSetBy);
    }
}
