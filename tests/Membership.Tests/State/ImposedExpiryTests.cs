using Membership.State;
using Membership.Testing.Rules;
using Xunit;

namespace Membership.Tests.State;

/// <summary>No node lifts an expiry or a lease that another caller has set.</summary>
public sealed class ImposedExpiryTests
{
    private static readonly NetworkId Ops = new(1);
    private static readonly NodeId Owner = new(1);
    private static readonly NodeId Guest = new(2);
    private static readonly NodeId Staff = new(3);

    private readonly LocalState _local = new();

    public ImposedExpiryTests()
    {
        _local.Register(3);
        _local.Change(
            Permissive.Network(Owner, "ops", enterprise: true), new SetMember(Ops, Guest, Role.Admin), new SetMember(Ops, Staff, Role.Member),
            new SetMemberExpiry(Ops, Guest, TimeSpan.FromHours(2)));
    }

    [Theory]
    [InlineData(0u, Code.NotAuthorized)]
    [InlineData(301u, Code.NotAuthorized)]
    [InlineData(300u, Code.Ok)]
    public void A_node_stays_within_the_lifetime_that_an_admin_has_set(uint lifetime, Code expected)
    {
        _local.Change(new SetNodeEphemeral(Staff, 300));
        Assert.Equal(Code.Ok, Send(Staff, new SetNodeEphemeral(Staff, 30)));
        _local.Restart();

        Assert.Equal(expected, Send(Staff, new SetNodeEphemeral(Staff, lifetime)));
    }

    [Fact]
    public void A_node_may_lift_what_it_has_chosen_itself()
    {
        Assert.Equal((Code.Ok, Code.Ok), (Send(Owner, new SetNodeEphemeral(Owner, 30)), Send(Owner, new SetMemberExpiry(Ops, Owner, TimeSpan.FromHours(1)))));
        _local.Restart();

        Assert.Equal((Code.Ok, Code.Ok), (Send(Owner, new SetNodeEphemeral(Owner, 0)), Send(Owner, new SetMemberExpiry(Ops, Owner, Expiry.Never))));
    }

    [Fact]
    public void The_registry_succeeds_before_an_admin_with_an_imposed_expiry()
    {
        _local.Change(new DeregisterNode(Owner));

        Assert.Equal((Role.Admin, Role.Member), (_local.State.Member(Ops, Guest)!.Role, _local.State.Member(Ops, Staff)!.Role));
        Assert.True(_local.State.AsAdmin().GetNetwork(Ops).Answer!.IsOwnedByRegistry);
    }

    [Fact]
    public void An_owner_with_an_imposed_expiry_gives_no_access_beyond_it()
    {
        _local.Change(new SetMemberExpiry(Ops, Staff, TimeSpan.FromMinutes(1)), new TransferOwnership(Ops, Guest));
        Assert.Equal(Code.Ok, Send(Guest, new SetMemberExpiry(Ops, Guest, TimeSpan.FromHours(1))));
        Assert.Equal(Code.Ok, Send(Guest, new SetMemberExpiry(Ops, Staff, TimeSpan.FromMinutes(30))));

        Mutation[] attempts =
        [
            new SetMemberExpiry(Ops, Guest, Expiry.Never), new SetMemberExpiry(Ops, Guest, TimeSpan.FromHours(2)), new SetMemberExpiry(Ops, Staff, Expiry.Never),
            new SetNetworkAdminToken(Ops, new(default, new(new byte[32]))),
        ];
        Assert.All(attempts, attempt => Assert.Equal(Code.RoleRequired, Send(Guest, attempt)));
        Assert.Empty(Invariants.Check(_local.State));
    }

    private Code Send(NodeId node, Mutation mutation) => _local.Send(mutation, Actor.ForNode(node)).Code;
}
