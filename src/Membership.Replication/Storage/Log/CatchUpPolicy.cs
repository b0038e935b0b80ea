using System.Runtime.CompilerServices;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace Membership.Replication.Storage;

/// <summary>A snapshot that the leader may send to a follower, even if the log still has all entries that the follower lacks.</summary>
/// <param name="Snapshot">The snapshot.</param>
/// <param name="Bytes">The size of the snapshot file.</param>
internal sealed record SnapshotOffer(ISnapshot Snapshot, long Bytes);

/// <summary>Decides whether a lagging follower gets entries or a snapshot: the smaller of the two.</summary>
/// <remarks>Not thread-safe: the caller must hold a lock.</remarks>
internal sealed class CatchUpPolicy(ILogApplier applier, LogEntries entries, int segmentBytes)
{
    private readonly ConditionalWeakTable<object, OfferedSnapshot> _offered = [];

    /// <summary>Returns the snapshot to send to a follower; null to send entries.</summary>
    /// <param name="follower">An object that identifies the follower until the leader changes.</param>
    /// <param name="startIndex">The index of the first entry that the follower lacks. The log has this entry.</param>
    public ISnapshot? ChooseSnapshot(object follower, long startIndex)
    {
        // Fast path: the missing entries nearly always fit into one request.
        if (BytesBetween(startIndex, entries.LastIndex) <= DurableLog.RequestBytesMax) return null;
        if (applier.Offer is not { } offer || BytesBetween(startIndex, offer.Snapshot.Index) <= offer.Bytes) return null;
        var offered = _offered.GetOrCreateValue(follower);
        if (offered.Index != offer.Snapshot.Index)
        {
            offered.Index = offer.Snapshot.Index;
            offered.StartIndex = startIndex;
            offered.IsRefused = false;
        }

        // If the acknowledgement of an installed snapshot is lost, the follower receives the snapshot again and refuses it. After a refusal, the Raft package
        // begins its next request one entry earlier. So a lower start index shows that the follower has refused the snapshot.
        offered.IsRefused |= startIndex < offered.StartIndex;
        return offered.IsRefused ? null : offer.Snapshot;
    }

    // Estimates the bytes between two entries. The estimate assumes that all segments have the usual size, although a few are larger.
    private long BytesBetween(long first, long last)
    {
        if (entries[first] is not { End: var from } || entries[last] is not { End: var to }) return 0;
        return (to.Segment - from.Segment) * (long)segmentBytes + to.Offset - from.Offset;
    }

    private sealed class OfferedSnapshot
    {
        public long Index { get; set; }

        public long StartIndex { get; set; }

        public bool IsRefused { get; set; }
    }
}
