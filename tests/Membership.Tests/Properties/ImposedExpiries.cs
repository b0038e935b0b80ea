using Membership.State;

namespace Membership.Tests.Properties;

/// <summary>The expiries that other callers have set for a member, in Unix ms. They come from the tables, because old records show no setters.</summary>
internal sealed record ImposedExpiries(long OfMembership, long OfNode, long OfLease)
{
    public bool IsGuest => OfMembership != ExpiryTables.Never;

    public long Fixed => Math.Min(OfMembership, OfNode);

    public long OfMachine => Math.Min(OfNode, OfLease);

    public long Earliest => Math.Min(Fixed, OfLease);

    public static ImposedExpiries Of(MembershipState state, NetworkId network, NodeId node)
    {
        var ofNode = OfNodeIn(state, node);
        return new(state.Tables.Ends.ImposedEndOf(network, node), ofNode.Fixed, ofNode.LifetimeMaxS == 0 ? ExpiryTables.Never : ofNode.Renewed);
    }

    public static StoredNodeExpiry OfNodeIn(MembershipState state, NodeId node) =>
        state.Tables.Ends.Nodes.TryGetValue(node, out var end) ? end : StoredNodeExpiry.None;
}
