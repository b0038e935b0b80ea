using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Maintenance;

/// <summary>
/// Warns about a follower that answers but makes no progress. A change of leader would not help, so the operator has to look at the follower's disk
/// and links.
/// </summary>
internal sealed class SnapshotStallDetector(ReplicaCluster cluster, DurableLog log, Func<string, bool> isVoter, TimeProvider time, ILogger logger)
{
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly SnapshotStall _stall = new(time);

    /// <inheritdoc cref="StatusCheck"/>
    public async Task CheckAsync(Lazy<Task<IReadOnlyList<PeerStatus>>> statuses, CancellationToken stop)
    {
        if (!cluster.IsLeading)
        {
            _stall.Forget();
            return;
        }

        foreach (var status in (await statuses.Value.ConfigureAwait(false)).Where(status => isVoter(status.ReplicaId) && _stall.Shows(status, log.LastCommittedEntryIndex)))
            logger.StandsStill(status.ReplicaId, status.CommitIndex);
    }
}

/// <summary>Measures for how long each follower's commit index has stayed the same while it is behind the leader's. Not thread-safe.</summary>
internal sealed class SnapshotStall(TimeProvider time)
{
    /// <summary>The longest time without progress that is normal: many heartbeats and one slow write.</summary>
    public static readonly TimeSpan Max = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, (long CommitIndex, long Since)> _seen = [];

    /// <summary>Returns whether a follower has made no progress for too long.</summary>
    public bool Shows(PeerStatus status, long commitIndex)
    {
        if (!IsHeldBack(status, commitIndex) || !_seen.TryGetValue(status.ReplicaId, out var seen) || seen.CommitIndex != status.CommitIndex)
        {
            _seen[status.ReplicaId] = (status.CommitIndex, time.GetTimestamp());
            return false;
        }

        return time.GetElapsedTime(seen.Since) >= Max;
    }

    /// <summary>Forgets all followers, so that each measurement starts again.</summary>
    public void Forget() => _seen.Clear();

    // A follower that opens its folder, fetches a snapshot or has stopped is expected to make no progress.
    private static bool IsHeldBack(PeerStatus status, long commitIndex) =>
        status.CommitIndex < commitIndex && !status.IsFetchingSnapshot && status is { Fault: null, Digest.Length: > 0 };
}
