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
/// nothing that a query would not show. In every case of doubt, the list begins again. A host's route uses <see cref="PeerFeed"/> instead.
/// </remarks>
internal static class PeerStream
{
    /// <summary>Returns true for the kinds of events that can change a list of peers.</summary>
    public static bool Follows(Event e) => e.PeerEffect is not (PeerEffect.None or PeerEffect.OwnRecord);

    /// <summary>Returns true for an event that changes or removes a node that a stream does not show. Such an event need not wake the stream.</summary>
    /// <param name="e">The event.</param>
    /// <param name="self">The node of the stream.</param>
    /// <param name="seen">The <see cref="PeerPage.Seen"/> of the stream's list.</param>
    public static bool IsOutOfSight(Event e, NodeId self, SeenNode[]? seen)
    {
        if (seen is null || e.PeerEffect != PeerEffect.ListedPeer) return false;
        var node = e.Subjects.Node;
        return node != self && Array.BinarySearch(seen, new(node)) < 0;
    }

    /// <summary>Returns true when a selected value changes without events, so that a stream would miss its changes.</summary>
    public static bool SelectsQuietValue(this PeerView view) =>
        view.Selection.Names.Any(name => view.State.Tables.Values.DeclarationOf(name) is { Quiet: true });

    /// <summary>Returns the page that brings a consumer to the state of the view.</summary>
    /// <param name="view">The present peers.</param>
    /// <param name="cursor">The cursor of the last page; null for a consumer without a list.</param>
    /// <param name="readEvents">Reads the events.</param>
    /// <param name="bytes">The size at which a page ends.</param>
    /// <param name="shared">The work of the streams with the same <see cref="PeerSight"/>; null to share none.</param>
    /// <param name="listBytes">A smaller size for the part of a page that continues a list.</param>
    public static PeerPage Continue(
        this PeerView view, PeerCursor? cursor, PeerEvents readEvents, int bytes = PeerView.PageBytes, SharedPeers? shared = null,
        int listBytes = PeerView.PageBytes)
    {
        var self = view.Selection.IncludeSelf ? view.FindSelf() : null;
        var (last, next, left) = (cursor ?? default, PositionOf(view, self, isRendered: false), bytes);
        shared ??= new();
        var changed = cursor is not null && CanResume(view, last, next) ? shared.FindChanged(view, last, readEvents) : null;
        if (changed is [] && last.ListedUntil.IsNobody) return PeerPage.Idle(next);

        shared.MoveTo(view, next with { Basis = SharedBasisOf(view) }, readEvents);
        var (peers, removed) = (new List<SharedPeer>(changed?.Length ?? 0), ImmutableArray.CreateBuilder<NodeId>(0));
        foreach (var suspect in changed ?? [])
        {
            if (!last.ListedUntil.IsNobody && suspect.Node > last.ListedUntil) break;
            var peer = shared.Find(view, suspect.Node);
            if (peer is null && !MayName(view, suspect)) continue;
            if ((left -= peer?.Bytes ?? PeerView.BytesOf(peer: null)) < 0) break;
            if (peer is null) removed.Add(suspect.Node);
            else peers.Add(peer);
        }

        var seen = FindSeen(view, shared);
        if (changed is null || left < 0)
        {
            peers.Clear();
            next = next with { ListedUntil = List(view, shared, peers, after: default, Math.Min(bytes, listBytes)) };
            return new(peers, [], next) { IsReset = true, Self = self is null ? null : new(self), Seen = seen };
        }

        if (!last.ListedUntil.IsNobody) next = next with { ListedUntil = List(view, shared, peers, last.ListedUntil, Math.Min(left, listBytes)) };
        return new(peers, removed.DrainToImmutable(), next) { IsEmpty = last.ListedUntil.IsNobody && left == bytes, Seen = seen };
    }

    /// <summary>Returns the cursor of a consumer that has the whole list of the view.</summary>
    public static PeerCursor PositionOf(PeerView view, Peer? self, bool isRendered) =>
        new(view.State.Revision + 1, BasisOf(view, self, isRendered), view.State.Tables.Ends.Now, view.State.Tables.Ends.FixedNow, ListedUntil: default)
        {
            Origin = PeerCursor.OriginOf(view.State),
        };

    /// <summary>
    /// Returns true when the events since a consumer's cursor tell all changes. A made-up cursor must not reveal who left before the node joined.
    /// </summary>
    public static bool CanResume(PeerView view, PeerCursor last, PeerCursor next) => last.Basis == next.Basis && last.NextRevision <= next.NextRevision
        && view.Networks.All(network => view.OwnMember(network).JoinRevision < last.NextRevision);

    /// <summary>Returns false for a node that the consumer can never have had as a peer.</summary>
    public static bool MayName(PeerView view, Suspect suspect) => suspect.Node != view.Selection.Node
        && (suspect.IsOfNetwork || !view.NetworksWith(suspect.Node).All(network => view.IsStranger(network, suspect.Node)));

    /// <summary>Adds the next peers of a list, and at least one if there is one. Returns the last one when more follow.</summary>
    public static NodeId List(PeerView view, SharedPeers shared, List<SharedPeer> peers, NodeId after, int room)
    {
        var first = peers.Count;
        foreach (var (id, _, _) in shared.MembersAfter(view, after))
        {
            if (id == view.Selection.Node) continue;
            if (peers.Count - first == PeerView.PageItemsMax || (room <= 0 && peers.Count > first)) return peers[^1].Peer.Node;
            peers.Add(shared.Find(view, id)!);
            room -= peers[^1].Bytes;
        }

        return default;
    }

    /// <summary>
    /// Returns a page's <see cref="PeerPage.Seen"/>. A new address for a colliding peer must wake the stream, although that peer is not listed.
    /// </summary>
    public static SeenNode[]? FindSeen(PeerView view, SharedPeers shared) =>
        !view.Sights.IsEmpty && !view.Sights.Any(static sight => sight.IsAll) && view.Colliding.IsEmpty ? shared.CopyMembers(view) : null;

    /// <summary>
    /// Returns a hash of the facts that change peers without an event. The successor of an expired owner shows its role before one reports it.
    /// </summary>
    public static ulong SharedBasisOf(PeerView view) =>
        view.Networks.Aggregate(AddSteps(0, view.State), (basis, network) => Add(basis, view.State.Tables.HeirOf(network).Number));

    /// <summary>Returns the first expiry in the node's networks after a time, in Unix ms; null when the clock alone changes nothing.</summary>
    /// <remarks>It may omit leases. Only a log entry expires a lease, and that entry wakes the stream.</remarks>
    public static long? NextExpiry(this PeerView view, long after)
    {
        var (ends, next) = (view.State.Tables.Ends, ExpiryTables.Never);
        foreach (var network in ends.AreDates ? view.Networks : [])
        {
            foreach (var (key, _) in ends.MembersByNetwork.Between(new(network, after + 1, default), new(network, next, default)))
            {
                next = key.Time;
                break;
            }
        }

        return next == ExpiryTables.Never ? null : next;
    }

    // The hash covers the facts that change many peers, or that change without an event. With the strangers in it, no page reports their removal.
    private static uint BasisOf(PeerView view, Peer? self, bool isRendered)
    {
        var (state, selection) = (view.State, view.Selection);
        var basis = XxHash64.HashToUInt64(Encoding.UTF8.GetBytes(string.Join(' ', [state.ClusterId, .. selection.Names])));
        basis = Add(Add(basis, state.FoundingId), selection.Node.Number);
        basis = Add(basis, isRendered ? 1UL : 0);
        if (self is not null) basis = AddSelf(basis, self);
        foreach (var network in view.Networks)
        {
            var own = view.OwnMember(network);
            basis = Add(Add(basis, network.Value), own.JoinRevision);
            if (view.SightIn(network) is { IsAll: false } sight) basis = Add(basis, sight.Tags);
            basis = Add(Add(basis, own.Role >= Role.Admin && !selection.Names.IsEmpty ? 1UL : 0), state.Tables.HeirOf(network).Number);
            basis = AddStrangers(basis, view, network);
        }

        return (uint)AddSteps(AddColliding(basis, view.Colliding), state);
    }

    // Every replica must add them in the same order, whichever of them it has indexed.
    private static ulong AddStrangers(ulong basis, PeerView view, NetworkId network)
    {
        ref readonly var t = ref view.State.Tables;
        if (!t.Ends.MayHaveExpired) return basis;
        SortedSet<(long End, NodeId Id)> strangers = [];
        foreach (var (key, _) in t.Ends.MembersByNetwork.Between(new(network, 0, default), new(network, t.Ends.FixedNow + 1, default))) Note(key.Node);
        var latest = t.Ends.AreDates ? Math.Min(t.Ends.Now, view.OwnMember(network).JoinedAt) : t.Ends.Now;
        foreach (var id in t.FindUnindexed(network, latest, t.Ends.FixedNow)) Note(id);
        return strangers.Aggregate(basis, static (sum, stranger) => Add(sum, stranger.Id.Number));

        void Note(NodeId id)
        {
            if (view.IsStranger(network, id)) strangers.Add((view.State.Tables.Ends.EndOf(network, id), id));
        }
    }

    /// <summary>Extends a hash by the node's own record.</summary>
    public static ulong AddSelf(ulong basis, Peer self)
    {
        basis = XxHash64.HashToUInt64(self.PublicKey.ToArray(), (long)basis);
        foreach (var own in self.Networks) basis = Add(Add(basis, (ulong)own.Role), own.Tags);
        foreach (var value in self.Values) basis = Add(basis, value.Revision);
        return Add(basis, (ulong)self.Values.Length);
    }

    /// <summary>Extends a hash by the memberships that a machine's stream leaves out.</summary>
    public static ulong AddColliding(ulong basis, ImmutableArray<NumberKey> colliding)
    {
        foreach (var (number, node, network) in colliding) basis = Add(Add(basis, (ulong)number << 32 | node.Number), network.Value);
        return basis;
    }

    // When a host first reports enrolment steps, the members that were approved since the upgrade lose their peers without an event.
    private static ulong AddSteps(ulong basis, MembershipState state) => state.Tables.Machines.Settings is { HasSteps: true } ? Add(basis, 1UL) : basis;

    private static ulong Add(ulong basis, ImmutableArray<string> tags)
    {
        foreach (var tag in tags) basis = XxHash64.HashToUInt64(Encoding.UTF8.GetBytes(tag), (long)basis);
        return Add(basis, (ulong)tags.Length);
    }

    /// <summary>Extends a hash by a number.</summary>
    public static ulong Add(ulong basis, ulong number)
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, number);
        return XxHash64.HashToUInt64(bytes, (long)basis);
    }
}

/// <summary>A page of a stream of peers.</summary>
/// <param name="Items">The peers to add or to replace.</param>
/// <param name="Removed">The nodes that are no longer peers.</param>
/// <param name="Cursor">The position after this page.</param>
internal sealed record PeerPage(IReadOnlyList<SharedPeer> Items, ImmutableArray<NodeId> Removed, PeerCursor Cursor)
{
    /// <summary>The peers of <see cref="Items"/>.</summary>
    public ImmutableArray<Peer> Peers => [.. Items.Select(static item => item.Peer)];

    /// <summary>The node itself, if the selection includes it and the consumer lacks it; otherwise null.</summary>
    public SharedPeer? Self { get; init; }

    /// <summary>On a host's route: the JSON of the node's <see cref="OwnRecord"/>, if the stream has not sent it yet. Otherwise null.</summary>
    public byte[]? Machine { get; init; }

    /// <summary>On a host's route: the lifetime of the node's lease in seconds, or 0 for a permanent node. Otherwise null.</summary>
    public uint? LifetimeS { get; init; }

    /// <summary>The nodes of the whole list in ascending order, if peer rules restrict it. Otherwise null, and also if <see cref="IsIdle"/>.</summary>
    public SeenNode[]? Seen { get; init; }

    /// <summary>True when no peer may have changed.</summary>
    public bool IsIdle { get; private init; }

    /// <summary>On a host's route: the position from which a new stream finds all changes that this one has yet to send; null when there are none.</summary>
    public PeerCursor? Settled { get; init; }

    /// <summary>On a host's route: true while the consumer lacks peers, although no list is unfinished.</summary>
    public bool IsCatchingUp { get; init; }

    /// <summary>On a host's route, when a long list begins to replace another: the peers that may stay in use meanwhile. Otherwise null.</summary>
    public ImmutableArray<NodeId>? Kept { get; init; }

    /// <summary>The cursor that the consumer gets.</summary>
    public PeerCursor SentCursor => Settled is { } settled ? settled with { ListedUntil = Cursor.ListedUntil, Sample = Cursor.Sample } : Cursor;

    /// <summary>True when the page begins a new list.</summary>
    public bool IsReset { get; init; }

    /// <summary>True when the consumer's list stays as it is.</summary>
    public bool IsEmpty { get; init; }

    /// <summary>True when the list continues on the next page.</summary>
    public bool IsPartial => !Cursor.ListedUntil.IsNobody;

    public static PeerPage Idle(PeerCursor cursor) => new([], [], cursor) { IsEmpty = true, IsIdle = true };
}
