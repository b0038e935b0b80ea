using FsCheck;
using Membership.Events;
using Membership.State;
using Membership.Testing;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using Xunit;

namespace Membership.Tests.Properties;

/// <summary>Predicts the owner of each network after every step, under the rules of each state version.</summary>
public sealed class NextOwnerProperties(ITestOutputHelper output) : HistoryProperties(output)
{
    [SeededProperty(100)]
    public Property The_owner_changes_only_by_a_transfer_or_by_succession() => AfterEveryStep(
        Themes.Roles.OnAnyVersion,
        Check,
        ("the owner leaves", step => step.Had<LeaveNetwork>(Code.Ok) && step.Emitted<OwnerChanged>().Any()),
        ("the owner is deregistered", step => step.Had<DeregisterNode>(Code.Ok) && step.Emitted<OwnerChanged>().Any()),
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
    public Property Succession_follows_its_order_through_suspension_expiry_and_clock_jumps() => AfterEveryStep(
        TurbulentHistories.Owners.OnAnyVersion,
        Check,
        ("a permanent admin succeeds", step => RanksOfSuccessors(step).Contains(Rank.PermanentAdmin)),
        ("an expiring admin succeeds", step => RanksOfSuccessors(step).Contains(Rank.ExpiringAdmin)),
        ("the registry succeeds although a guest is an admin", step => PassedOver(step).Any(member => member is { Role: Role.Admin, IsGuest: true })),
        ("the registry succeeds although a suspended admin remains", step => PassedOver(step).Any(member => member is { Role: Role.Admin, IsSuspended: true })),
        ("a request tries to make a suspended member the owner", step => step.Had<TransferOwnership>(Code.Suspended)),
        ("an expired owner waits for the sweep", step => StoredMembers(step.After).Any(member => member is { Role: Role.Owner, IsLive: false })));

    [SeededProperty(150)]
    public Property Any_member_can_succeed_in_state_version_13() => AfterEveryStep(
        TurbulentHistories.Owners.OnVersion(13),
        Check,
        [
            .. Enum.GetValues<Rank>().Select(rank => ($"the successor's rank is {rank}", (Func<Step, bool>)(step => RanksOfSuccessors(step).Contains(rank)))),
            ("a clock correction revives members without an owner", step => step.Emitted<ClusterTimeCorrected>().Any() && step.Emitted<OwnerChanged>().Any()),
        ]);

    [SeededProperty(100)]
    public Property A_network_that_reuses_an_id_starts_with_only_its_owner() => AfterEveryStep(
        TurbulentHistories.ReusedIds.OnAnyVersion,
        Check,
        ("the previous network's members are not yet swept", step => FormerMembers(step).Skip(1).Any()),
        ("the creator is one of those members", step => FormerMembers(step).Any(member => step.Had<CreateNetwork>(Code.Ok, m => m.Creator == member.Node))));

    [SeededProperty(100)]
    public Property No_other_command_changes_an_owner() => AfterEveryStep(OfEveryCommand, Check, EveryCommand);

    private static void Check(Step step)
    {
        AssertOneStoredOwner(step.After);
        foreach (var part in step.Parts())
        {
            AssertRightOwner(part);
            AssertNewNetworkHasOnlyItsOwner(part);
        }
    }

    // Up to state version 13, a network without live members needs no owner.
    private static void AssertOneStoredOwner(MembershipState state)
    {
        var stored = StoredRecords.Of(state);
        foreach (var network in stored.Networks.Values.Where(network => !network.IsOwnedByRegistry))
        {
            var members = stored.Members[network.Id];
            var least = members.Any(member => member.IsLive) ? 1 : 0;
            Assert.InRange(members.Count(member => member.Role == Role.Owner), least, 1);
        }

        StateRules.Check(state);
    }

    private static void AssertNewNetworkHasOnlyItsOwner(Step step)
    {
        foreach (var (create, outcome) in step.Sent<CreateNetwork>().Where(sent => sent.Outcome.IsOk))
        {
            var members = StoredRecords.Of(step.After).Members[outcome.Results.Network];
            if (create.Creator is null)
            {
                Assert.Empty(members);
                continue;
            }

            var owner = Assert.Single(members);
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
            Assert.Equal(owner.IsNobody && step.After.Version >= 14, step.After.AsAdmin().GetNetwork(network).Answer!.IsOwnedByRegistry);
            if (owner == incumbent) continue;

            if (!incumbent.IsNobody) Assert.Equal(Role.Admin, after.Member(network, incumbent)!.Role);
            Assert.False(after.IsSuspended(network, owner), "The ownership was transferred to a suspended member.");
        }
    }

    // Node 0 stands for the registry, or for no owner before state version 14.
    private static NodeId ExpectedOwnerWithoutTransfer(Step step, NetworkId network)
    {
        var before = StoredRecords.Of(step.Before);
        if (!before.Networks.TryGetValue(network, out var stored)) return step.Sent<CreateNetwork>().Single().Mutation.Creator ?? NodeId.Nobody;
        if (stored.IsOwnedByRegistry) return NodeId.Nobody;

        var remaining = before.Members[network].Where(member => member.Survives(step)).ToList();
        var owner = remaining.Find(member => member.Role == Role.Owner) ?? Successor(remaining, step.After.Version);
        if (step.After.Version < 14) owner ??= StoredRecords.Of(step.After).Members[network].FirstOrDefault(member => member.IsLive);
        return owner?.Node ?? NodeId.Nobody;
    }

    // The candidates are in join order, which breaks ties.
    private static StoredMember? Successor(List<StoredMember> candidates, uint version) => version switch
    {
        >= 14 => candidates.Where(member => RankOf(member) <= Rank.ExpiringAdmin).MinBy(RankOf),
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

    private static NodeId OwnerOf(MembershipState state, NetworkId network) =>
        state.Members(network).FirstOrDefault(member => member.Role == Role.Owner)?.Address.Node ?? NodeId.Nobody;

    private static IEnumerable<StoredMember> StoredMembers(MembershipState state) => StoredRecords.Of(state).Members.SelectMany(members => members);

    private static IEnumerable<StoredMember> FormerMembers(Step step) =>
        step.Emitted<NetworkCreated>().SelectMany(created => StoredRecords.Of(step.Before).Members[created.Network]);

    private static IEnumerable<StoredMember> PassedOver(Step step) => step.Emitted<OwnerChanged>()
        .Where(change => change.NewOwner.IsNobody).SelectMany(change => StoredRecords.Of(step.After).Members[change.Network]).Where(member => member.IsLive);

    private static IEnumerable<Rank> RanksOfSuccessors(Step step) => step.Emitted<OwnerChanged>()
        .Select(change => StoredRecords.Of(step.Before).Member(change.Network, change.NewOwner)).OfType<StoredMember>().Select(RankOf);

    /// <summary>The order of succession in state versions 12 and 13. Since then, only the first two ranks succeed.</summary>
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
