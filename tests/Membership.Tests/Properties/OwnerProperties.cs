using FsCheck;
using Membership.Events;
using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using Xunit;

namespace Membership.Tests.Properties;

/// <summary>
/// Every network has exactly one owner, either one member or the registry, and nobody becomes an owner by accident. FsCheck generates histories of joins,
/// departures, kicks and transfers, applies them to the real state machine, and checks both rules after every step. Each property also lists its hard cases,
/// and fails if the generated histories never reach one of them.
/// </summary>
public sealed class OwnerProperties(ITestOutputHelper output) : HistoryProperties(output)
{
    [SeededProperty(100)]
    public Property Every_network_has_exactly_one_owner() => AfterEveryStep(
        Histories.OfRoles,
        Check,
        ("an admin succeeds the owner", step => step.Emitted<OwnerChanged>().Any(change => !change.NewOwner.IsNobody)),
        ("the registry succeeds the owner", step => step.Emitted<OwnerChanged>().Any(change => change.NewOwner.IsNobody)),
        ("a network is created without a creator", step => step.Emitted<NetworkCreated>().Any(created => created.Creator.IsNobody)),
        ("a network is handed to the registry", step => step.Had<TransferOwnership>(Code.Ok, transfer => transfer.ToRegistry)),
        ("the registry hands a network to a member", step => step.Emitted<OwnershipTransferred>().Any(transfer => transfer.OldOwner.IsNobody)),
        ("a node joins an empty network", step => step.Had<JoinNetwork>(Code.Ok, join => step.Before.Members(join.Network).IsEmpty)),
        ("a request tries to kick the owner", step => step.Had<KickMember>(Code.CannotKickOwner)),
        ("set_member tries to demote the owner", step => step.Had<SetMember>(Code.CannotChangeOwner)));

    [SeededProperty(150)]
    public Property One_owner_remains_through_suspension_expiry_and_clock_jumps() => AfterEveryStep(
        TurbulentHistories.Owners.OnNewestVersion,
        Check,
        ("the owner expires", step => step.Events.Any(applied => applied is { Event: OwnerChanged, Actor.Kind: ActorKind.System })),
        ("a clock correction revives members", step => step.Emitted<ClusterTimeCorrected>().Any() && step.Emitted<HeldRecordsChanged>().Any()));

    [SeededProperty(100)]
    public Property Every_command_keeps_one_owner() => AfterEveryStep(OfEveryCommand, Check, EveryCommand);

    /// <summary>Either exactly one member is the owner, or the state records that the registry is.</summary>
    internal static void AssertOneOwner(MembershipState state)
    {
        var stored = StoredRecords.Of(state);
        foreach (var network in stored.Networks.Values)
        {
            var members = stored.Members[network.Id].Count(member => member.Role == Role.Owner);
            var owners = members + (network.IsOwnedByRegistry ? 1 : 0);
            Assert.True(owners == 1, $"The network {network.Name} has {owners} owners.");
        }
    }

    /// <summary>A new owner was either chosen, or has succeeded another member as an admin that was neither a guest nor suspended.</summary>
    internal static void AssertNoOwnerByAccident(Step step)
    {
        var before = StoredRecords.Of(step.Before);
        foreach (var network in step.After.Networks())
        {
            var owner = step.After.Members(network.Id).SingleOrDefault(member => member.Role == Role.Owner)?.Address.Node;
            if (owner is null || IsChosen(step, network.Id, owner.Value)) continue;

            var member = before.Member(network.Id, owner.Value);
            if (member is { Role: Role.Owner }) continue;

            var maySucceed = member is { Role: Role.Admin, IsGuest: false, IsSuspended: false };
            Assert.True(maySucceed, $"Node {owner} owns {network.Name}, but was neither chosen nor an eligible admin.");
            Assert.False(before.Networks[network.Id].IsOwnedByRegistry, $"Node {owner} has taken {network.Name} from the registry.");
        }
    }

    private static bool IsChosen(Step step, NetworkId network, NodeId node) =>
        step.Sent<CreateNetwork>().Any(sent => sent.Outcome.Results.Network == network && sent.Mutation.Creator == node)
        || step.Had<TransferOwnership>(Code.Ok, transfer => transfer.Network == network && transfer.NewOwner == node)
        || step.Had<SetMember>(Code.Ok, set => set == new SetMember(network, node, Role.Owner));

    private static void Check(Step step)
    {
        AssertOneOwner(step.After);
        step.Parts().ForEach(AssertNoOwnerByAccident);
    }
}
