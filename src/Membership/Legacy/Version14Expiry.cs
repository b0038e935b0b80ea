using Membership.State;

namespace Membership.Legacy;

/// <summary>Up to state version 14, an expiry ends a member's tokens only if it is a guest or suspended, or its node has reached its fixed expiry.</summary>
internal static class Version14Expiry
{
    public static bool EndsTokens(in Tables t, NetworkId network, NodeId node)
    {
        if (t.IsSuspended(network, node) || t.Ends.ImposedEndOf(network, node) != ExpiryTables.Never) return true;
        return t.Ends.Nodes.TryGetValue(node, out var end) && end.Fixed <= t.Ends.FixedNow;
    }
}
