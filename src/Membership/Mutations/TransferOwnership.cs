using System.ComponentModel;
using Membership.Legacy;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>transfer_ownership</c>: makes another member the owner. The old owner becomes an admin and keeps its invites.</summary>
/// <param name="Network">The network.</param>
/// <param name="NewOwner">The member that becomes the owner.</param>
/// <param name="Node">The node id of the sender; null when the request has none. If the actor is a node, the id must be that of the actor.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TransferOwnership(NetworkId Network, NodeId NewOwner, NodeId? Node = null) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.TransferOwnership;

    internal override MutationSubject Subject => new(Network, NewOwner);

    internal override ShapeFault? CheckShape() => TargetFields.CheckShape(Network, NewOwner, Node, "new_owner_id");

    internal override void WriteFields(ref FieldWriter w) => TargetFields.Write(ref w, Network, NewOwner, Node);

    internal static TransferOwnership Read(ref FieldReader r)
    {
        var (network, target, node) = TargetFields.Read(ref r);
        return new(network, target, node);
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Reserve;

    internal override Code Apply(MutationContext c)
    {
        if (RoleGate.Owner(c, Network, Node, out var network) is var gate and not Code.Ok) return gate;
        if (!network.Enterprise) return Code.EnterpriseRequired;
        if (!c.State.TryGetMember(Network, NewOwner, out var successor)) return Code.NotAMember;
        if (successor.Role == Role.Owner) return Code.AlreadyOwner;
        if (c.State.Tables.IsSuspended(Network, NewOwner)) return Code.Suspended;
        if (c.StateVersion == 11 && Version11Expiry.ForbidsTransfer(c, Network, NewOwner)) return Code.RoleRequired;

        c.Results = new(Node: RoleChange.Transfer(c, Network, NewOwner, successor));
        return Code.Ok;
    }
}
