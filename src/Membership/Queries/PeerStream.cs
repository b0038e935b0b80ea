using System.Buffers.Binary;
using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text;
using Membership.Events;
using Membership.State;

namespace Membership.Queries;

/// <summary>Makes the pages of <c>watch_peers</c>.</summary>
/// <remarks>
/// Events and passed expiries only name the peers that may have changed. Their content comes from the present state, so changes merge, and a page shows
/// nothing that a query would not show. In every case of doubt, the list begins again.
/// </remarks>
internal static class PeerStream
{
    /// <summary>Returns true for the kinds of events that can change a list of peers.</summary>
    public static bool Follows(Event e) => e is NetworkJoined or NetworkLeft or MemberKicked or MemberTagsChanged or MemberPromoted or MemberDemoted
        or OwnerChanged or OwnershipTransferred or MemberExpirySet or NetworkCreated or NetworkDeleted or InviteResponded { Accepted: true }
        or NodeKeyRotated or NodeDeregistered or NodeExpirySet or NodeEphemeralSet or ValueEvent { Scope.Node: not null } or ValueDeclared or ClusterTimeCorrected;

    /// <summary>Returns false when an event with these subjects cannot change a peer.</summary>
    public static bool MayConcern(this PeerView view, in EventSubjects subjects) =>
        subjects.Network is { } network ? view.Networks.BinarySearch(network) >= 0 : subjects.Node.IsNobody || view.NetworksWith(subjects.Node).Any();

    /// <summary>Returns true when a selected value changes without events, so that a stream would miss its changes.</summary>
    public static bool SelectsQuietValue(this PeerView view) => view.Selection.Values.Any(name => view.State.Tables.Values.DeclarationOf(name) is { Quiet: true });

    /// <summary>Returns the page that brings a consumer to the state of the view.</summary>
    /// <param name="view">The present peers.</param>
    /// <param name="cursor">The cursor of the last page; null for a consumer without a list.</param>
    /// <param name="readEvents">Returns the events from a revision on, or null when some are gone. It may omit those that cannot concern the view.</param>
    /// <param name="bytes">The size at which a page ends.</param>
    public static PeerPage Continue(this PeerView view, PeerCursor? cursor, Func<ulong, IEnumerable<AppliedEvent>?> readEvents, int bytes = PeerView.PageBytes)
    {
        var (state, left) = (view.State, bytes);
        var next = new PeerCursor(state.Revision + 1, BasisOf(view), state.Tables.Ends.Now, state.Tables.Ends.FixedNow, ListedUntil: default);
        if (cursor is not { } last || last.Basis != next.Basis || FindChanged(view, last, readEvents) is not { } changed) return Restart();

        var (peers, removed) = (ImmutableArray.CreateBuilder<Peer>(changed.Count), ImmutableArray.CreateBuilder<NodeId>(0));
        foreach (var id in changed)
        {
            if (!last.ListedUntil.IsNobody && id > last.ListedUntil) break;
            var peer = view.Find(id);
            if ((left -= PeerView.BytesOf(peer)) < 0) return Restart();
            if (peer is null) removed.Add(id);
            else peers.Add(peer);
        }

        if (last.ListedUntil.IsNobody) return new(peers.DrainToImmutable(), removed.DrainToImmutable(), next) { IsEmpty = changed.Count == 0 };
        var rest = view.List(last.ListedUntil, limit: null, left);
        return new([.. peers, .. rest.Items], removed.DrainToImmutable(), next with { ListedUntil = rest.Next ?? default });

        PeerPage Restart()
        {
            var first = view.List(after: default, limit: null, bytes);
            return new(first.Items, [], next with { ListedUntil = first.Next ?? default }) { IsReset = true };
        }
    }

    /// <summary>Returns the first expiry in the node's networks after a time, in Unix ms; null when the clock alone changes nothing.</summary>
    public static long? NextExpiry(this PeerView view, long after)
    {
        var (ends, next) = (view.State.Tables.Ends, EndTables.Never);
        foreach (var network in ends.AreDates ? view.Networks : [])
        {
            foreach (var (key, _) in ends.MembersByNetwork.Between(new(network, after + 1, default), new(network, next, default)))
            {
                next = key.Time;
                break;
            }
        }

        return next == EndTables.Never ? null : next;
    }

    // Returns null when the consumer needs a new list.
    private static SortedSet<NodeId>? FindChanged(PeerView view, PeerCursor last, Func<ulong, IEnumerable<AppliedEvent>?> readEvents)
    {
        // A caller can make up a cursor. It must not learn who left before it joined.
        if (last.NextRevision > view.State.Revision + 1 || view.Networks.Any(network => OwnMember(view, network).JoinRevision >= last.NextRevision)) return null;
        if (readEvents(last.NextRevision) is not { } events) return null;

        var changed = new SortedSet<NodeId>();
        foreach (var (revision, _, _, _, _, happened) in events)
        {
            var subjects = happened.Subjects;
            if (revision > view.State.Revision || !Follows(happened) || !view.MayConcern(subjects)) continue;
            if (happened is ClusterTimeCorrected || (happened is ValueDeclared declared && view.Selection.Values.Contains(declared.Declaration.Name))) return null;
            if (happened is ValueEvent value && !view.Shows(value.Scope, value.Name)) continue;
            if (subjects.Network is null && view.NetworksWith(subjects.Node).All(network => IsStranger(view, network, subjects.Node))) continue;
            changed.UnionWith([subjects.Node, subjects.Named, subjects.AlsoNamed]);
        }

        // An expiry hides a member before an event reports its removal. The clock of the last replica may have been ahead of this one.
        var now = view.State.Tables.Ends;
        var then = now with { Now = last.Now, FixedNow = last.FixedNow };
        foreach (var network in view.Networks)
        {
            foreach (var ((_, _, id), _) in now.MembersByNetwork.Between(new(network, 0, default), new(network, Math.Max(now.FixedNow, last.FixedNow) + 1, default)))
            {
                if (then.IsExpired(network, id) != now.IsExpired(network, id) && !IsStranger(view, network, id)) changed.Add(id);
            }
        }

        changed.ExceptWith([NodeId.Nobody, view.Selection.Node]);
        return changed;
    }

    // A member that expired before the node joined has never been its peer, although it may still wait for its removal.
    private static bool IsStranger(PeerView view, NetworkId network, NodeId id) => view.State.Tables.Ends.IsExpired(network, id)
        && ClusterClock.DateOf(view.State.Header, view.State.Tables.Ends.EndOf(network, id)) <= OwnMember(view, network).JoinedAt;

    private static Member OwnMember(PeerView view, NetworkId network) => view.State.Tables.TryGetMember(network, view.Selection.Node, out var member) ? member : default;

    // The hash covers the facts that change many peers, or that change without an event. With the strangers in it, no page reports their removal.
    private static ulong BasisOf(PeerView view)
    {
        var (state, selection) = (view.State, view.Selection);
        var basis = XxHash64.HashToUInt64(Encoding.UTF8.GetBytes(string.Join(' ', [state.ClusterId, .. selection.Values])));
        Add(state.FoundingId);
        Add(selection.Node.Value);
        foreach (var network in view.Networks)
        {
            var own = OwnMember(view, network);
            Add(network.Value);
            Add(own.JoinRevision);
            Add(own.Role >= Role.Admin && !selection.Values.IsEmpty ? 1UL : 0);
            Add(state.Tables.HeirOf(network).Value);
            foreach (var ((_, _, id), _) in state.Tables.Ends.MembersByNetwork.Between(new(network, 0, default), new(network, state.Tables.Ends.FixedNow + 1, default)))
            {
                if (IsStranger(view, network, id)) Add(id.Value);
            }
        }

        return basis;

        void Add(ulong number)
        {
            Span<byte> bytes = stackalloc byte[sizeof(ulong)];
            BinaryPrimitives.WriteUInt64BigEndian(bytes, number);
            basis = XxHash64.HashToUInt64(bytes, (long)basis);
        }
    }
}

/// <summary>A page of a stream of peers.</summary>
/// <param name="Peers">The peers to add or to replace.</param>
/// <param name="Removed">The nodes that are no longer peers.</param>
/// <param name="Cursor">The position after this page.</param>
internal sealed record PeerPage(ImmutableArray<Peer> Peers, ImmutableArray<NodeId> Removed, PeerCursor Cursor)
{
    /// <summary>True when the page begins a new list.</summary>
    public bool IsReset { get; init; }

    /// <summary>True when the consumer's list stays as it is.</summary>
    public bool IsEmpty { get; init; }

    /// <summary>True when the list continues on the next page.</summary>
    public bool IsPartial => !Cursor.ListedUntil.IsNobody;
}
