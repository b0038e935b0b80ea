using System.Runtime.InteropServices;
using Membership.State;

#pragma warning disable RS0030 // No entry reads this cache, and nothing enumerates its dictionaries.

namespace Membership.Queries;

/// <summary>A peer that many streams send.</summary>
internal sealed class SharedPeer(Peer peer)
{
    public Peer Peer => peer;

    /// <inheritdoc cref="PeerView.BytesOf(Peer)"/>
    public int Bytes { get; } = PeerView.BytesOf(peer);

    /// <summary>The peer as JSON; null until the first stream needs it.</summary>
    public byte[]? Text { get; set; }
}

/// <summary>A node that a sight includes, with a summary of the networks in which it does. Ordered by node.</summary>
/// <param name="Node">The node.</param>
/// <param name="Networks">The number of those networks.</param>
/// <param name="Hash">A hash of their ids.</param>
internal readonly record struct SeenNode(NodeId Node, ushort Networks = 0, ushort Hash = 0) : IComparable<SeenNode>
{
    public const int Bytes = 8;

    /// <summary>Adds a network. The hash keeps any two single networks apart. It is not linear, so that 1 and 4 differ from 2 and 3.</summary>
    public SeenNode With(NetworkId network)
    {
        var mixed = (ushort)(network.Value * 40_503);
        return new(Node, (ushort)(Networks + 1), (ushort)(Hash + (ushort)((mixed ^ (mixed >> 7)) * 40_503u)));
    }

    public int CompareTo(SeenNode other) => Node.CompareTo(other.Node);
}

/// <summary>Keeps the work that the streams with one <see cref="PeerSight"/> have in common: the members' ids, the peers, and the latest changes.</summary>
/// <remarks>The object is only a cache. Each call gets the view of one of these streams, from which it computes what is missing. Not thread-safe.</remarks>
internal sealed class SharedPeers
{
    private const int ChangesKept = 32;

    // Reading this many events costs about as much as computing one peer again.
    private const int EventsForPeer = 50;

    // A peer takes memory as an object and as text.
    private const int MemoryTimes = 3;

    private readonly Dictionary<ulong, Suspect[]?> _changes = [];
    private Dictionary<NodeId, SharedPeer> _peers = [];
    private List<SeenNode>? _members;
    private SeenNode[]? _copyOfMembers;
    private PeerCursor _at;
    private ulong _changesUntil;
    private long _peerBytes;
    private long _changeBytes;

    /// <summary>An estimate of the memory in use.</summary>
    public long Bytes => (MemoryTimes * _peerBytes) + _changeBytes + (SeenNode.Bytes * ((_members?.Capacity ?? 0) + (_copyOfMembers?.Length ?? 0)));

    /// <summary>Returns the nodes that may have changed since a cursor; null when the consumer needs a new list.</summary>
    public Suspect[]? FindChanged(PeerView view, in PeerCursor last, PeerEvents readEvents)
    {
        if (_changesUntil != view.State.Revision || _changes.Count > ChangesKept) ForgetChanges();
        _changesUntil = view.State.Revision;
        if (!_changes.TryGetValue(last.NextRevision, out var named))
        {
            _changes.Add(last.NextRevision, named = PeerSuspects.OfEvents(view, last.NextRevision, readEvents));
            _changeBytes += sizeof(ulong) * (named?.Length ?? 0);
        }

        return named?.WithExpired(view, last);
    }

    /// <summary>Drops the peers that have changed since the last call. Call it before <see cref="Find"/> and <see cref="MembersAfter"/>.</summary>
    /// <param name="view">The present peers.</param>
    /// <param name="now">The position of the view. Its basis covers only the facts that all streams of the sight share.</param>
    /// <param name="readEvents">Reads the events.</param>
    public void MoveTo(PeerView view, in PeerCursor now, PeerEvents readEvents)
    {
        if (now == _at) return;
        var isWorthIt = now.Basis == _at.Basis && now.NextRevision >= _at.NextRevision
            && now.NextRevision - _at.NextRevision <= (ulong)(EventsForPeer * (_peers.Count + (long)(_members?.Count ?? 0)));
        if (isWorthIt && FindChanged(view, _at, readEvents) is { } changed)
        {
            foreach (var suspect in changed) Forget(view, suspect.Node);
        }
        else
        {
            ForgetPeers();
            _members = null;
            _copyOfMembers = null;
        }

        _at = now;
    }

    /// <summary>Returns a peer; null for any other node.</summary>
    public SharedPeer? Find(PeerView view, NodeId id)
    {
        if (id == view.Selection.Node) return null;
        if (_peers.TryGetValue(id, out var shared)) return shared;
        if (view.Find(id) is not { } peer) return null;
        _peers.Add(id, shared = new(peer));
        _peerBytes += shared.Bytes;
        return shared;
    }

    /// <summary>Returns the members of the sight after an id, in ascending order. The node of the view can be among them.</summary>
    public ReadOnlySpan<SeenNode> MembersAfter(PeerView view, NodeId after)
    {
        var place = (_members ??= ListMembers(view)).BinarySearch(new(after));
        return CollectionsMarshal.AsSpan(_members)[(place < 0 ? ~place : place + 1)..];
    }

    /// <summary>Returns the members of the sight in ascending order, in an array that never changes.</summary>
    public SeenNode[] CopyMembers(PeerView view) => _copyOfMembers ??= [.. MembersAfter(view, after: default)];

    /// <summary>Frees most of the memory. The ids stay, because each page of a long list would otherwise sort them again.</summary>
    public void ForgetPeers()
    {
        (_peers, _peerBytes) = ([], 0);
        ForgetChanges();
    }

    private static List<SeenNode> ListMembers(PeerView view)
    {
        var members = new List<SeenNode>();
        foreach (var network in view.Networks)
        {
            var (from, to) = Ranges.ByJoin(network);
            foreach (var (_, id) in view.State.Tables.MembersByJoin.Between(from, to))
            {
                if (view.Sees(network, id)) members.Add(new SeenNode(id).With(network));
            }
        }

        members.Sort();
        if (view.Networks.Length < 2) return members;
        return [.. members.DistinctBy(static one => one.Node).Select(one => view.See(one.Node))];
    }

    private void Forget(PeerView view, NodeId node)
    {
        if (_peers.Remove(node, out var former)) _peerBytes -= former.Bytes;
        if (_members is null) return;
        var seen = view.See(node);
        var place = _members.BinarySearch(seen);
        if (seen == (place < 0 ? new(node) : _members[place])) return;

        _copyOfMembers = null;
        if (place < 0) _members.Insert(~place, seen);
        else if (seen.Networks == 0) _members.RemoveAt(place);
        else _members[place] = seen;
    }

    private void ForgetChanges()
    {
        _changes.Clear();
        _changeBytes = 0;
    }
}
