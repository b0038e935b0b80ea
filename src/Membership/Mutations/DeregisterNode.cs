using System.ComponentModel;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>deregister_node</c>: removes a node from all networks and removes all invites from and to it.</summary>
/// <param name="Node">The node.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DeregisterNode(NodeId Node) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.DeregisterNode;

    /// <summary>
    /// True for a cleanup: the node ends as if its lease had lapsed, so its join keys admit the machine again. Otherwise an admin's request makes a removal.
    /// </summary>
    public bool AllowReturn { get; init; }

    internal override uint FieldsSinceVersion => AllowReturn ? StateVersions.Guests : 0;

    internal override MutationSubject Subject => default;

    internal override ShapeFault? CheckShape() => ShapeFault.Node(Node, "node_id");

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(AllowReturn ? 2 : 1);
        w.Write(Node);
        if (AllowReturn) w.Write(true);
    }

    internal static DeregisterNode Read(ref FieldReader r)
    {
        var hasFlag = r.ReadArrayHeaderOfOneMore(1, since: StateVersions.Guests);
        return new(r.ReadNodeId()) { AllowReturn = hasFlag && r.ReadBoolean() };
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Removal;

    internal override bool AffectsAllNetworks(Draft state) => true;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.NodeOrAdmin(c, Node) is var code and not Code.Ok) return code;
        c.Results = new() { Node = Node, Existed = c.State.IsRegistered(Node) };
        if (c.Results.Existed) Departure.Deregister(c, Node, cause: null, AllowReturn ? Ending.Cleanup : Ending.Node);
        return Code.Ok;
    }
}
