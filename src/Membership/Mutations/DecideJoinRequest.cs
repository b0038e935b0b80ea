using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>decide_join_request</c>: approves or declines the request of a node.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The node that has asked.</param>
/// <param name="Approve">True to approve. When the network is full, this fails and the request remains.</param>
/// <param name="Node">The node id of the sender; null when the request has none. If the actor is a node, the id must be that of the actor.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DecideJoinRequest(NetworkId Network, NodeId Target, bool Approve, NodeId? Node = null) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.DecideJoinRequest;

    internal override MutationSubject Subject => new(Network, Target);

    internal override ShapeFault? CheckShape() => TargetFields.CheckShape(Network, Target, Node);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(4);
        w.Write(Network);
        w.Write(Target);
        w.Write(Approve);
        w.Write(Node);
    }

    internal static DecideJoinRequest Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(4);
        return new(r.ReadNetworkId(), r.ReadNodeId(), r.ReadBoolean(), r.ReadOptionalNodeId());
    }

    internal override CapacityNeed NeedIn(Draft state) => Approve ? CapacityNeed.Growth : CapacityNeed.Removal;

    internal override Code Apply(MutationContext c)
    {
        if (RoleGate.OwnerOrAdmin(c, Network, Node, out var network) is var gate and not Code.Ok) return gate;
        if (!c.State.HasLiveJoinRequest(Network, Target)) return Code.JoinRequestNotFound;
        if (Approve && Admission.CheckRoom(c, network, Target) is var room and not Code.Ok) return room;

        // The node is registered, and is not a member yet (I16).
        var node = c.State.GetNode(Target);
        JoinRequestRemoval.Remove(c, Network, Target, Approve ? JoinRequestCause.Approved : JoinRequestCause.Declined);
        if (!Approve) return Code.Ok;
        Admission.Admit(c, network, Target, node);
        Admission.Inherit(c, Network, Target, Guest.SponsorOfActor(c));
        return Code.Ok;
    }
}
