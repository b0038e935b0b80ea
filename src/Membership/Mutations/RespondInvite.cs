using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>respond_invite</c>: accepts or refuses an invite. Only the invited node can respond. An admin cannot respond for it.</summary>
/// <param name="Node">The invited node.</param>
/// <param name="Network">The network.</param>
/// <param name="Accept">True to accept. Both answers remove the invite. When the network is full, accepting fails and the invite remains.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RespondInvite(NodeId Node, NetworkId Network, bool Accept) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.RespondInvite;

    internal override MutationSubject Subject => new(Network, Node);

    internal override ShapeFault? CheckShape() => ShapeFault.Node(Node, "node_id") ?? ShapeFault.Network(Network);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(3);
        w.Write(Node);
        w.Write(Network);
        w.Write(Accept);
    }

    internal static RespondInvite Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(3);
        return new(r.ReadNodeId(), r.ReadNetworkId(), r.ReadBoolean());
    }

    internal override CapacityNeed NeedIn(Draft state) => Accept ? CapacityNeed.Growth : CapacityNeed.Removal;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.NodeItself(c, Node) is var actor and not Code.Ok) return actor;
        if (!c.State.TryGetNode(Node, out var node)) return Code.NodeNotFound;
        if (!c.State.TryGetLiveInvite(Node, Network, out var invite)) return Code.InviteNotFound;
        if (c.State.Tables.IsSuspended(Network, invite.Inviter)) return Code.InviteNotFound;

        // Because of the invariants, the network exists (I2) and the node is not a member yet (I4).
        var network = c.State.GetNetwork(Network);
        if (Accept && Admission.CheckRoom(c, network, Node) is var room and not Code.Ok) return room;

        c.State.RemoveInvite(Node, Network, invite);
        c.Emit(new InviteResponded(Node, Network, Accept));
        if (!Accept) return Code.Ok;
        Admission.Admit(c, network, Node, node);
        if (invite.IsByInviter) Admission.Inherit(c, Network, Node, sponsor: invite.Inviter);
        return Code.Ok;
    }
}
