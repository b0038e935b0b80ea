using Membership.Collections;
using Membership.Legacy;

namespace Membership.State;

/// <summary>Finds the member that takes over a network without an owner.</summary>
/// <remarks>Source: reference/admission.md, succession.</remarks>
internal static class Succession
{
    /// <summary>Returns node 0 when no admin qualifies. The registry then owns the network.</summary>
    public static NodeId Find(in Tables t, NetworkId network)
    {
        if (t.Ends.StateVersion < StateVersions.RegistryOwner) return Version13Succession.Find(t, network);
        return FindNonGuest(t, network, t.AdminsByJoin) ?? default;
    }

    /// <summary>Returns true when a network has a member that expires neither itself nor with its node.</summary>
    public static bool HasLasting(in Tables t, NetworkId network)
    {
        var (from, to) = Ranges.ByJoin(network);
        return t.Ends.CountExpiring(network) < t.MembersByJoin.CountBetween(from, to);
    }

    /// <summary>Returns the first candidate that never expires, or else the first one that is not a guest. Suspended members don't count.</summary>
    public static NodeId? FindNonGuest(in Tables t, NetworkId network, in OrderedMap<JoinOrderKey, NodeId> candidates)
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
