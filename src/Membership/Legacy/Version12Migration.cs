using Membership.State;

namespace Membership.Legacy;

/// <summary>Turns the memory of join keys into removals, when the state rises to version 12.</summary>
internal static class Version12Migration
{
    public static void Run(Draft state)
    {
        List<(NodeId Id, Node Node, NetworkId Network)> departed = [];
        List<(NodeId Id, Node Node)> showing = [];
        foreach (var (id, node) in state.Tables.Nodes)
        {
            if (node.UsedJoinKeys.Any(used => WasOnlyShown(state, used))) showing.Add((id, node));
            foreach (var network in UsedKeys.NetworksOf(node))
            {
                if (!state.IsMember(network, id)) departed.Add((id, node, network));
            }
        }

        foreach (var (id, node) in showing) state.PutNode(id, WithShownKeysUnapplied(state, node));
        foreach (var (id, node, network) in departed) MigrateNode(state, id, node, network);
        while (state.Tables.Joins.RemovedPairs.TryGetFirst(out var first))
        {
            state.RemoveRemovedPair(first.Key);
            MigratePair(state, first.Key, first.Value);
        }
    }

    // In state version 10, a node also remembered a key that had no effect on it.
    private static bool WasOnlyShown(Draft state, UsedJoinKey used) => state.TryGetJoinKey(used.Name, out var key) && key.HasAdmittedNobody;

    private static Node WithShownKeysUnapplied(Draft state, Node node) =>
        node with { UsedJoinKeys = [.. node.UsedJoinKeys.Select(used => WasOnlyShown(state, used) ? used with { IsApplied = false } : used)] };

    // A node that is still registered has the time from which each key refuses it.
    private static void MigrateNode(Draft state, NodeId id, Node node, NetworkId network)
    {
        var existing = node.UsedJoinKeys.Where(used => used.Name.Network == network && state.TryGetJoinKey(used.Name, out _)).ToList();
        existing.RemoveAll(used => WasOnlyShown(state, used));
        if (existing.Count == 0) return;

        var keys = UsedKeys.In(node, network).RemoveAll(used => WasOnlyShown(state, used));
        var removal = WithEnd(new(RemovalCause.None, id, At: 0, state.Header.Revision, keys), existing.Min(static used => used.End));
        if (removal.End > state.Now && existing.Exists(static used => used.Enrols)) removal = removal with { Cause = RemovalCause.Left };
        if (removal.Cause != RemovalCause.None) state.StoreRemoval(new(network, node.PublicKey), removal);
    }

    // The pair of a removed node can belong to a new node, which may have replaced it since.
    private static void MigratePair(Draft state, KeyAndPair old, RemovedPair removed)
    {
        var key = state.GetJoinKey(old.Key);
        var used = new UsedJoinKey(old.Key, key.Enrols, ExpiryTables.Never);
        var node = state.TryGetKeyHolder(old.Pair, out var holder) ? state.GetNode(holder.Node) : null;
        if (node is not null && state.IsMember(old.Key.Network, holder.Node))
        {
            if (!node.UsedJoinKeys.Any(held => held.Name == old.Key)) state.PutNode(holder.Node, WithEarlierKey(node, used));
            return;
        }

        // A key that has admitted the new node follows that node's memory.
        if (node?.UsedJoinKeys.Any(held => held.Name == old.Key) is true) return;
        var place = new RemovalKey(old.Key.Network, node?.PublicKey ?? old.Pair);
        var removal = state.FindRemoval(place) ?? new(RemovalCause.None, holder.Node, At: 0, removed.Revision, []);
        if (!removal.Keys.Contains(used)) removal = removal with { Keys = removal.Keys.Add(used) };
        state.StoreRemoval(place, removed.End < removal.End ? WithEnd(removal, removed.End) : removal);
    }

    private static Node WithEarlierKey(Node node, UsedJoinKey used) =>
        node with { UsedJoinKeys = node.UsedJoinKeys.Insert(0, used with { IsApplied = false }) };

    private static Removal WithEnd(Removal removal, long end) => end switch
    {
        RemovedPair.AtOnce => removal with { Cause = RemovalCause.Removed, MemberEnd = ExpiryTables.Never },
        ExpiryTables.Never => removal,
        _ => removal with { Cause = RemovalCause.Expired, MemberEnd = end },
    };
}
