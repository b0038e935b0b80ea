using System.Diagnostics;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Raft;

/// <summary>
/// One leadership of this replica: its term, and a token that is cancelled before the log accepts another leader's entry. Every append uses both the term
/// and the token.
/// </summary>
/// <remarks>
/// An append must not use the present term that the Raft package reports. While this replica still accepts entries, the package can already report the term
/// of the next leader. An entry that this replica appends under that term could stay in its log, although the other replicas hold a different entry at the
/// same index.
/// </remarks>
internal sealed record LeadershipEpoch(long Term, CancellationToken Token)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    /// <summary>Waits until this replica leads and its first entry is committed.</summary>
    public static async Task<LeadershipEpoch> EnterAsync(ReplicaCluster cluster, DurableLog log, TimeProvider time, CancellationToken token)
    {
        while (true)
        {
            await cluster.WaitForLeadershipAsync(token).ConfigureAwait(false);
            if (Find(cluster, log) is { } epoch) return epoch;
            await time.PauseAsync(Pause, token).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the present leadership; null when this replica does not lead.</summary>
    public static LeadershipEpoch? Find(ReplicaCluster cluster, DurableLog log)
    {
        var leadership = cluster.Leadership;
        if (leadership.IsCancellationRequested) return null;

        // If the token is still not cancelled after the term was read, the last entry belongs to this leadership.
        var term = ReadTerm(cluster, log);
        return leadership.IsCancellationRequested ? null : new(term, leadership);
    }

    // A sole voter leads without an election and without a first entry. Its present term is safe, because no other replica can raise it.
    private static long ReadTerm(ReplicaCluster cluster, DurableLog log) =>
        cluster.Members.Count == 1 ? ((IPersistentState)log).Term : log.ReadLastEntry().Term;
}
