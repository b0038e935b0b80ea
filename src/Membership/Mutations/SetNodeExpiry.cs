using System.ComponentModel;
using Membership.Events;
using Membership.Legacy;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>set_node_expiry</c>: sets, moves or removes the fixed expiry of a node. Only admins may send it. A renewal does not move this expiry.</summary>
/// <param name="Node">The node.</param>
/// <param name="Expiry">The expiry, within the next ten years.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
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

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Reserve;

    internal override bool AffectsAllNetworks(Draft state) => state.StateVersion >= StateVersions.Dates;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.Admin(c) is var actor and not Code.Ok) return actor;
        if (!Expiry.TryGetTimeLeft(c.Now, c.Limits, out var left)) return Code.ExpiryInvalid;
        if (!c.State.IsRegistered(Node)) return Code.NodeNotFound;

        var end = c.State.EndIn(left);
        Set(c, Node, end);
        c.Results = new() { Node = Node, ExpiresAt = c.State.DateOf(end) };
        return Code.Ok;
    }

    /// <summary>Sets, moves or removes the fixed expiry of a node.</summary>
    internal static void Set(MutationContext c, NodeId id, long end)
    {
        KeptExpiries.Forget(c.State, NetworkId.Backbone, id);
        var old = c.State.EndOfNode(id);
        if (end == old.Fixed) return;
        var node = c.State.GetNode(id);
        c.State.ChangeNode(id, node);
        c.State.PutNodeEnd(id, old with { Fixed = end });
        c.Emit(new NodeExpirySet(id, c.State.DateOf(end)));
        if (c.StateVersion == 11) Version11Expiry.RevokeTokens(c, id);
    }
}
