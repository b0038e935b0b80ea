using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Membership.Replication.Storage;

// Passes committed entries from the log of any replica to the log of a reader.
internal sealed partial class DurableLog
{
    /// <summary>Returns the term at an index; null when the log does not know it.</summary>
    public long? FindTerm(long index)
    {
        lock (_sync) return _entries.TryGetTerm(index, out var term) && term > 0 ? term : null;
    }

    /// <summary>Returns the entries after an index; null when only the published snapshot has the first of them.</summary>
    /// <param name="after">The index before the first entry.</param>
    /// <param name="through">The highest index. It must be committed.</param>
    /// <param name="bytesMax">The greatest size of the entries. The first entry may exceed it.</param>
    public LogEntry[]? ReadCommitted(long after, long through, int bytesMax)
    {
        var entries = Read(after + 1, through, null, bytesMax, out var snapshot);
        return snapshot is null ? ReadableOf(entries) : null;
    }

    /// <summary>Appends entries that another replica has committed, and commits them when they are on the disk.</summary>
    public async Task AppendCommittedAsync<TEntry>(TEntry[] entries, CancellationToken token)
        where TEntry : IRaftLogEntry
    {
        var last = LastEntryIndex;
        await ((IAuditTrail<IRaftLogEntry>)this).AppendAsync(new LogEntryProducer<TEntry>(entries), last + 1, false, token).ConfigureAwait(false);
        await CommitAsync(last + entries.Length, token).ConfigureAwait(false);
    }
}
