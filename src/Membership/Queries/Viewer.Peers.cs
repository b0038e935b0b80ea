using Membership.State;

namespace Membership.Queries;

public sealed partial class Viewer
{
    /// <summary><c>list_peers</c>: returns the peers of a node, ordered by id. Requires this node or an admin.</summary>
    /// <param name="selection">The node, and the values to include.</param>
    /// <param name="limit">The maximum number of items; null for all. With a limit, a page can be shorter although more pages follow.</param>
    /// <param name="after">The last peer on the previous page.</param>
    public QueryResult<Page<Peer, NodeId>> ListPeers(PeerSelection selection, int? limit = null, NodeId? after = null)
    {
        ArgumentNullException.ThrowIfNull(selection);
        var (code, view) = ViewPeers(selection);
        return new(code, limit is null ? view?.ListAll(after ?? default) : view?.List(after ?? default, limit));
    }

    /// <summary><c>are_peers</c>: finds out whether two different nodes are peers in some network. Requires one of them or an admin.</summary>
    public QueryResult<PeersAnswer> ArePeers(NodeId node, NodeId other) => IsAdmin || Is(node) || Is(other)
        ? QueryResult<PeersAnswer>.Ok(new(node, other, node != other && Peering.ArePeers(_state.Tables, node, other)))
        : QueryResult<PeersAnswer>.Rejected(Code.NotAuthorized);

    internal QueryResult<PeerView> ViewPeers(PeerSelection selection)
    {
        if (!IsAdmin && !Is(selection.Node)) return QueryResult<PeerView>.Rejected(Code.NotAuthorized);
        if (!_state.Tables.HasNode(selection.Node)) return QueryResult<PeerView>.Rejected(Code.NodeNotFound);
        var view = new PeerView(_state, selection);
        return selection.Network is not null && view.Networks.IsEmpty ? QueryResult<PeerView>.Rejected(Code.NotAMember) : QueryResult<PeerView>.Ok(view);
    }
}

/// <summary>The relation of two nodes.</summary>
/// <param name="Node">One node.</param>
/// <param name="Other">The other node.</param>
/// <param name="ArePeers">True when they share a network whose peer rules connect them, and neither is suspended there.</param>
public sealed record PeersAnswer(NodeId Node, NodeId Other, bool ArePeers);
