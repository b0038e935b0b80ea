namespace Membership.State;

internal sealed partial class Draft
{
    // Moving the index entries of a typical node takes about as long as building them anew for this number of memberships.
    private const int MembershipsIndexedForOneNode = 100;

    // The sweep orders the memberships of one millisecond by network, so it must index all leases of that millisecond in one entry.
    private long DeferredPerMsMax => 2L * _limits.ExpiredMax;

    /// <summary>Returns the expiry that is this number of ms ahead; <see cref="ExpiryTables.Never"/> for 0.</summary>
    public long EndIn(long ms) => ms == 0 ? ExpiryTables.Never : ExpiryTables.Move(ClusterClock.NowOfEnds(Header), ms);

    /// <summary>Returns an end in Unix seconds of cluster time; 0 for no end.</summary>
    public uint DateOf(long end) => (uint)Math.Min((ClusterClock.DateOf(Header, end) ?? 0) / 1000, uint.MaxValue);

    public StoredNodeExpiry EndOfNode(NodeId node) => Tables.Ends.Nodes.TryGetValue(node, out var end) ? end : StoredNodeExpiry.None;

    /// <summary>Sets the expiries of a node. Unless only a deferred lease moves, this takes a step for each of its memberships.</summary>
    public void PutNodeEnd(NodeId node, StoredNodeExpiry end)
    {
        var (from, to) = ExchangeEnd(node, end);
        MoveEnds(node, from, to);
    }

    /// <summary>Indexes the memberships of the earliest deferred leases in a period, until about <paramref name="max"/> memberships are done.</summary>
    /// <returns>False when the period has no deferred lease.</returns>
    public bool IndexLeases(long after, long until, long max)
    {
        var done = 0;
        while (done < max && Tables.Ends.Deferred.Between(TimeKey.After(after), TimeKey.After(until)).GetEnumerator() is var leases && leases.MoveNext())
            done += 1 + SetDeferred(new(leases.Current.Key.Id), isDeferred: false);
        return done > 0;
    }

    /// <summary>Defers the lease of a node, or indexes its memberships by it. Returns the number of memberships that have moved.</summary>
    public int SetDeferred(NodeId node, bool isDeferred)
    {
        var end = EndOfNode(node);
        var from = UnindexNode(node, end);
        return MoveEnds(node, from, IndexNode(node, end, isDeferred));
    }

    /// <summary>Sets the expiries of many nodes. If that would move many memberships, their indexes are rebuilt instead.</summary>
    public void PutNodeEnds(List<KeyValuePair<NodeId, StoredNodeExpiry>> ends)
    {
        var indexed = ends.Count(one => !Tables.Ends.IsDeferred(one.Key, EndOfNode(one.Key)));
        if (indexed <= Tables.Ends.ExpiringMembers / MembershipsIndexedForOneNode)
        {
            foreach (var (node, end) in ends) PutNodeEnd(node, end);
            return;
        }

        foreach (var (node, end) in ends) ExchangeEnd(node, end);
        Tables.Ends.IndexMembers(Tables.Members, _mark);
    }

    /// <summary>Sets the end that a membership has of its own.</summary>
    public void PutMemberEnd(NetworkId network, NodeId node, StoredMemberExpiry end)
    {
        ref var ends = ref Tables.Ends;
        var key = new NodeNetworkKey(node, network);
        if (ends.Members.TryGetValue(key, out var old)) Subtract(_hasher.Hash(key, old));
        else if (end.Time == ExpiryTables.Never) return;
        else old = new(ExpiryTables.Never);

        if (end.Time != ExpiryTables.Never) Add(_hasher.Hash(key, end));
        ends.Members = end.Time == ExpiryTables.Never ? ends.Members.Remove(key, _mark) : ends.Members.Set(key, end, _mark);
        var ofNode = ends.IndexedEndOf(node);
        MoveEnd(network, node, Math.Min(old.Time, ofNode), Math.Min(end.Time, ofNode));
    }

    // Returns the old and the new indexed expiry. The caller updates the indexes of the node's memberships.
    private (long From, long To) ExchangeEnd(NodeId node, StoredNodeExpiry end)
    {
        ref var ends = ref Tables.Ends;
        var old = EndOfNode(node);
        if (old == end) return default;
        var (from, to, wasDeferred) = (ExpiryTables.Never, ExpiryTables.Never, ends.IsDeferred(node, old));
        if (old != StoredNodeExpiry.None)
        {
            Subtract(_hasher.Hash(node, old));
            from = UnindexNode(node, old);
        }

        if (end != StoredNodeExpiry.None)
        {
            Add(_hasher.Hash(node, end));
            ends.NoneBefore = Math.Min(ends.NoneBefore, end.Earlier);
            to = IndexNode(node, end, CanDefer(end) && (wasDeferred || Tables.Members.HasAtLeast(node, 1)));
        }

        ends.Nodes = end == StoredNodeExpiry.None ? ends.Nodes.Remove(node, _mark) : ends.Nodes.Set(node, end, _mark);
        return (from, to);
    }

    private bool CanDefer(in StoredNodeExpiry end) =>
        end.Renewed < end.Fixed && Tables.Ends.Deferred.CountBetween(TimeKey.After(end.Renewed - 1), TimeKey.After(end.Renewed)) < DeferredPerMsMax;

    private long IndexNode(NodeId node, in StoredNodeExpiry end, bool isDeferred)
    {
        ref var index = ref isDeferred ? ref Tables.Ends.Deferred : ref Tables.Ends.NodesByEnd;
        index = index.Set(end.KeyOf(node), default, _mark);
        return end.IndexedAs(isDeferred);
    }

    private long UnindexNode(NodeId node, in StoredNodeExpiry end)
    {
        var isDeferred = Tables.Ends.IsDeferred(node, end);
        ref var index = ref isDeferred ? ref Tables.Ends.Deferred : ref Tables.Ends.NodesByEnd;
        index = index.Remove(end.KeyOf(node), _mark);
        return end.IndexedAs(isDeferred);
    }

    // Call this before the member is stored.
    private void AddEndOf(NetworkId network, NodeId node)
    {
        var end = EndOfNode(node);
        if (!Tables.Ends.IsDeferred(node, end) && CanDefer(end)) SetDeferred(node, isDeferred: true);
        MoveEnd(network, node, ExpiryTables.Never, Tables.Ends.IndexedEndOf(node, end));
    }

    // Call this after the member is removed.
    private void RemoveEndOf(NetworkId network, NodeId node)
    {
        if (Tables.Ends.ExpiringMembers == 0) return;
        PutMemberEnd(network, node, new(ExpiryTables.Never));
        var end = EndOfNode(node);
        MoveEnd(network, node, Tables.Ends.IndexedEndOf(node, end), ExpiryTables.Never);

        // Otherwise the sweep could pass any number of deferred leases in its search for the next expired membership.
        if (Tables.Ends.IsDeferred(node, end) && !Tables.Members.HasAtLeast(node, 1)) SetDeferred(node, isDeferred: false);
    }

    private int MoveEnds(NodeId node, long from, long to)
    {
        if (from == to) return 0;
        var count = 0;
        foreach (var network in Tables.Members.NetworksOf(node))
        {
            var own = Tables.Ends.OwnEndOf(network, node);
            MoveEnd(network, node, Math.Min(own, from), Math.Min(own, to));
            count++;
        }

        return count;
    }

    private void MoveEnd(NetworkId network, NodeId node, long from, long to)
    {
        if (from == to) return;
        ref var ends = ref Tables.Ends;
        if (from == ExpiryTables.WithLease) ends.CountLeased(network, -1, _mark);
        if (to == ExpiryTables.WithLease) ends.CountLeased(network, 1, _mark);
        if (from < ExpiryTables.WithLease)
        {
            ends.MembersByEnd = ends.MembersByEnd.Remove(new(from, network, node.Number), _mark);
            ends.MembersByNetwork = ends.MembersByNetwork.Remove(new(network, from, node), _mark);
        }

        if (to >= ExpiryTables.WithLease) return;
        ends.NoneBefore = Math.Min(ends.NoneBefore, to);
        ends.MembersByEnd = ends.MembersByEnd.Set(new(to, network, node.Number), default, _mark);
        ends.MembersByNetwork = ends.MembersByNetwork.Set(new(network, to, node), default, _mark);
    }
}
