using System.ComponentModel;
using Membership.Legacy;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>join_with_key</c>: adds a node to the network of a join key, with the tags and the lifetime of the key.</summary>
/// <param name="Node">The node.</param>
/// <param name="Network">The network that the key names.</param>
/// <param name="KeyId">The id of the key.</param>
/// <param name="Proof">The keyed hash of the secret in the request.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record JoinWithKey(NodeId Node, NetworkId Network, uint KeyId, TokenMac Proof) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.JoinWithKey;

    internal override MutationSubject Subject => new(Network, Node);

    internal override ShapeFault? CheckShape() =>
        Proof.Bytes.IsEmpty ? new(Code.InvalidArgument, "key") : ShapeFault.Node(Node, "node_id") ?? ShapeFault.Network(Network);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(4);
        w.Write(Node);
        w.Write(Network);
        w.Write(KeyId);
        w.Write(Proof);
    }

    internal static JoinWithKey Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(4);
        return new(r.ReadNodeId(), r.ReadNetworkId(), r.ReadUInt32(), r.ReadTokenMac());
    }

    internal override CapacityNeed NeedIn(Draft state) => state.IsMember(Network, Node) ? CapacityNeed.Outcome : CapacityNeed.Growth;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.NodeOrAdmin(c, Node) is var actor and not Code.Ok) return actor;
        if (!c.State.TryGetNode(Node, out var node)) return Code.NodeNotFound;
        if (c.StateVersion <= 11) return Version11JoinKeys.Join(c, this, node);

        // A member that repeats its used key learns that it has joined. The answer is the same for every key, so it reveals nothing about the key.
        if (c.State.TryGetNetwork(Network, out var network) && c.State.IsMember(Network, Node)) return Code.AlreadyMember;
        var name = new JoinKeyName(Network, KeyId);
        if (JoinKeyUse.FindAdmitting(c, name, Proof, node.PublicKey) is not { } key) return Code.JoinTokenInvalid;

        // The network of a key exists (I15).
        if (Admission.CheckRoom(c, network, Node) is var room and not Code.Ok) return room;

        var (expiresAt, _) = JoinKeyUse.Admit(c, name, key, Node);
        c.Results = c.Results with { ExpiresAt = expiresAt };
        return Code.Ok;
    }
}
