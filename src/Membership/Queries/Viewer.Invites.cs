using Membership.State;

namespace Membership.Queries;

/// <summary>
/// A position in an inbox, directly after one invite. The position names either the network of this invite or the revision that created it. Pages return
/// positions that name the revision.
/// </summary>
/// <param name="Network">
/// The network of the last invite on the previous page. If it is the backbone, <paramref name="Arrival"/> determines the position.
/// </param>
/// <param name="Arrival">The revision that created the last invite on the previous page. It stays valid when that invite is removed.</param>
public readonly record struct InboxCursor(NetworkId Network, ulong Arrival = 0);

public sealed partial class Viewer
{
    private long LiveSince => _state.ClusterTime - _state.Limits.InviteTtlMs;

    /// <summary><c>poll_invites</c>: returns the live invites of an inbox in the order of arrival. Reading does not remove them.</summary>
    /// <param name="node">The owner of the inbox. Only this node and admins can read the inbox.</param>
    /// <param name="limit">The maximum number of items; null for all.</param>
    /// <param name="after">
    /// The position at the end of the previous page. When it names a network whose invite was removed, the list starts from the beginning, so that no invite is
    /// missed.
    /// </param>
    public QueryResult<Page<InboxAnswer, InboxCursor>> PollInvites(NodeId node, int? limit = null, InboxCursor? after = null)
    {
        if (!IsAdmin && !Is(node)) return QueryResult<Page<InboxAnswer, InboxCursor>>.Rejected(Code.NotAuthorized);
        if (!_state.Tables.HasNode(node)) return QueryResult<Page<InboxAnswer, InboxCursor>>.Rejected(Code.NodeNotFound);
        var seen = ArrivalOf(node, after);
        var page = new PageBuilder<InboxAnswer, InboxCursor>(limit);
        var (from, to) = Ranges.Inbox(node, LiveSince);
        var rest = new List<(ulong Arrival, NetworkId Network)>();
        foreach (var (key, network) in _state.Tables.Inbox.Between(from, to))
        {
            if (key.Arrival > seen) rest.Add((key.Arrival, network));
        }

        // The index is ordered by creation time. The order of arrival is the same, unless cluster time went back. Sorting is cheap, because an inbox is
        // short.
        rest.Sort(static (a, b) => a.Arrival.CompareTo(b.Arrival));
        foreach (var (arrival, network) in rest)
        {
            var invite = _state.Tables.Invites.Get(new(node, network));
            if (_state.Tables.Ends.IsExpired(network, invite.Inviter) || _state.Tables.IsSuspended(network, invite.Inviter)) continue;
            if (!page.TryAdd(new(network, invite.Inviter, invite.CreatedAt), new(NetworkId.Backbone, arrival))) break;
        }

        return QueryResult<Page<InboxAnswer, InboxCursor>>.Ok(page.Build());
    }

    private ulong ArrivalOf(NodeId node, InboxCursor? after)
    {
        if (after is not { Network.IsBackbone: false } cursor) return after?.Arrival ?? 0;
        var last = _state.Tables.Invites.GetValueOrDefault(new(node, cursor.Network));
        return last.Arrival;
    }

    /// <summary>
    /// <c>list_invites</c>: returns the live invites of a network, ordered by target. Requires the owner or an admin of the network.
    /// </summary>
    /// <param name="network">The network.</param>
    /// <param name="limit">The maximum number of items; null for all.</param>
    /// <param name="after">The last target on the previous page.</param>
    public QueryResult<Page<InviteAnswer, NodeId>> ListInvites(NetworkId network, int? limit = null, NodeId? after = null)
    {
        if (FindManaged(network) is var code and not Code.Ok) return QueryResult<Page<InviteAnswer, NodeId>>.Rejected(code);
        var page = new PageBuilder<InviteAnswer, NodeId>(limit);
        var (_, to) = Ranges.Members(network);
        foreach (var (key, _) in _state.Tables.InvitesByNetwork.Between(new(network, FirstAfter(after)), to))
        {
            var invite = _state.Tables.Invites.Get(new(key.Node, network));
            if (invite.CreatedAt < LiveSince || _state.Tables.Ends.IsExpired(key.Node) || _state.Tables.Ends.IsExpired(network, invite.Inviter)) continue;
            if (!page.TryAdd(new(key.Node, invite.Inviter, invite.CreatedAt), key.Node)) break;
        }

        return QueryResult<Page<InviteAnswer, NodeId>>.Ok(page.Build());
    }
}
