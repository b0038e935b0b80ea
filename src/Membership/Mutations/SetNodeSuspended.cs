using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary>
/// <c>set_node_suspended</c>: suspends a node in all its networks, or resumes it. Only admins may send it. The suspensions of single memberships stay.
/// </summary>
/// <param name="Node">The node.</param>
/// <param name="Suspended">True to suspend the node, and false to resume it.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SetNodeSuspended(NodeId Node, bool Suspended) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.SetNodeSuspended;

    internal override MutationSubject Subject => default;

    internal override ShapeFault? CheckShape() => ShapeFault.Node(Node, "node_id");

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(2);
        w.Write(Node);
        w.Write(Suspended);
    }

    internal static SetNodeSuspended Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(2);
        return new(r.ReadNodeId(), r.ReadBoolean());
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Reserve;

    internal override bool AffectsAllNetworks(Draft state) => true;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.Admin(c) is var actor and not Code.Ok) return actor;
        if (!c.State.TryGetNode(Node, out var node)) return Code.NodeNotFound;

        if (!c.State.TrySetSuspension(new(Node, NetworkId.Backbone), Suspended)) return Code.Ok;
        c.State.ChangeNode(Node, node);
        c.Emit(new NodeSuspensionSet(Node, Suspended));
        foreach (var network in Departure.NetworksOf(c, Node)) Activation.Run(c, network, Node);
        return Code.Ok;
    }
}
