using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>revoke_invite</c>: removes a live invite.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The invited node.</param>
/// <param name="Node">The node id of the sender; null when the request has none. If the actor is a node, the id must be that of the actor.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RevokeInvite(NetworkId Network, NodeId Target, NodeId? Node = null) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.RevokeInvite;

    internal override MutationSubject Subject => new(Network);

    internal override ShapeFault? CheckShape() => TargetFields.CheckShape(Network, Target, Node);

    internal override void WriteFields(ref FieldWriter w) => TargetFields.Write(ref w, Network, Target, Node);

    internal static RevokeInvite Read(ref FieldReader r)
    {
        var (network, target, node) = TargetFields.Read(ref r);
        return new(network, target, node);
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Removal;

    internal override Code Apply(MutationContext c)
    {
        if (RoleGate.OwnerOrAdmin(c, Network, Node, out _) is var gate and not Code.Ok) return gate;
        if (!c.State.TryGetLiveInvite(Target, Network, out var invite)) return Code.InviteNotFound;

        c.State.RemoveInvite(Target, Network, invite);
        c.Emit(new InviteRevoked(Network, Target, InviteRevokeCause.Revoked));
        return Code.Ok;
    }
}
