using Membership.Queries;
using Membership.State;

namespace Membership.Web.Dashboard;

/// <summary>Reads removals by network, newest first, or by machine.</summary>
internal static class RemovalTable
{
    public static int Count(MembershipState state, NetworkId network) => Scan(state, network).Count();

    public static TablePage<RemovalView> Read(MembershipState state, Viewer viewer, NetworkId network, TableSearch search, int? offset)
    {
        var rows = Scan(state, network).Where(row => search.IsEmpty || Matches(state, row, search));
        return SortedPage.Select(rows, NewestFirst, offset, row => Describe(state, viewer, network, row.Key));
    }

    public static IEnumerable<RemovalView> OfMachine(MembershipState state, Viewer viewer, PublicKey key)
    {
        foreach (var (network, _) in state.Tables.Networks)
        {
            if (!state.Tables.Joins.Removals.TryGetValue(new(network, key), out var removal)) continue;
            if (removal.CauseAt(state.ClusterTime) != RemovalCause.None) yield return Describe(state, viewer, network, key);
        }
    }

    private static IEnumerable<Row> Scan(MembershipState state, NetworkId network)
    {
        var (from, to) = RemovalKey.RangeOf(network);
        foreach (var (key, removal) in state.Tables.Joins.Removals.Between(from, to))
        {
            if (removal.CauseAt(state.ClusterTime) != RemovalCause.None) yield return new(key.Pair, removal);
        }
    }

    private static bool Matches(MembershipState state, Row row, TableSearch search)
    {
        if (search.Key == row.Key || search.Matches(row.Removal.Node) || search.Matches(row.Removal.CauseAt(state.ClusterTime).ToText())) return true;
        return state.Tables.TryGetNode(row.Removal.Node, out var node) && search.Matches(node.ExternalId);
    }

    private static int NewestFirst(Row one, Row other) => (other.Removal.Revision, other.Key).CompareTo((one.Removal.Revision, one.Key));

    private static RemovalView Describe(MembershipState state, Viewer viewer, NetworkId network, PublicKey key) =>
        RemovalView.Of(network, viewer.ListRemovals(network, key).Answer!.Items[0], new(viewer), state);

    private readonly record struct Row(PublicKey Key, Removal Removal);
}
