using Membership.State;
using Membership.Testing.FsCheck;
using Xunit;
using Xunit.Sdk;

namespace Membership.Tests.Properties;

/// <summary>The rules of <see cref="OwnerProperties"/> fail for damaged states, and for the histories of state version 13.</summary>
public sealed class OwnerViolationTests
{
    private const string ByAccident = "Node 2 owns ops, but was neither chosen nor an eligible admin.";

    private static readonly NetworkId Ops = new(1);
    private static readonly NodeId Ann = new(1);
    private static readonly NodeId Bob = new(2);
    private static readonly Request BobJoins = Request.Join("ops", "bob");
    private static readonly Request BobIsAdmin = Request.SetMember("ops", "bob", Role.Admin);
    private static readonly Request AnnDeparts = Request.Deregister("ann");

    private static readonly Dictionary<string, Request[]> Accidents = new()
    {
        ["a plain member"] = [BobJoins, AnnDeparts],
        ["the first node to join"] = [AnnDeparts, BobJoins],
        ["an admin that is a guest"] = [BobIsAdmin, Request.SetMemberExpiry("ops", "bob", TimeSpan.FromHours(1)), AnnDeparts],
        ["a suspended admin"] = [BobIsAdmin, Request.SuspendMember("ops", "bob"), AnnDeparts],
    };

    public static TheoryData<string> AccidentNames => [.. Accidents.Keys];

    [Fact]
    public void Two_members_that_are_owners_fail() =>
        AssertOwners(2, Damage(Play(BobJoins).State, draft => SetRole(draft, Bob, Role.Owner)));

    [Fact]
    public void A_member_that_owns_a_network_of_the_registry_fails() =>
        AssertOwners(2, Damage(Play(Request.TransferToRegistry("ops")).State, draft => SetRole(draft, Ann, Role.Owner)));

    [Fact]
    public void Members_without_an_owner_fail() => AssertOwners(0, Damage(Play(BobJoins).State, draft => SetRole(draft, Ann, Role.Admin)));

    [Fact]
    public void An_empty_network_without_an_owner_fails() => AssertOwners(0, Play(version: 13, AnnDeparts).State);

    [Fact]
    public void The_invariants_allow_no_owner_only_in_an_empty_network_before_version_14()
    {
        var (former, empty) = (Play(version: 13, BobJoins).State, Play(AnnDeparts).State);
        MembershipState[] damaged =
        [
            Damage(former, draft => SetRole(draft, Ann, Role.Admin)),
            Damage(empty, draft => draft.PutNetwork(draft.GetNetwork(Ops) with { IsOwnedByRegistry = false })),
        ];

        Assert.Empty(Invariants.Check(Play(version: 13, AnnDeparts).State));
        Assert.All(damaged, state => Assert.Contains(Invariants.Check(state), violation => violation.StartsWith("I1:", StringComparison.Ordinal)));
    }

    [Theory]
    [MemberData(nameof(AccidentNames))]
    public void An_owner_that_was_neither_chosen_nor_an_eligible_admin_fails(string owner)
    {
        Play(Accidents[owner]).Steps.ForEach(OwnerProperties.AssertNoOwnerByAccident);

        var former = Play(version: 13, Accidents[owner]).Steps[^1];

        OwnerProperties.AssertOneOwner(former.After);
        Assert.Equal(ByAccident, Assert.Throws<TrueException>(() => OwnerProperties.AssertNoOwnerByAccident(former)).Message);
    }

    [Fact]
    public void An_admin_that_takes_a_network_from_the_registry_fails()
    {
        var withOwner = Play().State;
        var step = Play(Request.TransferToRegistry("ops"), BobJoins).Steps[^1] with { After = withOwner };

        Assert.Equal("Node 1 has taken ops from the registry.", Assert.Throws<FalseException>(() => OwnerProperties.AssertNoOwnerByAccident(step)).Message);
    }

    private static void AssertOwners(int count, MembershipState state) =>
        Assert.Equal($"The network ops has {count} owners.", Assert.Throws<TrueException>(() => OwnerProperties.AssertOneOwner(state)).Message);

    private static History Play(params Request[] requests) => Play(MembershipState.NewestVersion, requests);

    private static History Play(uint version, params Request[] requests) => History.Of(
        [new Upgrade(version), Request.Register("ann"), Request.Register("bob"), Request.Create("ops", "ann", JoinRule.Open, enterprise: true), .. requests]);

    private static MembershipState Damage(MembershipState state, Action<Draft> damage)
    {
        OwnerProperties.AssertOneOwner(state);
        var draft = new Draft(state);
        damage(draft);
        return draft.Publish(state.AppliedIndex, state.AppliedTerm);
    }

    private static void SetRole(Draft draft, NodeId node, Role role) => draft.PutMember(Ops, node, draft.GetMember(Ops, node) with { Role = role });
}
