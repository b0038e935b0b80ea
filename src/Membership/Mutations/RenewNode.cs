using System.ComponentModel;
using Membership.Legacy;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>renew_node</c>: records that a node was seen, and extends its lease to one lifetime from now. It yields no event.</summary>
/// <param name="Node">The node.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RenewNode(NodeId Node) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.RenewNode;

    internal override MutationSubject Subject => default;

    internal override ShapeFault? CheckShape() => ShapeFault.Node(Node, "node_id");

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(1);
        w.Write(Node);
    }

    internal static RenewNode Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(1);
        return new(r.ReadNodeId());
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Outcome;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.NodeOrAdmin(c, Node) is var actor and not Code.Ok) return actor;
        if (!c.State.IsRegistered(Node)) return Code.NodeNotFound;

        Renew(c, Node, c.State.EndOfNode(Node));
        return Code.Ok;
    }

    /// <summary>Records a renewal, and stores the ends of a node with a lifetime that begins now.</summary>
    internal static void Renew(MutationContext c, NodeId node, StoredNodeExpiry end) =>
        Restart(c, node, end with { RenewedAt = c.StateVersion >= StateVersions.RenewalTimes ? c.Now : 0 });

    /// <summary>Stores the ends of a node with a lifetime that begins now, without recording a renewal.</summary>
    internal static void Restart(MutationContext c, NodeId node, StoredNodeExpiry end)
    {
        if (end is { LifetimeS: 0, RenewedAt: > 0 } && c.StateVersion >= StateVersions.Machines) c.State.PutSeen(node, end.RenewedAt);
        if (end.LifetimeS == 0) end = end with { RenewedAt = 0 };
        end = end with { Renewed = c.State.EndIn(end.LifetimeS * 1000L) };
        c.Results = new() { Node = node, ExpiresAt = c.State.DateOf(end.Earlier) };
        if (end.LifetimeS > 0 && c.State.Header.RenewalWait > 0)
        {
            if (c.StateVersion <= 8) Version8Clock.EndGrace(c.State);
            else end = Leases.RenewInGrace(c.State, end);
        }

        c.State.PutNodeEnd(node, end);
    }
}
