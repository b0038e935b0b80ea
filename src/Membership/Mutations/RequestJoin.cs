using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>request_join</c>: asks to join a network with the join rule <c>approval</c>.</summary>
/// <param name="Node">The node.</param>
/// <param name="Network">The network.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RequestJoin(NodeId Node, NetworkId Network) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.RequestJoin;

    internal override MutationSubject Subject => new(Network, Node);

    internal override ShapeFault? CheckShape() => ShapeFault.Node(Node, "node_id") ?? ShapeFault.Network(Network);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(2);
        w.Write(Node);
        w.Write(Network);
    }

    internal static RequestJoin Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(2);
        return new(r.ReadNodeId(), r.ReadNetworkId());
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Growth;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.NodeOrAdmin(c, Node) is var actor and not Code.Ok) return actor;
        if (!c.State.IsRegistered(Node)) return Code.NodeNotFound;
        if (!c.State.TryGetNetwork(Network, out var network)) return Code.NetworkNotFound;
        if (network.JoinRule != JoinRule.Approval) return Code.NotApprovalNetwork;
        if (c.State.IsMember(Network, Node)) return Code.AlreadyMember;
        c.Results = new() { Existed = c.State.HasLiveJoinRequest(Network, Node) };
        if (c.Results.Existed) return Code.Ok;
        if (IsNodeAtLimit(c) || IsNetworkAtLimit(c)) return Code.TooManyJoinRequests;

        JoinRequestRemoval.Remove(c, Network, Node, JoinRequestCause.Expired);
        c.State.AddJoinRequest(Network, Node, c.Now);
        c.Emit(new JoinRequestCreated(Network, Node));
        return Code.Ok;
    }

    private bool IsNodeAtLimit(MutationContext c)
    {
        var ((from, to), live) = (Ranges.OfNode(Node), 0);
        foreach (var (_, createdAt) in c.State.Tables.Joins.Requests.Between(from, to))
        {
            if (createdAt >= c.State.LiveSince) live++;
        }

        return live >= c.Limits.NodeJoinRequestsMax;
    }

    private bool IsNetworkAtLimit(MutationContext c)
    {
        var ((from, to), live) = (Ranges.Members(Network), 0);
        if (c.State.Tables.Joins.RequestsByNetwork.CountBetween(from, to) < c.Limits.NetworkJoinRequestsMax) return false;
        foreach (var (key, createdAt) in c.State.Tables.Joins.RequestsByNetwork.Between(from, to))
        {
            if (createdAt >= c.State.LiveSince && !c.State.Tables.Ends.IsExpired(key.Node)) live++;
        }

        return live >= c.Limits.NetworkJoinRequestsMax;
    }
}
