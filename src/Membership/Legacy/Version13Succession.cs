using Membership.Collections;
using Membership.State;

namespace Membership.Legacy;

/// <summary>Up to state version 13, a network with members always has a member as its owner, so any member can succeed.</summary>
internal static class Version13Succession
{
    /// <summary>Returns node 0 for a network without members.</summary>
    public static NodeId Find(in Tables t, NetworkId network)
    {
        if (FindUnexpired(t, network).IsNobody) return default;
        if (t.Ends.StateVersion <= 8) return Version8Succession.Find(t, network);
        if (t.Ends.StateVersion <= 11) return Version11Succession.Find(t, network);

        // If all members are suspended, the first one gets the role, and stays without rights.
        return Succession.FindNonGuest(t, network, t.AdminsByJoin)
            ?? Succession.FindNonGuest(t, network, t.MembersByJoin)
            ?? FindLive(t, network, t.AdminsByJoin)
            ?? FindLive(t, network, t.MembersByJoin)
            ?? FindUnexpired(t, network);
    }

    /// <summary>Returns the first candidate that is neither expired nor suspended.</summary>
    public static NodeId? FindLive(in Tables t, NetworkId network, in OrderedMap<JoinOrderKey, NodeId> candidates)
    {
        var (from, to) = Ranges.ByJoin(network);
        foreach (var (_, node) in candidates.Between(from, to))
        {
            if (!t.Ends.IsExpired(network, node) && !t.IsSuspended(network, node)) return node;
        }

        return null;
    }

    // Queries call this for each member, so it avoids the exact count, which may scan the whole network.
    private static NodeId FindUnexpired(in Tables t, NetworkId network)
    {
        var (from, to) = Ranges.ByJoin(network);
        if (t.MembersByJoin.CountBetween(from, to) == t.Ends.CountIndexedExpired(network)) return default;
        foreach (var (_, node) in t.MembersByJoin.Between(from, to))
        {
            if (!t.Ends.IsExpired(network, node)) return node;
        }

        return default;
    }
}
