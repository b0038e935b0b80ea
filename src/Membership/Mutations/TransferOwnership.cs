using System.ComponentModel;
using Membership.Legacy;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>transfer_ownership</c>: makes another member or the registry the owner. The old owner becomes an admin and keeps its invites.</summary>
/// <param name="Network">The network.</param>
/// <param name="NewOwner">The member that becomes the owner; node 0 with <see cref="ToRegistry"/>.</param>
/// <param name="Node">The node id of the sender; null when the request has none. If the actor is a node, the id must be that of the actor.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TransferOwnership(NetworkId Network, NodeId NewOwner, NodeId? Node = null) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.TransferOwnership;

    /// <summary>True to hand the network to the registry. Only a registry admin can do that, or undo it.</summary>
    public bool ToRegistry { get; init; }

    internal override uint FieldsSinceVersion => ToRegistry ? StateVersions.RegistryOwner : 0;

    internal override MutationSubject Subject => new(Network, NewOwner);

    internal override ShapeFault? CheckShape()
    {
        if (NewOwner.IsNobody != ToRegistry) return new(Code.InvalidArgument, "new_owner_id");
        return ShapeFault.Node(Node, "node_id") ?? ShapeFault.Network(Network);
    }

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(ToRegistry ? 4 : 3);
        w.Write(Network);
        w.Write(NewOwner);
        w.Write(Node);
        if (ToRegistry) w.Write(true);
    }

    internal static TransferOwnership Read(ref FieldReader r)
    {
        var hasFlag = r.ReadArrayHeaderOfOneMore(3, since: StateVersions.RegistryOwner);
        return new(r.ReadNetworkId(), r.ReadNodeId(), r.ReadOptionalNodeId()) { ToRegistry = hasFlag && r.ReadBoolean() };
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Reserve;

    internal override Code Apply(MutationContext c)
    {
        if (RoleGate.Owner(c, Network, Node, out var network) is var gate and not Code.Ok) return gate;
        if ((ToRegistry || network.IsOwnedByRegistry) && !c.Actor.IsAdmin) return Code.AdminRequired;
        if (ToRegistry) return HandToRegistry(c, network);
        if (!network.Enterprise) return Code.EnterpriseRequired;
        if (!c.State.TryGetMember(Network, NewOwner, out var successor)) return Code.NotAMember;
        if (successor.Role == Role.Owner) return Code.AlreadyOwner;
        if (c.State.Tables.IsSuspended(Network, NewOwner)) return Code.Suspended;
        if (c.StateVersion == 11 && Version11Expiry.ForbidsTransfer(c, Network, NewOwner)) return Code.RoleRequired;

        c.Results = new(Node: RoleChange.Transfer(c, Network, NewOwner, successor));
        return Code.Ok;
    }

    private static Code HandToRegistry(MutationContext c, Network network)
    {
        if (network.IsOwnedByRegistry) return Code.AlreadyOwner;
        c.Results = new(Node: RoleChange.Transfer(c, network.Id, NodeId.Nobody, member: default));
        return Code.Ok;
    }
}
