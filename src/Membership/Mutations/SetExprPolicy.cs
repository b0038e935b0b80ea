using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>set_expr_policy</c>: sets the expression policy, which is stored unchanged.</summary>
/// <param name="Network">The network.</param>
/// <param name="Document">The document. An empty one removes the policy.</param>
/// <param name="Verdict">The result of the check before the proposal: <see cref="Code.Ok"/> or <see cref="Code.ExprPolicyInvalid"/>.</param>
/// <param name="Node">The node id of the sender; null when the request has none. If the actor is a node, the id must be that of the actor.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SetExprPolicy(
    NetworkId Network, ReadOnlyMemory<byte> Document, Code Verdict = Code.Ok, NodeId? Node = null) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.SetExprPolicy;

    internal override MutationSubject Subject => new(Network);

    internal override ShapeFault? CheckShape() => ShapeFault.Node(Node, "node_id") ?? ShapeFault.Network(Network);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(4);
        w.Write(Network);
        w.Write(Document.Span);
        w.Write((ushort)Verdict);
        w.Write(Node);
    }

    internal static SetExprPolicy Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(4);
        return new(
            r.ReadNetworkId(),
            r.ReadBytes(),
            FieldFormats.ReadVerdict(ref r, Code.ExprPolicyInvalid),
            r.ReadOptionalNodeId());
    }

    internal override CapacityNeed NeedIn(Draft state) => Document.IsEmpty ? CapacityNeed.Removal : CapacityNeed.Growth;

    internal override Code Apply(MutationContext c)
    {
        if (RoleGate.OwnerOrAdmin(c, Network, Node, out var network) is var gate and not Code.Ok) return gate;
        if (Verdict != Code.Ok || Document.Length > c.Limits.ExprPolicyBytesMax) return Code.ExprPolicyInvalid;

        var old = c.State.Tables.ExprPolicies.GetValueOrDefault(Network);
        if (old.Span.SequenceEqual(Document.Span)) return Code.Ok;
        c.State.ChangeNetwork(network);
        c.State.PutExprPolicy(Network, Document);
        c.Emit(Document.IsEmpty ? new ExprPolicyCleared(Network) : new ExprPolicySet(Network, Document.Length));
        return Code.Ok;
    }
}
