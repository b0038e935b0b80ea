using Membership.Collections;
using Membership.State;

namespace Membership.Legacy;

/// <summary>In state versions 9 to 11, members that never expire succeed an owner before all others, even before admins.</summary>
internal static class Version11Succession
{
    public static NodeId Find(in Tables t, NetworkId network) => Succession.HasLasting(t, network)
        ? FindLasting(t, network, t.AdminsByJoin) ?? FindLasting(t, network, t.MembersByJoin) ?? default
        : Version8Succession.Find(t, network);

    private static NodeId? FindLasting(in Tables t, NetworkId network, in OrderedMap<JoinOrderKey, NodeId> candidates)
    {
        var (from, to) = Ranges.ByJoin(network);
        foreach (var (_, node) in candidates.Between(from, to))
        {
            if (t.Ends.EndOf(network, node) == ExpiryTables.Never) return node;
        }

        return null;
    }
}
