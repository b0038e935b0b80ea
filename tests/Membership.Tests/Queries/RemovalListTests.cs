using Membership.Queries;
using Membership.Testing.Rules;
using Membership.Tests.Golden;
using Xunit;

namespace Membership.Tests.Queries;

/// <summary>Only the managers of a network read its removals and its setters. The scenarios show the content of these answers.</summary>
public sealed class RemovalListTests
{
    private static readonly NetworkId Ops = new(1);
    private static readonly NetworkId Lab = new(2);
    private static readonly NodeId Owner = new(1);
    private static readonly NodeId Plain = new(2);
    private static readonly NodeId Stranger = new(3);
    private static readonly PublicKey[] Pairs = [.. new byte[] { 10, 20, 30, 40 }.Select(GoldenValues.Key)];

    private readonly LocalState _local = new();

    // The second pair may return, so its record only remembers the key.
    public RemovalListTests()
    {
        _local.Register(3);
        foreach (var network in new[] { Ops, Lab })
        {
            _local.Change(new CreateNetwork { Creator = Owner, Name = $"net{network}", JoinRule = JoinRule.Invite, Enterprise = true });
            _local.Change(Permissive.JoinKey(network, 1, GoldenValues.Verifier(1)) with { Enrols = true }, new SetMember(network, Plain, Role.Member));
        }

        foreach (var pair in Pairs.Reverse())
        {
            var node = _local.Send(new EnrolNode(pair, pair == Pairs[3] ? Lab : Ops, 1, GoldenValues.Verifier(1).Mac)).Results.Node;
            _local.Change(new DeregisterNode(node) { AllowReturn = pair == Pairs[1] });
        }
    }

    [Fact]
    public void Pages_have_the_removals_of_one_network_in_the_order_of_their_keys()
    {
        var first = _local.State.AsAdmin().ListRemovals(Ops, limit: 1).Answer!;
        var second = _local.State.AsAdmin().ListRemovals(Ops, limit: 1, after: first.Next).Answer!;

        Assert.Equal([Pairs[0], Pairs[2]], first.Items.Concat(second.Items).Select(removal => removal.PublicKey));
        Assert.Null(second.Next);
    }

    [Fact]
    public void A_public_key_selects_one_pair() => Assert.Equal(
        [Pairs[0], null, Pairs[2], null],
        Pairs.Select(pair => _local.State.AsAdmin().ListRemovals(Ops, pair).Answer!.Items.SingleOrDefault()?.PublicKey));

    [Fact]
    public void Only_managers_list_removals() =>
        Assert.Equal([Code.Ok, Code.RoleRequired, Code.NetworkNotFound], new[] { Owner, Plain, Stranger }.Select(node => As(node).ListRemovals(Ops).Code));

    [Fact]
    public void Only_managers_see_setters_and_only_admins_that_of_a_lifetime()
    {
        Mutation[] settings =
        [
            new SetNetworkAdminToken(Ops, GoldenValues.Verifier(2)), new SetMemberTags(Ops, Plain, ["web"]),
            new SetMemberExpiry(Ops, Plain, TimeSpan.FromHours(1)), new SetNodeEphemeral(Owner, 60),
        ];
        Assert.All(settings, setting => Assert.Equal(Code.Ok, _local.Send(setting, Actor.ForNode(Owner)).Code));

        Assert.Equal("1 node:1 node:1 node:1", SettersSeenBy(_local.State.AsAdmin()));
        Assert.Equal("1 node:1 node:1", SettersSeenBy(As(Owner)));
        Assert.Equal("", SettersSeenBy(As(Plain)));
    }

    private static string SettersSeenBy(Viewer viewer)
    {
        var member = viewer.ListNodes(Ops).Answer!.Items[^1];
        var lifetime = viewer.GetNode(Owner).Answer!.LifetimeSetBy;
        return $"{viewer.GetNetwork(Ops).Answer!.AdminTokenSetBy} {member.TagsSetBy} {member.ExpirySetBy} {lifetime}".Trim();
    }

    private Viewer As(NodeId node) => new(_local.State, Actor.ForNode(node), DirectoryAccess.Members);
}
