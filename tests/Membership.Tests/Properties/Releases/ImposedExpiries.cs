using Membership.State;

namespace Membership.Tests.Properties.Releases;

/// <summary>The expiries that other callers have set for a member, in Unix ms. No query shows who has set an expiry, so they come from the tables.</summary>
internal sealed record ImposedExpiries(long OfMembership, long OfNode, long OfLease)
{
    public long Fixed => Math.Min(OfMembership, OfNode);

    public long Earliest => Math.Min(Fixed, OfLease);

    public bool Exist => Earliest != EndTables.Never;

    public static ImposedExpiries Of(MembershipState state, NetworkId network, NodeId node)
    {
        var ofNode = OfNodeIn(state, node);
        return new(state.Tables.Ends.ImposedEndOf(network, node), ofNode.Fixed, ofNode.LifetimeMaxS == 0 ? EndTables.Never : ofNode.Renewed);
    }

    public static NodeEnd OfNodeIn(MembershipState state, NodeId node) => state.Tables.Ends.Nodes.TryGetValue(node, out var end) ? end : NodeEnd.None;
}
