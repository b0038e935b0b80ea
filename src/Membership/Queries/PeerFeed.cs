using Membership.State;

namespace Membership.Queries;

/// <summary>Makes the pages of one stream on a host's route, for a machine whose link may be slower than its network changes.</summary>
/// <remarks>
/// Every loss of a peer is in the next page. Other changes wait for room: first the rest of a list, then missing peers, then changed ones. While any wait, the
/// consumer's cursor stays where none did, so another replica finds them again. Source: the Registry's DESIGN.md. Not thread-safe.
/// </remarks>
/// <param name="sample">Detects a resumed list that was rendered differently; null to trust every cursor.</param>
/// <param name="pageBytes">The size at which a page ends, unless it has more losses.</param>
/// <param name="lossBytes">The size up to which a page has the peers that have lost something. Further ones are removed until their turn comes.</param>
internal sealed class PeerFeed(PeerSample? sample, int pageBytes, int lossBytes = PeerView.PageBytes)
{
    /// <summary>The largest number of ids in a field of a page.</summary>
    public const int IdsMax = 50_000;

    private readonly NodeQueue _missing = new();
    private readonly NodeQueue _changed = new();
    private SentSight? _sent;
    private PeerCursor? _settled;
    private bool _needsList;

    /// <summary>True when the next page has content without any further change.</summary>
    public bool HasBacklog => !_missing.IsEmpty || !_changed.IsEmpty;

    /// <summary>Returns the next page.</summary>
    /// <param name="view">The present peers.</param>
    /// <param name="cursor">The <see cref="PeerPage.Cursor"/> of the last page. At first, the consumer's cursor; null without one.</param>
    /// <param name="readEvents">Reads the events.</param>
    /// <param name="shared">The work of the streams with the same <see cref="PeerSight"/>.</param>
    public PeerPage Continue(PeerView view, PeerCursor? cursor, PeerEvents readEvents, SharedPeers shared)
    {
        var (last, next) = (cursor ?? default, PeerStream.PositionOf(view, self: null, isRendered: true));
        var named = cursor is null ? null : shared.FindChanged(view, last, readEvents);
        var isSameSight = _sent is not null && last.Basis == next.Basis;
        if (isSameSight && named is [] && last.ListedUntil.IsNobody && !HasBacklog) return PeerPage.Idle(next);

        shared.MoveTo(view, next with { Basis = PeerStream.SharedBasisOf(view) }, readEvents);
        var nodes = shared.CopyMembers(view);
        var sight = isSameSight ? _sent! with { Nodes = nodes } : SentSight.Of(view, nodes);
        var suspects = Sample(view, shared, last, FindSuspects(view, last, next, named, sight));
        var page = suspects is null
            ? BeginList(view, shared, next, cursor is null ? null : named ?? FindRotated(view, last, nodes))
            : Update(view, shared, last, next, suspects);

        (_sent, _needsList) = (sight, false);
        _settled = HasBacklog ? _settled ?? last : null;

        // No event names the peers that another sight has changed. And only a list keeps its progress, if streams keep breaking before they have caught up.
        var isCatchingUp = !page.IsPartial && !_missing.IsEmpty;
        if (last.Basis != next.Basis || isCatchingUp) _settled = _settled?.ForNewList();
        return page with { Seen = PeerStream.FindSeen(view, shared), Settled = _settled, IsCatchingUp = isCatchingUp };
    }

    /// <summary>
    /// Finishes a page. Returns null if the consumer's list was rendered differently, and the caller must then ask again with the same cursor.
    /// </summary>
    /// <remarks>It runs the host's code, so call it outside the read of the state.</remarks>
    public PeerPage? Confirm(PeerPage page, PeerCursor? cursor)
    {
        if (sample is null) return page;
        if (sample.AgreesWith(cursor)) return page with { Cursor = page.Cursor with { Sample = sample.Hashes } };
        (_sent, _needsList) = (null, true);
        return null;
    }

    // Without the events, any later change of a node that has ever replaced its key may have been another replacement.
    private static Suspect[] FindRotated(PeerView view, PeerCursor last, SeenNode[] nodes) =>
    [
        .. from seen in nodes
           where view.State.Tables.TryGetNode(seen.Node, out var node) && node.KeyVersion > 1 && node.ChangedAt >= last.NextRevision
           select new Suspect(seen.Node, IsOfNetwork: true, IsLoss: true),
    ];

    // Returns null when the consumer needs a new list.
    private Suspect[]? FindSuspects(PeerView view, PeerCursor last, PeerCursor next, Suspect[]? named, SentSight sight)
    {
        if (named is null || _needsList) return null;
        if (_sent is null) return PeerStream.CanResume(view, last, next) ? named : null;
        return last.Basis == next.Basis ? named : PeerSuspects.Merge([.. named, .. _sent.Compare(sight, view)]);
    }

    // In a busy network, no part of the sample may be comparable. A list that began again for that reason might never complete.
    private Suspect[]? Sample(PeerView view, SharedPeers shared, PeerCursor last, Suspect[]? suspects)
    {
        if (sample is null) return suspects;
        var checkedSuspects = sample.Follow(view, shared, suspects);
        if (checkedSuspects is not null || suspects is null || last.ListedUntil.IsNobody) return checkedSuspects;
        var all = shared.CopyMembers(view).Select(static one => new Suspect(one.Node, IsOfNetwork: true) { IsKnown = true });
        return PeerSuspects.Merge([.. suspects, .. all]);
    }

    // Nobody knows which peers the consumer has, so the page names those that it may keep. Null stands for a consumer without a list.
    private PeerPage BeginList(PeerView view, SharedPeers shared, PeerCursor next, Suspect[]? named)
    {
        _missing.Clear();
        _changed.Clear();
        List<SharedPeer> peers = [];
        next = next with { ListedUntil = PeerStream.List(view, shared, peers, after: default, pageBytes) };
        var page = new PeerPage(peers, [], next) { IsReset = true };
        if (named is null || !page.IsPartial || shared.CopyMembers(view) is not { Length: <= IdsMax } nodes) return page;

        var lost = named.Where(static suspect => suspect.IsLoss).Select(static suspect => suspect.Node).Append(view.Selection.Node);
        return page with { Kept = [.. nodes.Select(static one => one.Node).Except(lost)] };
    }

    private PeerPage Update(PeerView view, SharedPeers shared, PeerCursor last, PeerCursor next, Suspect[] suspects)
    {
        var wasIdle = last.ListedUntil.IsNobody && !HasBacklog;
        var (removed, reduced) = Sort(view, shared, last.ListedUntil, suspects);
        if (removed.Count + reduced.Count > IdsMax) return BeginList(view, shared, next, suspects);

        List<SharedPeer> peers = [];
        if (!last.ListedUntil.IsNobody)
        {
            // A small backlog goes along with a list, so that the cursor keeps up in a quiet network.
            if (Fits(view, shared, pageBytes / 2)) AddBacklog(view, shared, peers, pageBytes);
            next = next with { ListedUntil = PeerStream.List(view, shared, peers, last.ListedUntil, pageBytes - peers.Sum(static peer => peer.Bytes)) };
            peers.RemoveAll(peer => reduced.BinarySearch(peer.Peer.Node) >= 0);
        }

        var (isPartial, bytes) = (!next.ListedUntil.IsNobody, peers.Sum(static peer => peer.Bytes));

        // During a list, the consumer uses its old one, from which a page can only remove.
        foreach (var node in reduced)
        {
            var peer = shared.Find(view, node)!;
            var fits = !isPartial && (bytes += peer.Bytes) <= lossBytes;
            if (fits) peers.Add(peer);
            else removed.Add(node);
            if (!fits && (!isPartial || node <= next.ListedUntil)) _missing.Add(node);
        }

        // A node that this page has removed for lack of room must not be in it too.
        if (!isPartial) AddBacklog(view, shared, peers, Math.Min(pageBytes, lossBytes) - bytes);
        peers.Sort(static (one, other) => one.Peer.Node.CompareTo(other.Peer.Node));
        return new(peers, [.. removed.Order()], next) { IsEmpty = wasIdle && peers is [] && removed is [] };
    }

    private bool Fits(PeerView view, SharedPeers shared, int room) =>
        _missing.Nodes.Concat(_changed.Nodes).All(node => (room -= shared.Find(view, node)!.Bytes) >= 0);

    private void AddBacklog(PeerView view, SharedPeers shared, List<SharedPeer> peers, int room)
    {
        for (; room > 0 && HasBacklog; room -= peers[^1].Bytes) peers.Add(shared.Find(view, (_missing.IsEmpty ? _changed : _missing).Take())!);
    }

    // Queues the changes that can wait. Returns the nodes that are no longer peers, and the peers that have lost something, both in ascending order.
    private (List<NodeId> Removed, List<NodeId> Reduced) Sort(PeerView view, SharedPeers shared, NodeId listedUntil, Suspect[] suspects)
    {
        List<NodeId> removed = [], reduced = [];
        var present = shared.CopyMembers(view);
        foreach (var suspect in suspects.Where(suspect => suspect.Node != view.Selection.Node))
        {
            var node = suspect.Node;
            var mayHave = _sent?.Includes(node) ?? PeerStream.MayName(view, suspect);
            var isPeer = Array.BinarySearch(present, new(node)) >= 0;
            if (!isPeer || (mayHave && suspect.IsLoss))
            {
                _missing.Remove(node);
                _changed.Remove(node);
                if (mayHave) (isPeer ? reduced : removed).Add(node);
            }
            else if ((listedUntil.IsNobody || node <= listedUntil) && !_missing.Contains(node))
            {
                // A machine that resumes a whole list is not current before it has all the changes of its absence.
                var hasPeer = _sent is null ? suspect.IsKnown && !listedUntil.IsNobody : mayHave;
                (hasPeer ? _changed : _missing).Add(node);
            }
        }

        return (removed, reduced);
    }
}
