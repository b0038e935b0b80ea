using Membership.Mutations;
using Membership.Serialization;

namespace Membership;

/// <summary><c>deregister_node</c>: removes a node from all networks and removes all invites from and to it.</summary>
/// <param name="Node">The node.</param>
public sealed record DeregisterNode(NodeId Node) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.DeregisterNode;

    internal override MutationSubject Subject => default;

    internal override ShapeFault? CheckShape() => ShapeFault.Node(Node, "node_id");

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(1);
        w.Write(Node);
    }

    internal static DeregisterNode Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(1);
        return new(r.ReadNodeId());
    }

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.NodeOrAdmin(c, Node) is var code and not Code.Ok) return code;
        c.Results = new(Node: Node, Flag: c.State.IsRegistered(Node));
        if (c.Results.Flag) Departure.Deregister(c, Node, cause: null);
        return Code.Ok;
    }
}
