using FsCheck;
using Membership.Events;
using Membership.State;
using Membership.Testing;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Tests.Properties;

/// <summary>
/// A network with members has exactly one owner. FsCheck generates histories of joins, departures, kicks and transfers, applies them to the real state
/// machine, and checks the rule after every step. Each property also lists its hard cases, and fails if the generated histories never reach one of them.
/// </summary>
public sealed class OwnerProperties(ITestOutputHelper output) : HistoryProperties(output)
{
    [SeededProperty(100)]
    public Property A_network_with_members_has_exactly_one_owner() => AfterEveryStep(
        Themes.Roles.OnAnyVersion,
        Check,
        ("the owner leaves, and a member succeeds it", step => step.Had<LeaveNetwork>(Code.Ok) && step.Emitted<OwnerChanged>().Any()),
        ("the owner is deregistered, and a member succeeds it", step => step.Had<DeregisterNode>(Code.Ok) && step.Emitted<OwnerChanged>().Any()),
        ("the owner of an enterprise network tries to leave", step => step.Had<LeaveNetwork>(Code.CannotLeave)),
        ("a member is kicked", step => step.Had<KickMember>(Code.Ok)),
        ("a request tries to kick the owner", step => step.Had<KickMember>(Code.CannotKickOwner)),
        ("the ownership is transferred", step => step.Had<TransferOwnership>(Code.Ok)),
        ("set_member names another owner", step => step.Had<SetMember>(Code.Ok) && step.Emitted<OwnershipTransferred>().Any()),
        ("set_member tries to demote the owner", step => step.Had<SetMember>(Code.CannotChangeOwner)),
        ("the owner gets an external id that has a pre-assigned role", step => step.Had<SetExternalId>(Code.Ok, set => OwnsWithRole(step.Before, set))),
        ("a node joins with a key or by approval", step => step.Had<JoinWithKey>(Code.Ok) || step.Had<DecideJoinRequest>(Code.Ok, decide => decide.Approve)),
        ("a transaction changes an owner", step =>
            step.Had<RunTransaction>(Code.Ok) && (step.Emitted<OwnerChanged>().Any() || step.Emitted<OwnershipTransferred>().Any())),
        ("a node joins an empty network", step => step.Had<JoinNetwork>(Code.Ok, join => step.Before.Members(join.Network).IsEmpty)));

    [SeededProperty(300)]
    public Property One_owner_remains_through_suspension_expiry_and_clock_jumps() => AfterEveryStep(
        TurbulentHistories.Owners.OnAnyVersion,
        Check,
        [
            .. Enum.GetValues<Rank>().Select(rank => ($"the successor's rank is {rank}", (Func<Step, bool>)(step => RanksOfSuccessors(step).Contains(rank)))),
            ("a request tries to make a suspended member the owner", step => step.Had<TransferOwnership>(Code.Suspended)),
            ("an expired owner waits for the sweep", step => StoredMembers(step.After).Any(member => member is { Role: Role.Owner, IsLive: false })),
            ("a clock correction revives members without an owner", step => step.Emitted<ClusterTimeCorrected>().Any() && step.Emitted<OwnerChanged>().Any()),
        ]);

    [SeededProperty(100)]
    public Property A_network_that_reuses_an_id_starts_with_only_its_owner() => AfterEveryStep(
        TurbulentHistories.ReusedIds.OnAnyVersion,
        Check,
        ("the previous network's members are not yet swept", step => FormerMembers(step).Skip(1).Any()),
        ("the creator is one of those members", step => FormerMembers(step).Any(member => step.Had<CreateNetwork>(Code.Ok, m => m.Creator == member.Node))));

    [SeededProperty(100)]
    public Property Every_command_keeps_one_owner() => AfterEveryStep(Histories.OfEverything, Check, EveryCommand);

    private static void Check(Step step)
    {
        AssertOneOwner(step.After);
        foreach (var part in step.Parts())
        {
            AssertRightOwner(part);
            AssertNewNetworkHasOnlyItsOwner(part);
        }
    }

    private static void AssertOneOwner(MembershipState state)
    {
        var stored = StoredRecords.Of(state);
        foreach (var members in stored.Networks.Keys.Select(network => stored.Members[network]))
        {
            var least = members.Any(member => member.IsLive) ? 1 : 0;
            Assert.InRange(members.Count(member => member.Role == Role.Owner), least, 1);
        }

        StateRules.Check(state);
    }

    private static void AssertNewNetworkHasOnlyItsOwner(Step step)
    {
        foreach (var (create, outcome) in step.Sent<CreateNetwork>().Where(sent => sent.Outcome.IsOk))
        {
            var owner = Assert.Single(StoredRecords.Of(step.After).Members[outcome.Results.Network]);
            Assert.Equal((create.Creator, Role.Owner), (owner.Node, owner.Role));
            Assert.False(owner.IsGuest, "The owner has inherited an expiry.");
            Assert.False(owner.IsSuspended, "The owner has inherited a suspension.");
        }
    }

    // The owner changes only by a transfer or by succession. A transfer turns the previous owner into an admin, and never goes to a suspended member.
    private static void AssertRightOwner(Step step)
    {
        var after = StoredRecords.Of(step.After);
        foreach (var network in after.Networks.Keys)
        {
            var incumbent = ExpectedOwnerWithoutTransfer(step, network);
            var owner = NamedOwner(step, network) ?? incumbent;
            Assert.Equal(owner, OwnerOf(step.After, network));
            if (owner == incumbent) continue;

            Assert.Equal(Role.Admin, after.Member(network, incumbent!.Value)!.Role);
            Assert.False(after.IsSuspended(network, owner!.Value), "The ownership was transferred to a suspended member.");
        }
    }

    private static NodeId? ExpectedOwnerWithoutTransfer(Step step, NetworkId network)
    {
        var isNew = !StoredRecords.Of(step.Before).Networks.ContainsKey(network);
        var remaining = StoredRecords.Of(step.Before).Members[network].Where(member => !isNew && member.Survives(step)).ToList();
        var owner = remaining.Find(member => member.Role == Role.Owner);
        var firstJoiner = StoredRecords.Of(step.After).Members[network].FirstOrDefault(member => member.IsLive);
        return (owner ?? Successor(remaining, step.After.Version) ?? firstJoiner)?.Node;
    }

    // The candidates are in join order, which breaks ties.
    private static StoredMember? Successor(List<StoredMember> candidates, uint version) => version switch
    {
        >= 12 => candidates.MinBy(RankOf),
        >= 9 => candidates.MinBy(member => (member.Expires, member.Role != Role.Admin)),
        _ => candidates.MinBy(member => member.Role != Role.Admin),
    };

    private static Rank RankOf(StoredMember member) => member switch
    {
        { IsSuspended: true } => Rank.Suspended,
        { IsGuest: true, Role: Role.Admin } => Rank.GuestAdmin,
        { IsGuest: true } => Rank.Guest,
        { Role: Role.Admin } => member.Expires ? Rank.ExpiringAdmin : Rank.PermanentAdmin,
        _ => member.Expires ? Rank.ExpiringMember : Rank.PermanentMember,
    };

    private static NodeId? NamedOwner(Step step, NetworkId network) => step.Sent<Mutation>().FirstOrDefault() switch
    {
        (TransferOwnership transfer, { IsOk: true }) when transfer.Network == network => transfer.NewOwner,
        (SetMember { Role: Role.Owner } set, { IsOk: true }) when set.Network == network => set.Target,
        _ => null,
    };

    private static bool OwnsWithRole(MembershipState state, SetExternalId set) => state.Networks().Any(network =>
        network.Enterprise && OwnerOf(state, network.Id) == set.Node
        && state.AsAdmin().GetRbacPreassignments(network.Id).Answer!.Roles.Any(role => role.ExternalId == set.ExternalId));

    private static NodeId? OwnerOf(MembershipState state, NetworkId network) =>
        state.Members(network).FirstOrDefault(member => member.Role == Role.Owner)?.Address.Node;

    private static IEnumerable<StoredMember> StoredMembers(MembershipState state) => StoredRecords.Of(state).Members.SelectMany(members => members);

    private static IEnumerable<StoredMember> FormerMembers(Step step) =>
        step.Emitted<NetworkCreated>().SelectMany(created => StoredRecords.Of(step.Before).Members[created.Network]);

    private static IEnumerable<Rank> RanksOfSuccessors(Step step) => step.Emitted<OwnerChanged>()
        .Select(change => StoredRecords.Of(step.Before).Member(change.Network, change.NewOwner)).OfType<StoredMember>().Select(RankOf);

    /// <summary>The order of succession, from reference/admission.md.</summary>
    private enum Rank
    {
        PermanentAdmin,
        ExpiringAdmin,
        PermanentMember,
        ExpiringMember,
        GuestAdmin,
        Guest,
        Suspended,
    }
}
