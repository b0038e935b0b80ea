using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Membership.Replication.Storage;

/// <summary>The calls that a log makes to the replica that owns it.</summary>
internal sealed record LogCallbacks
{
    /// <summary>Sends entries to followers; null for a log that no leader uses.</summary>
    public IFollowerSender? Sender { get; init; }

    /// <summary>Returns true when this replica created its cluster alone and no replica was added since. No other replica can lead such a cluster.</summary>
    public Func<bool> IsSoleVoter { get; init; } = static () => false;

    /// <summary>Called with the index and the problem when an entry for another replica cannot be read from its file.</summary>
    public Action<long, string>? EntryUnreadable { get; init; }

    /// <summary>Called with a failure for which no caller waits: that of the next file's creation, of a deletion, or of the last writes.</summary>
    public Action<Exception>? WriteFailed { get; init; }
}

/// <summary>Decides what a follower receives when the Raft package reads the log for it.</summary>
internal interface IFollowerSender
{
    /// <summary>Sends one request to a follower, and returns the answer for the package.</summary>
    /// <param name="log">The leader's log.</param>
    /// <param name="follower">The package's object for the follower. The package creates one for each leadership.</param>
    /// <param name="startIndex">The first entry that the follower lacks.</param>
    /// <param name="endIndex">The last entry of the round.</param>
    /// <param name="token">Cancels the request.</param>
    ValueTask<Result<ReplicationStatus>> SendAsync(
        DurableLog log, ILogEntryConsumer<IRaftLogEntry, Result<ReplicationStatus>> follower, long startIndex, long endIndex, CancellationToken token);
}
