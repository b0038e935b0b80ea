using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary>
/// <c>rotate_node_key</c>: replaces the key of a node. The request contains a signature by the new key, which proves that the holder of this key agreed to the
/// change.
/// </summary>
/// <param name="Node">The node.</param>
/// <param name="PublicKey">The new key.</param>
/// <param name="Verdict">
/// The result of the checks before the proposal: <see cref="Code.Ok"/>, <see cref="Code.KeyInvalid"/>, or <see cref="Code.SignatureInvalid"/> for an invalid
/// signature by the new key.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RotateNodeKey(NodeId Node, PublicKey PublicKey, Code Verdict = Code.Ok) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.RotateNodeKey;

    internal override MutationSubject Subject => default;

    internal override int WorkUnits => WorkUnitsOfNewKey;

    internal override ShapeFault? CheckShape() => ShapeFault.Node(Node, "node_id");

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(3);
        w.Write(Node);
        w.Write(PublicKey);
        w.Write((ushort)Verdict);
    }

    internal static RotateNodeKey Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(3);
        return new(
            r.ReadNodeId(),
            r.ReadPublicKey(),
            FieldFormats.ReadVerdict(ref r, Code.KeyInvalid, Code.SignatureInvalid));
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Reserve;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.NodeOrAdmin(c, Node) is var code and not Code.Ok) return code;
        if (Verdict == Code.KeyInvalid) return Verdict;
        if (!c.State.TryGetNode(Node, out var node)) return Code.NodeNotFound;
        if (Verdict != Code.Ok) return Verdict;
        if (c.State.TryGetKeyHolder(PublicKey, out _)) return Code.KeyInUse;

        c.State.AddFormerKey(Node, node.KeyVersion, node.PublicKey);
        if (c.StateVersion >= StateVersions.BoundedFormerKeys) c.State.RemoveFormerKeys(Node, before: node.KeyVersion + 1L - c.Limits.FormerKeysMax);
        Removals.NoteRotation(c.State, node, PublicKey);
        KeptExpiries.NoteRotation(c.State, node.PublicKey, PublicKey);
        var rotated = node with { PublicKey = PublicKey, KeyVersion = node.KeyVersion + 1 };
        c.State.ChangeNode(Node, rotated);
        c.Results = new() { Node = Node, KeyVersion = rotated.KeyVersion };
        c.Emit(new NodeKeyRotated(Node, rotated.KeyVersion));
        return Code.Ok;
    }
}
