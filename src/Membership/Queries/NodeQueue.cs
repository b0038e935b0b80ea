namespace Membership.Queries;

/// <summary>
/// A set of nodes that returns them in a cycle of ascending ids, so that a node that is added again and again starves no other. Not thread-safe.
/// </summary>
internal sealed class NodeQueue
{
    private readonly List<NodeId> _nodes = [];
    private NodeId _last;

    public bool IsEmpty => _nodes.Count == 0;

    public IReadOnlyList<NodeId> Nodes => _nodes;

    public bool Contains(NodeId node) => _nodes.BinarySearch(node) >= 0;

    public void Add(NodeId node)
    {
        if (_nodes.BinarySearch(node) is < 0 and var place) _nodes.Insert(~place, node);
    }

    public void Remove(NodeId node)
    {
        if (_nodes.BinarySearch(node) is >= 0 and var place) _nodes.RemoveAt(place);
        if (IsEmpty) Clear();
    }

    /// <summary>Removes and returns the next node. The queue must not be empty.</summary>
    public NodeId Take()
    {
        var place = _nodes.BinarySearch(_last);
        var node = _last = _nodes[(place < 0 ? ~place : place + 1) % _nodes.Count];
        Remove(node);
        return node;
    }

    /// <summary>Also frees the memory.</summary>
    public void Clear()
    {
        _nodes.Clear();
        (_nodes.Capacity, _last) = (0, default);
    }
}
