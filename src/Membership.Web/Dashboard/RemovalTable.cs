using Membership.Queries;
using Membership.State;

namespace Membership.Web.Dashboard;

/// <summary>Reads removals by network, newest first, or by machine.</summary>
internal static class RemovalTable
{
    public static int Count(MembershipState state, NetworkId network) => Scan(state, network).Count();

    public static IEnumerable<NodeId> NodesOf(MembershipState state, NetworkId network) => Scan(state, network).Select(static row => row.Removal.Node);

    /// <summary>A departure frees a machine's name, so the rows have the last name in the audit trail.</summary>
    public static TablePage<RemovalView> Read(MembershipState state, Viewer viewer, NetworkId network, NodeSearch search, int? offset)
    {
        var removed = NodesOf(state, network).ToHashSet();
        var names = new NodeHistory(state).NamesIn(network).Where(given => removed.Contains(given.Node))
            .DistinctBy(static given => given.Node).Take(removed.Count).ToDictionary(static given => given.Node, static given => given.Name);
        HashSet<NodeId> found = search.IsExact ? [.. search.LookUp(viewer, NetworkId.Backbone)] : [];
        return SortedPage.Select(Scan(state, network).Where(Matches), NewestFirst, offset, DescribeWithName);

        bool Matches(Row row)
        {
            if (search.IsExact) return search.Key == row.Key || found.Contains(row.Removal.Node);
            if (search.IsPartOf(row.Removal.CauseAt(state.ClusterTime).ToText()) || search.IsPartOf(names.GetValueOrDefault(row.Removal.Node))) return true;
            return state.Tables.TryGetNode(row.Removal.Node, out var node) && search.MatchesExternalId(node.ExternalId);
        }

        RemovalView DescribeWithName(Row row)
        {
            var view = Describe(state, viewer, network, row.Key);
            return view.Node is { } node ? view with { Node = node with { Name = names.GetValueOrDefault(row.Removal.Node) } } : view;
        }
    }

    /// <summary>The state no longer has the keys of a deregistered node, so this reads all removals.</summary>
    public static IEnumerable<RemovalView> OfDeregistered(MembershipState state, Viewer viewer, NodeId node)
    {
        foreach (var (key, removal) in state.Tables.Joins.Removals.From(default))
        {
            if (removal.Node == node && removal.CauseAt(state.ClusterTime) != RemovalCause.None) yield return Describe(state, viewer, key.Network, key.Pair);
        }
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

    private static int NewestFirst(Row one, Row other) => (other.Removal.Revision, other.Key).CompareTo((one.Removal.Revision, one.Key));

    private static RemovalView Describe(MembershipState state, Viewer viewer, NetworkId network, PublicKey key) =>
        RemovalView.Of(network, viewer.ListRemovals(network, key).Answer!.Items[0], state);

    private readonly record struct Row(PublicKey Key, Removal Removal);
}
