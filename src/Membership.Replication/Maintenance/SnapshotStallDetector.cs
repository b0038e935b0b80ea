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
internal sealed class SnapshotStallDetector(
    ReplicaCluster cluster, DurableLog log, PeerSet peers, Func<string, bool> isVoter, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly SnapshotStall _stall = new(time);

    public async Task RunAsync(CancellationToken stop)
    {
        var ticker = new Ticker(Period, time);
        while (await ticker.NextAsync(stop))
        {
            if (!cluster.IsLeading)
            {
                _stall.Forget();
                continue;
            }

            var statuses = await peers.AskAllAsync((peer, t) => peer.GetStatusAsync(t), stop);
            foreach (var status in statuses.Where(status => isVoter(status.ReplicaId) && _stall.Shows(status, log.LastCommittedEntryIndex)))
                logger.StandsStill(status.ReplicaId, status.CommitIndex);
        }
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
