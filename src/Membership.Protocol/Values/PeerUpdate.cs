using System.Collections.Immutable;
using Membership.Queries;

namespace Membership.Client;

/// <summary>An item of a peer stream. After it, the consumer's list is that of a query at <paramref name="Revision"/>.</summary>
/// <param name="Revision">The revision of the list. An expiry can change the list without a new revision.</param>
/// <param name="IsReset">True when <paramref name="Peers"/> is the whole list, and replaces the former one.</param>
/// <param name="Peers">The peers to add or to replace, ordered by id. A peer may be unchanged.</param>
/// <param name="Removed">The nodes that are no longer peers. The list may lack a node that was a peer only between two items.</param>
/// <param name="Cursor">Continues the stream after this item, at any replica.</param>
public sealed record PeerUpdate(ulong Revision, bool IsReset, ImmutableArray<Peer> Peers, ImmutableArray<NodeId> Removed, string Cursor)
{
    /// <summary>With <see cref="PeerSelection.IncludeSelf"/> and <see cref="IsReset"/>: the node itself, with its own values. Otherwise null.</summary>
    /// <remarks>It stays valid until the next new list. It is also null while the node has no network.</remarks>
    public Peer? Self { get; init; }

    /// <summary>True for a page after which the list continues. The client merges such pages.</summary>
    internal bool IsPartial { get; init; }

    /// <summary>Returns the list after this item.</summary>
    public ImmutableSortedDictionary<NodeId, Peer> ApplyTo(ImmutableSortedDictionary<NodeId, Peer> list)
    {
        ArgumentNullException.ThrowIfNull(list);
        return (IsReset ? list.Clear() : list.RemoveRange(Removed)).SetItems(Peers.Select(peer => KeyValuePair.Create(peer.Node, peer)));
    }

    /// <inheritdoc/>
    public bool Equals(PeerUpdate? other) => RecordContent<PeerUpdate>.Equal(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => RecordContent<PeerUpdate>.Hash(this);

    /// <inheritdoc/>
    public override string ToString() => RecordContent<PeerUpdate>.Print(this);
}
