using System.Collections.Immutable;
using Membership.Events;
using Membership.Protocol.Commands;
using Membership.Queries;
using Membership.Replication;

namespace Membership.Registry.Handling;

/// <summary>Builds the pages of all peer streams. Streams with the same <see cref="PeerSight"/> share cached peers and JSON, within a memory limit.</summary>
/// <param name="replica">The replica.</param>
/// <param name="bytesMax">The limit. Above it, the least recently used cache entry is dropped.</param>
/// <remarks>Thread-safe. The lock is seldom contended, because nearly all pages are made inside the loop that serves streams.</remarks>
internal sealed class PeerPages(MembershipReplica replica, long bytesMax)
{
    private const int BytesOfSight = 1_000;

    private readonly Lock _sync = new();
    private readonly Dictionary<(PeerSight, PeerRendering?), LinkedListNode<Entry>> _entries = [];
    private readonly LinkedList<Entry> _byUse = [];
    private int _replacements;

    /// <summary>An estimate of the memory in use.</summary>
    public long Bytes { get; private set; }

    /// <summary>Returns the page that brings a consumer to the state of the view. The events of this state must be in the replica's event ring.</summary>
    /// <param name="view">The present peers.</param>
    /// <param name="cursor">The cursor of the last page; null for a consumer without a list.</param>
    /// <param name="rendering">The host's JSON for a peer; null for that of the protocol.</param>
    /// <param name="feed">The stream of a host's route; null for one of the protocol.</param>
    /// <param name="listBytes">The size at which a page of a list ends.</param>
    public PeerPage Continue(PeerView view, PeerCursor? cursor, PeerRendering? rendering, PeerFeed? feed, int listBytes)
    {
        var key = (PeerSight.Of(view), rendering);
        lock (_sync)
        {
            // A repaired state can differ from the former one at the same revision.
            if (replica.StateReplacements is var replacements && replacements != _replacements) Clear(replacements);
            var entry = Use(key);
            var before = entry.Peers.Bytes;
            PeerEvents events = from => ReadEvents(view, from);
            var page = feed?.Continue(view, cursor, events, entry.Peers) ?? view.Continue(cursor, events, shared: entry.Peers, listBytes: listBytes);
            Bytes += entry.Peers.Bytes - before;
            if (Bytes > bytesMax) MakeRoom();
            return page;
        }
    }

    private Entry Use((PeerSight Sight, PeerRendering?) key)
    {
        if (_entries.TryGetValue(key, out var place))
        {
            _byUse.Remove(place);
        }
        else
        {
            _entries.Add(key, place = new(new(key, new(), BytesOfSight + (sizeof(uint) * key.Sight.Networks.Length))));
            Bytes += place.Value.OwnBytes;
        }

        _byUse.AddLast(place);
        return place.Value;
    }

    private void MakeRoom()
    {
        while (Bytes > bytesMax && _byUse.First is { Next: not null, Value: var oldest })
        {
            _byUse.RemoveFirst();
            _entries.Remove(oldest.Key);
            Bytes -= oldest.OwnBytes + oldest.Peers.Bytes;
        }

        if (Bytes <= bytesMax) return;
        var only = _byUse.First!.Value;
        only.Peers.ForgetPeers();
        Bytes = only.OwnBytes + only.Peers.Bytes;
    }

    private void Clear(int replacements)
    {
        _entries.Clear();
        _byUse.Clear();
        (Bytes, _replacements) = (0, replacements);
    }

    private ImmutableArray<AppliedEvent>? ReadEvents(PeerView view, ulong from)
    {
        var positions = new List<long>();
        var next = replica.Events.ReadSubjects(from, (position, subjects, _) =>
        {
            if (view.MayConcern(subjects)) positions.Add(position);
        });
        return next is null ? null : replica.Events.ReadAt(positions);
    }

    private sealed record Entry((PeerSight, PeerRendering?) Key, SharedPeers Peers, int OwnBytes);
}
