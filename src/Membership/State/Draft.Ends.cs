namespace Membership.State;

internal sealed partial class Draft
{
    // Moving the index entries of a typical node takes about as long as building them anew for this number of memberships.
    private const int MembershipsIndexedForOneNode = 100;

    /// <summary>Returns the expiry that is this number of ms ahead; <see cref="EndTables.Never"/> for 0.</summary>
    public long EndIn(long ms) => ms == 0 ? EndTables.Never : EndTables.Move(ClusterClock.NowOfEnds(Header), ms);

    /// <summary>Returns an end in Unix seconds of cluster time; 0 for no end.</summary>
    public uint DateOf(long end) => (uint)Math.Min((ClusterClock.DateOf(Header, end) ?? 0) / 1000, uint.MaxValue);

    public NodeEnd EndOfNode(NodeId node) => Tables.Ends.Nodes.TryGetValue(node, out var end) ? end : NodeEnd.None;

    /// <summary>Sets the ends of a node. This takes a step for each of its memberships.</summary>
    public void PutNodeEnd(NodeId node, NodeEnd end)
    {
        var old = ExchangeEnd(node, end);
        if (old == end) return;
        foreach (var network in Tables.Members.NetworksOf(node))
        {
            var own = Tables.Ends.OwnEndOf(network, node);
            MoveEnd(network, node, Math.Min(own, old.Earlier), Math.Min(own, end.Earlier));
        }
    }

    /// <summary>Sets the ends of many nodes. Unless they are few among all that expire, the indexes of the memberships are built anew.</summary>
    public void PutNodeEnds(List<KeyValuePair<NodeId, NodeEnd>> ends)
    {
        if (ends.Count <= Tables.Ends.MembersByEnd.Count / MembershipsIndexedForOneNode)
        {
            foreach (var (node, end) in ends) PutNodeEnd(node, end);
            return;
        }

        foreach (var (node, end) in ends) ExchangeEnd(node, end);
        Tables.Ends.IndexMembers(Tables.Members, _mark);
    }

    /// <summary>Sets the end that a membership has of its own.</summary>
    public void PutMemberEnd(NetworkId network, NodeId node, MemberEnd end)
    {
        ref var ends = ref Tables.Ends;
        var (key, ofNode) = (new NodeNetworkKey(node, network), ends.EndOf(node));
        if (ends.Members.TryGetValue(key, out var old)) Subtract(_hasher.Hash(key, old));
        else if (end.Time == EndTables.Never) return;
        else old = new(EndTables.Never);

        if (end.Time != EndTables.Never) Add(_hasher.Hash(key, end));
        ends.Members = end.Time == EndTables.Never ? ends.Members.Remove(key, _mark) : ends.Members.Set(key, end, _mark);
        MoveEnd(network, node, Math.Min(old.Time, ofNode), Math.Min(end.Time, ofNode));
    }

    // Returns the former ends. The caller updates the indexes of the node's memberships.
    private NodeEnd ExchangeEnd(NodeId node, NodeEnd end)
    {
        ref var ends = ref Tables.Ends;
        var old = EndOfNode(node);
        if (old == end) return old;
        if (old != NodeEnd.None)
        {
            Subtract(_hasher.Hash(node, old));
            ends.NodesByEnd = ends.NodesByEnd.Remove(new(old.Earlier, default, node.Value), _mark);
        }

        if (end != NodeEnd.None)
        {
            Add(_hasher.Hash(node, end));
            ends.NoneBefore = Math.Min(ends.NoneBefore, end.Earlier);
            ends.NodesByEnd = ends.NodesByEnd.Set(new(end.Earlier, default, node.Value), default, _mark);
        }

        ends.Nodes = end == NodeEnd.None ? ends.Nodes.Remove(node, _mark) : ends.Nodes.Set(node, end, _mark);
        return old;
    }

    private void RemoveEndOf(NetworkId network, NodeId node)
    {
        if (Tables.Ends.MembersByEnd.IsEmpty) return;
        PutMemberEnd(network, node, new(EndTables.Never));
        MoveEnd(network, node, Tables.Ends.EndOf(node), EndTables.Never);
    }

    private void MoveEnd(NetworkId network, NodeId node, long from, long to)
    {
        if (from == to) return;
        ref var ends = ref Tables.Ends;
        if (from != EndTables.Never)
        {
            ends.MembersByEnd = ends.MembersByEnd.Remove(new(from, network, node.Value), _mark);
            ends.MembersByNetwork = ends.MembersByNetwork.Remove(new(network, from, node), _mark);
        }

        if (to == EndTables.Never) return;
        ends.NoneBefore = Math.Min(ends.NoneBefore, to);
        ends.MembersByEnd = ends.MembersByEnd.Set(new(to, network, node.Value), default, _mark);
        ends.MembersByNetwork = ends.MembersByNetwork.Set(new(network, to, node), default, _mark);
    }
}
