using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;

namespace Membership;

/// <summary><c>set_node_expiry</c>: sets, moves or removes the fixed expiry of a node. Only admins may send it. A renewal does not move this expiry.</summary>
/// <param name="Node">The node.</param>
/// <param name="Expiry">The expiry, within the next ten years.</param>
public sealed record SetNodeExpiry(NodeId Node, Expiry Expiry) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.SetNodeExpiry;

    internal override MutationSubject Subject => default;

    internal override ShapeFault? CheckShape() => ShapeFault.Node(Node, "node_id");

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(3);
        w.Write(Node);
        FieldFormats.Write(ref w, Expiry);
    }

    internal static SetNodeExpiry Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(3);
        return new(r.ReadNodeId(), FieldFormats.ReadExpiry(ref r));
    }

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.Admin(c) is var actor and not Code.Ok) return actor;
        if (!Expiry.TryGetTimeLeft(c.Now, c.Limits, out var left)) return Code.ExpiryInvalid;
        if (!c.State.TryGetNode(Node, out var node)) return Code.NodeNotFound;

        var (old, end) = (c.State.EndOfNode(Node), c.State.EndIn(left));
        c.Results = new(Node: Node, Number: c.State.DateOf(end));
        if (end == old.Fixed) return Code.Ok;
        c.State.ChangeNode(Node, node);
        c.State.PutNodeEnd(Node, old with { Fixed = end });
        c.Emit(new NodeExpirySet(Node, c.Results.Number));
        ImposedEnd.RevokeTokens(c, Node);
        return Code.Ok;
    }
}
