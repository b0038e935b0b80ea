using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>set_external_id</c>: sets the id that another system uses for the node. Matching pre-assigned roles take effect at once.</summary>
/// <param name="Node">The node.</param>
/// <param name="ExternalId">The external id, 0 to 256 UTF-8 bytes. An empty external id matches no pre-assigned role.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SetExternalId(NodeId Node, string ExternalId) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.SetExternalId;

    internal override MutationSubject Subject => default;

    internal override ShapeFault? CheckShape() => ShapeFault.Node(Node, "node_id") ?? ShapeFault.Text(ExternalId, "external_id");

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(2);
        w.Write(Node);
        w.Write(ExternalId);
    }

    internal static SetExternalId Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(2);
        return new(r.ReadNodeId(), r.ReadText());
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Growth;

    internal override bool AffectsAllNetworks(Draft state) => true;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.Admin(c) is var code and not Code.Ok) return code;
        if (!NameRules.FitsBytes(ExternalId, c.Limits.ExternalIdBytesMax)) return Code.ExternalIdInvalid;
        if (!c.State.TryGetNode(Node, out var node)) return Code.NodeNotFound;

        c.Results = new(Node: Node);
        if (node.ExternalId != ExternalId) Set(c, Node, ExternalId);
        PreAssignedRoles.ApplyTo(c, Node, ExternalId);
        return Code.Ok;
    }

    internal static void Set(MutationContext c, NodeId id, string externalId)
    {
        c.State.ChangeNode(id, c.State.GetNode(id) with { ExternalId = externalId });
        c.Emit(new ExternalIdSet(id, externalId));
    }
}
