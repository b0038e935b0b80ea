using System.Runtime.CompilerServices;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace Membership.Replication.Storage;

// Reads entries for the Raft package and for followers.
internal sealed partial class DurableLog
{
    /// <summary>
    /// Passes entries to a reader. If the log no longer has the first requested entry, the reader receives the snapshot and the entries after it.
    /// </summary>
    /// <returns>The result of the reader; 0 when the reader asks for the term of an entry that a new leader has removed.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The log does not have these entries.</exception>
    public new ValueTask<TResult> ReadAsync<TResult>(
        ILogEntryConsumer<IRaftLogEntry, TResult> reader, long startIndex, long endIndex, CancellationToken token = default)
    {
        ThrowIfFailed();
        if (typeof(TResult) == typeof(Result<ReplicationStatus>))
        {
            // Only the replication of a leader uses this result type.
            var sender = _callbacks.Sender ?? throw new InvalidOperationException("This log was opened without a sender for followers.");
            var sent = sender.SendAsync(this, (ILogEntryConsumer<IRaftLogEntry, Result<ReplicationStatus>>)reader, startIndex, endIndex, token);
            return Unsafe.As<ValueTask<Result<ReplicationStatus>>, ValueTask<TResult>>(ref sent);
        }

        // The package reads the last index, and then the term of the entry at that index. The package holds a lock during both reads only during a vote. At
        // other times, a new leader may remove the entry between the reads. Term 0 is a safe answer in that case: a replica that asks for votes with term 0
        // gets none.
        if (typeof(TResult) == typeof(long) && startIndex == endIndex && startIndex > LastEntryIndex) return default;

        var entries = Read(startIndex, endIndex, null, long.MaxValue, out var snapshot);
        return snapshot is null
            ? reader.ReadAsync<LogEntry, LogEntry[]>(entries, null, token)
            : reader.ReadAsync<IRaftLogEntry, IRaftLogEntry[]>([snapshot, .. entries], snapshot.Index, token);
    }

    /// <summary>Returns the entries for one request to a follower. The result ends before an entry that cannot be read.</summary>
    /// <param name="follower">An object that identifies the follower until the leader changes.</param>
    /// <param name="startIndex">The first entry that the follower lacks.</param>
    /// <param name="endIndex">The highest index.</param>
    /// <param name="bytesMax">The greatest size of the entries. The first entry may exceed it.</param>
    /// <param name="snapshot">The snapshot that the follower must receive instead of entries; null for none.</param>
    public LogEntry[] ReadForFollower(object follower, long startIndex, long endIndex, long bytesMax, out ISnapshot? snapshot)
    {
        var entries = Read(startIndex, endIndex, follower, bytesMax, out snapshot);
        return snapshot is null ? ReadableOf(entries) : [];
    }

    // Older entries are read from their file. The package would take a failed read for a follower that is down, and would send it no more heartbeats.
    private LogEntry[] ReadableOf(LogEntry[] entries)
    {
        for (var i = 0; i < entries.Length; i++)
        {
            try
            {
                _ = entries[i].Payload.Span;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                _callbacks.EntryUnreadable?.Invoke(entries[i].Index, e.Message);
                return entries[..i];
            }
        }

        return entries;
    }

    private LogEntry[] Read(long startIndex, long endIndex, object? follower, long limitBytes, out ISnapshot? snapshot)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(startIndex);
        ArgumentOutOfRangeException.ThrowIfNegative(endIndex);
        lock (_sync)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(endIndex, _entries.LastIndex);

            snapshot = startIndex <= endIndex ? SnapshotFor(follower, startIndex) : null;
            if (snapshot is not null) startIndex = snapshot.Index + 1;
            var bytes = 0L;
            var found = new List<LogEntry>((int)long.Clamp(endIndex - startIndex + 1, 0, InitialCapacityMax));
            for (var index = startIndex; index <= endIndex && _entries[index] is { } entry; index++)
            {
                bytes += entry.Payload.Length + OverheadBytes;
                if (bytes > limitBytes && found.Count > 0) break;
                found.Add(entry);
            }

            return [.. found];
        }
    }

    // Returns the snapshot with which a reader must begin; null when the reader gets only entries.
    private ISnapshot? SnapshotFor(object? follower, long startIndex)
    {
        var published = _applier.Snapshot;
        if (follower is null) return startIndex > _entries.Beginning.Index ? null : published;

        // A follower that lacks entries of the published snapshot gets this snapshot, even if the log still has those entries.
        return startIndex > (published?.Index ?? 0) ? _catchUp.ChooseSnapshot(follower, startIndex) : published;
    }
}
