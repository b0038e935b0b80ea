using Membership.Collections;
using Membership.State;

namespace Membership.Former;

/// <summary>Finds the successor of an owner before state version 12. Since version 9, members that never expire come before all others.</summary>
internal static class FormerSuccession
{
    public static NodeId Find(in Tables t, NetworkId network) => t.Ends.AreDates && Succession.HasLasting(t, network)
        ? FindLasting(t, network, t.AdminsByJoin) ?? FindLasting(t, network, t.MembersByJoin) ?? default
        : Succession.FindLive(t, network, t.AdminsByJoin) ?? Succession.FindLive(t, network, t.MembersByJoin) ?? default;

    private static NodeId? FindLasting(in Tables t, NetworkId network, in OrderedMap<JoinKey, NodeId> candidates)
    {
        var (from, to) = Ranges.ByJoin(network);
        foreach (var (_, node) in candidates.Between(from, to))
        {
            if (t.Ends.EndOf(network, node) == EndTables.Never) return node;
        }

        return null;
    }
}
