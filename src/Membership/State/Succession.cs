using Membership.Collections;
using Membership.Legacy;

namespace Membership.State;

/// <summary>Finds the member that takes over a network without an owner.</summary>
/// <remarks>Source: reference/admission.md, succession.</remarks>
internal static class Succession
{
    /// <summary>Returns node 0 for a network without members.</summary>
    public static NodeId Find(in Tables t, NetworkId network)
    {
        if (FindUnexpired(t, network).IsNobody) return default;
        if (t.Ends.StateVersion <= 8) return Version8Succession.Find(t, network);
        if (t.Ends.StateVersion <= 11) return Version11Succession.Find(t, network);

        // A network with members needs an owner (I1). If all of them are suspended, the first one gets the role, and stays without rights.
        return FindNonGuest(t, network, t.AdminsByJoin)
            ?? FindNonGuest(t, network, t.MembersByJoin)
            ?? FindLive(t, network, t.AdminsByJoin)
            ?? FindLive(t, network, t.MembersByJoin)
            ?? FindUnexpired(t, network);
    }

    /// <summary>Returns true when a network has a member that expires neither itself nor with its node.</summary>
    public static bool HasLasting(in Tables t, NetworkId network)
    {
        var (from, to) = Ranges.ByJoin(network);
        return t.Ends.CountExpiring(network) < t.MembersByJoin.CountBetween(from, to);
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

    // Returns the first candidate that never expires, or else the first one that is not a guest.
    private static NodeId? FindNonGuest(in Tables t, NetworkId network, in OrderedMap<JoinOrderKey, NodeId> candidates)
    {
        var (from, to) = Ranges.ByJoin(network);
        var hasLasting = HasLasting(t, network);
        NodeId? first = null;
        foreach (var (_, node) in candidates.Between(from, to))
        {
            if (t.Ends.IsExpired(network, node) || t.Ends.ImposedEndOf(network, node) != ExpiryTables.Never) continue;
            if (t.IsSuspended(network, node)) continue;
            if (!hasLasting || t.Ends.EndOf(network, node) == ExpiryTables.Never) return node;
            first ??= node;
        }

        return first;
    }
}
