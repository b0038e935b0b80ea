using System.ComponentModel;
using Membership.Events;
using Membership.Legacy;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>delete_network</c>: deletes a network with its members, tags, invites and pre-assigned roles.</summary>
/// <param name="Network">The network.</param>
/// <param name="Node">The node id of the sender; null when the request has none. If the actor is a node, the id must be that of the actor.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DeleteNetwork(NetworkId Network, NodeId? Node = null) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.DeleteNetwork;

    internal override MutationSubject Subject => new(Network);

    internal override ShapeFault? CheckShape() => ShapeFault.Node(Node, "node_id") ?? ShapeFault.Network(Network);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(2);
        w.Write(Network);
        w.Write(Node);
    }

    internal static DeleteNetwork Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(2);
        return new(r.ReadNetworkId(), r.ReadOptionalNodeId());
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Removal;

    internal override Code Apply(MutationContext c)
    {
        if (RoleGate.Owner(c, Network, Node, out var network) is var code and not Code.Ok) return code;

        var (members, count) = (c.State.MembersOf(Network), c.State.CountMembers(Network));
        c.Emit(new NetworkDeleted(Network, network.Name, count, network.Enterprise) { Audience = Audience.Of(network, members) });
        InviteRemoval.InNetwork(c, Network, InviteRevokeCause.NetworkDeleted);
        JoinRequestRemoval.InNetwork(c, Network, JoinRequestCause.NetworkDeleted);
        JoinKeyRemoval.InNetwork(c, Network);
        Removals.RemoveAll(c.State, Network);
        KeptExpiries.RemoveAll(c.State, Network);
        c.State.RemovePreAssignments(Network);
        c.State.PutExprPolicy(Network, default);
        c.State.RemoveNetwork(network);
        c.State.AddFreedId(c.Revision, Network);
        c.State.RemoveMembersLater(Network);
        if (c.StateVersion <= 2) Version2Deletion.RemoveMembersNow(c.State, Network);
        return Code.Ok;
    }
}
