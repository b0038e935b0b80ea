using System.ComponentModel;
using Membership.Events;
using Membership.Legacy;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>set_node_ephemeral</c>: gives a node a lease, so that it expires unless it renews the lease. The lease begins anew.</summary>
/// <remarks>A node cannot exceed or remove a lifetime that an admin has set.</remarks>
/// <param name="Node">The node.</param>
/// <param name="LifetimeS">The TTL of the lease in seconds: 30 s to ten years, or 0 for a permanent node.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SetNodeEphemeral(NodeId Node, uint LifetimeS) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.SetNodeEphemeral;

    internal override MutationSubject Subject => default;

    internal override ShapeFault? CheckShape() => ShapeFault.Node(Node, "node_id");

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(2);
        w.Write(Node);
        w.Write(LifetimeS);
    }

    internal static SetNodeEphemeral Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(2);
        return new(r.ReadNodeId(), r.ReadUInt32());
    }

    internal static bool IsLifetime(uint seconds, Limits limits) => seconds == 0 || (seconds >= limits.EphemeralLifetimeMinS && seconds <= limits.LifetimeMaxS);

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Reserve;

    internal override bool AffectsAllNetworks(Draft state) => state.StateVersion >= StateVersions.Dates;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.NodeOrAdmin(c, Node) is var actor and not Code.Ok) return actor;
        if (!IsLifetime(LifetimeS, c.Limits)) return Code.ExpiryInvalid;
        if (!c.State.TryGetNode(Node, out var node)) return Code.NodeNotFound;
        var old = c.State.EndOfNode(Node);
        if (!c.Actor.IsAdmin && old.LifetimeMaxS > 0 && (LifetimeS == 0 || LifetimeS > old.LifetimeMaxS)) return Code.NotAuthorized;
        if (LifetimeS > 0 && Admission.HasMemberships(c, Node, c.Limits.EphemeralMembershipsMax + 1)) return Code.TooManyMemberships;

        var maxS = c.Actor.IsAdmin && c.State.Tables.Ends.AreDates ? LifetimeS : old.LifetimeMaxS;

        // A node that repeats its present lifetime decides nothing.
        var isDecision = c.Actor.IsAdmin || LifetimeS != old.LifetimeS;
        Set(c, Node, LifetimeS, maxS, isDecision ? c.ActorAsSetter : node.LifetimeSetter);
        return Code.Ok;
    }

    /// <summary>Gives a node a lifetime and the longest one that it may choose, and restarts its lease. Only the node's own request is a renewal.</summary>
    internal static void Set(MutationContext c, NodeId id, uint lifetimeS, uint maxS, Setter setter)
    {
        var old = c.State.EndOfNode(id);
        var end = old with { LifetimeS = lifetimeS, LifetimeMaxS = maxS };
        if (c.Actor.Is(id)) RenewNode.Renew(c, id, end);
        else RenewNode.Restart(c, id, end);
        var node = c.State.GetNode(id);
        if (lifetimeS != old.LifetimeS)
        {
            c.State.ChangeNode(id, node with { LifetimeSetter = setter });
            c.Emit(new NodeEphemeralSet(id, lifetimeS));
        }
        else if (node.LifetimeSetter != setter)
        {
            c.State.PutNode(id, node with { LifetimeSetter = setter });
        }

        if (c.StateVersion == 11 && maxS != old.LifetimeMaxS) Version11Expiry.RevokeTokens(c, id);
    }
}
