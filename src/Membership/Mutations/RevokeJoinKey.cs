using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>revoke_join_key</c>: removes a join key. The members that it has admitted stay.</summary>
/// <param name="Network">The network.</param>
/// <param name="KeyId">The id of the key.</param>
/// <param name="Node">The node id of the sender; null when the request has none. If the actor is a node, the id must be that of the actor.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RevokeJoinKey(NetworkId Network, uint KeyId, NodeId? Node = null) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.RevokeJoinKey;

    internal override MutationSubject Subject => new(Network);

    internal override ShapeFault? CheckShape() => ShapeFault.Node(Node, "node_id") ?? ShapeFault.Network(Network);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(3);
        w.Write(Network);
        w.Write(KeyId);
        w.Write(Node);
    }

    internal static RevokeJoinKey Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(3);
        return new(r.ReadNetworkId(), r.ReadUInt32(), r.ReadOptionalNodeId());
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Removal;

    internal override Code Apply(MutationContext c)
    {
        if (RoleGate.OwnerOrAdmin(c, Network, Node, out _) is var gate and not Code.Ok) return gate;
        if (!c.State.TryGetJoinKey(new(Network, KeyId), out var key) || !c.State.Tables.IsLive(Network, key, c.Now)) return Code.JoinKeyNotFound;

        JoinKeyRemoval.Remove(c, new(Network, KeyId), key, JoinKeyCause.Revoked);
        return Code.Ok;
    }
}
