using Membership.Mutations;
using Membership.State;
using Membership.Tests.Golden;
using Xunit;

namespace Membership.Tests.State;

/// <summary>What a full state still accepts can depend on a command's arguments and on the existing records.</summary>
public sealed class CapacityNeedTests
{
    private static readonly NetworkId Ops = new(1);
    private static readonly NodeId Member = new(1);
    private static readonly NodeId Outsider = new(2);
    private static readonly TokenVerifier Token = GoldenValues.Verifier(1);

    [Fact]
    public void Declining_and_clearing_count_as_deletions() => AssertNeed(
        CapacityNeed.Removal,
        new RespondInvite(Outsider, Ops, Accept: false), new DecideJoinRequest(Ops, Outsider, Approve: false), new SetMemberTags(Ops, Member, []),
        new SetExprPolicy(Ops, default), new SetRbacPreassignments(Ops, []), new SetNetworkAdminToken(Ops, null), new DeclareValue(new("host")));

    [Fact]
    public void Repeating_what_exists_needs_only_an_outcome() => AssertNeed(
        CapacityNeed.Outcome,
        new RegisterNode(GoldenValues.Key(1)), new JoinNetwork(Member, Ops), new JoinWithKey(Member, Ops, 1, Token.Mac), new RunTransaction([]),
        new EnrolNode(GoldenValues.Key(1), Ops, 1, Token.Mac), new AllocateValue(Member, "host", 1, 9), new DeclareValue(new("host") { Quiet = true }));

    [Fact]
    public void Roles_tokens_and_subscription_cursors_may_use_the_reserve() => AssertNeed(
        CapacityNeed.Reserve,
        new SetMember(Ops, Member, Role.Owner), new SetNetworkAdminToken(Ops, Token), new DeclareValue(new("subscription.a") { Quiet = true }),
        new SetValue(Scope.Cluster, "subscription.a", new string('0', 32)));

    [Fact]
    public void New_records_are_growth() => AssertNeed(
        CapacityNeed.Growth,
        new RespondInvite(Outsider, Ops, Accept: true), new DecideJoinRequest(Ops, Outsider, Approve: true), new SetMemberTags(Ops, Member, ["web"]),
        new SetExprPolicy(Ops, "{}"u8.ToArray()), new SetRbacPreassignments(Ops, [new("ann", Role.Admin)]), new DeclareValue(new("other") { Quiet = true }),
        new RegisterNode(GoldenValues.Key(3)), new JoinWithKey(Outsider, Ops, 1, Token.Mac), new EnrolNode(GoldenValues.Key(2), Ops, 1, Token.Mac),
        new AllocateValue(Outsider, "host", 1, 9), new SetMember(Ops, Outsider, Role.Member), new SetValue(Member, "subscription.a", "0"),
        new SetValue(Scope.Cluster, "subscription.a", new string('0', 33)));

    private static void AssertNeed(CapacityNeed expected, params Mutation[] mutations)
    {
        var local = new LocalState();
        local.Change(
            new RegisterNode(GoldenValues.Key(1)), new RegisterNode(GoldenValues.Key(2)), Permissive.Network(Member, "ops"),
            new DeclareValue(new("host") { Unique = true }), new AllocateValue(Member, "host", 1, 9));
        Assert.All(mutations, mutation => Assert.Equal(expected, mutation.NeedIn(new Draft(local.State))));
    }
}
