using System.Collections.Immutable;
using Membership.Queries;

namespace Membership.Client;

/// <summary>A list of peers with the ids that its last updates have named. So the difference from a recent list costs only as much as the changes.</summary>
/// <param name="Current">The peers.</param>
/// <param name="Recent">The last named ids, the oldest first. A consumer that is further behind compares the whole lists.</param>
/// <param name="Position">The number of all named ids so far. A whole new list counts as one id that <paramref name="Recent"/> lacks.</param>
internal sealed record PeerHistory(ImmutableSortedDictionary<NodeId, Peer> Current, ImmutableList<NodeId> Recent, long Position)
{
    private const int RecentMax = 256;

    public static PeerHistory Empty { get; } = new(ImmutableSortedDictionary<NodeId, Peer>.Empty, [], 0);

    /// <summary>The node itself, as the last whole list has shown it; null for none.</summary>
    public Peer? Self { get; private init; }

    /// <summary>Returns the history after a whole new list.</summary>
    public PeerHistory With(IEnumerable<Peer> peers) => new(peers.ToImmutableSortedDictionary(peer => peer.Node, peer => peer), [], Position + 1);

    /// <summary>Returns the history after an item of the stream.</summary>
    public PeerHistory After(PeerUpdate update)
    {
        if (update.IsReset) return With(update.Peers) with { Self = update.Self };
        NodeId[] named = [.. update.Removed, .. update.Peers.Select(peer => peer.Node)];
        var recent = Recent.AddRange(named);
        var kept = recent.RemoveRange(0, Math.Max(0, recent.Count - Math.Max(RecentMax, named.Length)));
        return this with { Current = update.ApplyTo(Current), Recent = kept, Position = Position + named.Length };
    }

    /// <summary>Returns the difference from an earlier list of the same history.</summary>
    public PeerChanges Since(PeerHistory earlier)
    {
        var behind = Position - earlier.Position;
        var ids = behind <= Recent.Count ? Recent.GetRange(Recent.Count - (int)behind, (int)behind) : Current.Keys.Concat(earlier.Current.Keys);
        List<Peer> added = [], changed = [], removed = [];
        foreach (var id in ids.Distinct().Order())
        {
            var (before, now) = (earlier.Current.GetValueOrDefault(id), Current.GetValueOrDefault(id));
            if (before != now) (before is null ? added : now is null ? removed : changed).Add(now ?? before!);
        }

        return new(Current, [.. added], [.. changed], [.. removed]) { Self = Self };
    }
}
