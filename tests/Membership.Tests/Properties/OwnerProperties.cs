using FsCheck;
using Membership.Events;
using Membership.Queries;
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
        Histories.OfRoles,
        step => StateRules.NetworksWithMembersHaveOneOwner(step.After),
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

    [SeededProperty(100)]
    public Property An_owner_stays_until_a_transfer_and_is_succeeded_in_the_order_of_its_state_version() => AfterEveryPart(
        Histories.OfRoles,
        step =>
        {
            foreach (var network in step.Before.Networks().Select(network => network.Id))
            {
                if (OwnerOf(step.Before, network) is not { } owner || step.Had<DeleteNetwork>(Code.Ok, delete => delete.Network == network)) continue;
                if (NamedOwner(step, network) is { } named && named != owner)
                    Assert.Equal((named, Role.Admin), (OwnerOf(step.After, network), step.After.Member(network, owner)?.Role));
                else
                    Assert.Equal(step.After.Member(network, owner) is null ? HeirOf(step.Before, network) : owner, OwnerOf(step.After, network));
            }
        },
        ("a plain member succeeds", step => Successions(step).Any(change => step.Before.Member(change.Network, change.NewOwner)?.Role == Role.Member)),
        ("an admin succeeds", step => Successions(step).Any(change => step.Before.Member(change.Network, change.NewOwner)?.Role == Role.Admin)),
        ("a member without an expiry is preferred", step => !step.Sent<RunTransaction>().Any()
            && Successions(step).Any(change => change.NewOwner != Candidates(step.Before, change.Network).First().Address.Node)),
        ("a member succeeds within a transaction", step => step.Had<RunTransaction>(Code.Ok) && Successions(step).Any()),
        ("the successor is one of several members", step => Successions(step).Any(change => step.After.Members(change.Network).Length > 1)),
        ("the ownership is transferred", step => step.Had<TransferOwnership>(Code.Ok)));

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

    private static NodeId? HeirOf(MembershipState state, NetworkId network)
    {
        var candidates = Candidates(state, network).Where(member => !member.IsSuspended);
        var ordered = state.Version < StateVersions.Guests
            ? candidates.OrderBy(member => state.Version >= StateVersions.Dates && member.ExpiresAt is not null)
            : candidates.OrderBy(member => IsGuest(state, member)).ThenByDescending(member => member.Role)
                .ThenBy(member => member.ExpiresAt is not null && !IsGuest(state, member));
        return (ordered.FirstOrDefault() ?? state.Members(network).FirstOrDefault(member => member.Role != Role.Owner))?.Address.Node;
    }

    private static bool IsGuest(MembershipState state, MemberAnswer member) => ImposedExpiries.Of(state, member.Address.Network, member.Address.Node).IsGuest;

    /// <summary>Returns the admins and then the plain members, each in join order.</summary>
    private static IEnumerable<MemberAnswer> Candidates(MembershipState state, NetworkId network) =>
        state.Members(network).Where(member => member.Role != Role.Owner).OrderByDescending(member => member.Role);

    private static IEnumerable<OwnerChanged> Successions(Step step) => step.Emitted<OwnerChanged>().Where(change => !change.OldOwner.IsNobody);
}
