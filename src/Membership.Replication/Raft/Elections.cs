using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Raft;

/// <summary>Decides when this replica stands for election: after its election timeout, or when the leader names it as its successor.</summary>
/// <remarks>Source: Raft dissertation, 3.4 and 3.10. The Raft package still compares terms and logs. Thread-safe.</remarks>
internal sealed class Elections(ReplicaCluster cluster, DurableLog log, MembershipReplicaOptions options, ILogger logger)
{
    /// <summary>The factor by which this replica's configured timeouts are multiplied.</summary>
    public int Stretch => cluster.Stretch;

    /// <summary>Runs the election timer until the token is cancelled. Each election has a new random timeout.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            var timeoutMs = Random.Shared.NextInt64(options.ElectionTimeoutMinMs, options.ElectionTimeoutMaxMs + 1L);
            while (Stretch * timeoutMs - (long)cluster.Waited.TotalMilliseconds is > 0 and var leftMs)
            {
                // The stretch may shrink meanwhile, so no pause is longer than the timeout without it.
                await Task.Delay(TimeSpan.FromMilliseconds(long.Min(leftMs, timeoutMs)), cluster.Clock, stop);
            }

            await cluster.StandAsync(stop);
        }
    }

    /// <summary>Called when the leader names its successor. This replica stands for election, or votes for the successor.</summary>
    /// <returns>False when the notice is outdated, or when this replica cannot lead.</returns>
    public async Task<bool> OnHandOverAsync(HandOverNotice notice, CancellationToken token)
    {
        if (!cluster.IsVoter || cluster.AuditTrail.Term != notice.Term || cluster.IsLeading) return false;
        if (notice.Successor == options.ReplicaId) return log.LastEntryIndex >= notice.LastIndex && await SucceedAsync(notice, token);
        cluster.AllowImmediateVotes();
        return true;
    }

    /// <summary>Stands for election now.</summary>
    /// <returns>False when this replica must not lead, or when it already leads.</returns>
    public async Task<bool> StandAsync(CancellationToken token) => cluster.IsEligible() && await cluster.StandAsync(token);

    private async Task<bool> SucceedAsync(HandOverNotice notice, CancellationToken token)
    {
        logger.StandsForElection(notice.Term);
        try
        {
            await cluster.WaitForStoredVotersAsync(token);
            return cluster.IsEligible() && await cluster.SucceedAsync(notice.Term, token);
        }
        catch (ObjectDisposedException)
        {
            // This replica is stopping, too.
            return false;
        }
    }
}
