using System.Diagnostics;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Raft;

/// <summary>Starts a round when a follower has received no request for the heartbeat interval.</summary>
/// <remarks>The package ends a leadership when a round finds no majority. This class then logs the silent voters.</remarks>
internal sealed class Heartbeats(ReplicaCluster cluster, Elections elections, MembershipReplicaOptions options, ILogger logger)
{
    private readonly TimeSpan _interval = TimeSpan.FromMilliseconds(Math.Max(1, options.HeartbeatThreshold * options.ElectionTimeoutMinMs));

    /// <summary>Runs until the token is cancelled.</summary>
    /// <exception cref="UnreachableException">The package has stopped for good, because it could not store a term or a vote.</exception>
    public async Task RunAsync(CancellationToken stop)
    {
        // A follower only checks whether it was elected. If the interval allows it, the follower does so together with its other checks.
        var (wasLeading, ticker) = (false, _interval >= 0.9 * Ticker.Tenth ? new Ticker(Ticker.Tenth, cluster.Clock) : null);
        while (true)
        {
            if (ticker is not null && !cluster.IsElected) await ticker.NextAsync(stop).ConfigureAwait(false);
            else await Task.Delay(Beat(), cluster.Clock, stop).ConfigureAwait(false);

            // Only this property shows that the package has stopped.
            var isLeading = !cluster.LeadershipToken.IsCancellationRequested;
            if (wasLeading && !isLeading) LogLostMajority();
            wasLeading = isLeading;
        }
    }

    private void LogLostMajority()
    {
        var silent = cluster.Members.Where(voter => voter.HasFailedIn(cluster.AuditTrail.Term)).Select(voter => ReplicaAddress.ToText(voter.EndPoint)).ToList();
        if (2 * silent.Count >= cluster.Members.Count) logger.LostMajority((int)cluster.RequestTimeout.TotalMilliseconds, string.Join(", ", silent.Order()));
    }

    // Starts a round if one is due, and returns the time until the next one is due. While entries flow, no heartbeat is needed.
    private TimeSpan Beat()
    {
        if (!cluster.IsElected) return _interval;
        cluster.Contact.RestartWait();
        elections.OnLeading();
        var idle = cluster.Members.Where(voter => voter.IsRemote).Select(voter => voter.SinceAsked).DefaultIfEmpty(_interval).Max();
        if (idle < 0.9 * _interval) return TimeSpan.FromMilliseconds(Math.Ceiling((_interval - idle).TotalMilliseconds));
        cluster.StartRound();
        return _interval;
    }
}
