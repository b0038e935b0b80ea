using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>withdraw_join_request</c>: removes the request of a node.</summary>
/// <param name="Node">The node.</param>
/// <param name="Network">The network.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record WithdrawJoinRequest(NodeId Node, NetworkId Network) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.WithdrawJoinRequest;

    internal override MutationSubject Subject => new(Network);

    internal override ShapeFault? CheckShape() => ShapeFault.Node(Node, "node_id") ?? ShapeFault.Network(Network);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(2);
        w.Write(Node);
        w.Write(Network);
    }

    internal static WithdrawJoinRequest Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(2);
        return new(r.ReadNodeId(), r.ReadNetworkId());
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Removal;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.NodeOrAdmin(c, Node) is var actor and not Code.Ok) return actor;
        if (!c.State.HasLiveJoinRequest(Network, Node)) return Code.JoinRequestNotFound;

        JoinRequestRemoval.Remove(c, Network, Node, JoinRequestCause.Withdrawn);
        return Code.Ok;
    }
}
