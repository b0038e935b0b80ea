using System.ComponentModel;
using System.Text.Unicode;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>set_peer_rules</c>: replaces the pairs of tags that decide which members of a network are peers.</summary>
/// <param name="Network">The network.</param>
/// <param name="Rules">The rules, with up to 256 pairs.</param>
/// <param name="Node">The node id of the sender; null when the request has none. If the actor is a node, the id must be that of the actor.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SetPeerRules(NetworkId Network, PeerRules Rules, NodeId? Node = null) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.SetPeerRules;

    internal override MutationSubject Subject => new(Network);

    internal override ShapeFault? CheckShape() => ShapeFault.Node(Node, "node_id") ?? ShapeFault.Network(Network) ?? CheckPairs();

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(3);
        w.Write(Network);
        PeerRecordFormat.Write(ref w, Rules);
        w.Write(Node);
    }

    internal static SetPeerRules Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(3);
        return new(r.ReadNetworkId(), PeerRecordFormat.ReadRules(ref r), r.ReadOptionalNodeId());
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Reserve;

    internal override Code Apply(MutationContext c)
    {
        if (RoleGate.OwnerOrAdmin(c, Network, Node, out var network) is var gate and not Code.Ok) return gate;
        if (!Rules.HasValidTags(c.Limits)) return Code.TagInvalid;

        if (Rules.Equals(network.PeerRules)) return Code.Ok;
        c.State.ChangeNetwork(network with { PeerRules = Rules });
        c.Emit(new PeerRulesChanged(Network, Rules));
        return Code.Ok;
    }

    private ShapeFault? CheckPairs()
    {
        var isWritable = Rules is { Pairs.Length: <= PeerRules.PairsMax }
            && Rules.Pairs.All(static pair => Utf16.IsValid(pair.First) && Utf16.IsValid(pair.Second));
        return isWritable ? null : new(Code.InvalidArgument, "pairs");
    }
}
