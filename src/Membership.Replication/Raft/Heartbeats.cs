using System.Diagnostics;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Raft;

/// <summary>
/// Starts a round when a follower has received no request for the heartbeat interval. Ends a leadership when no majority has answered for the longest election
/// timeout. By then the others may have another leader, and callers that wait here must try again with that leader.
/// </summary>
/// <remarks>
/// The Raft package notices the loss of the majority only when the requests of a round have failed. A follower that was behind and then stopped answering can
/// have unanswered requests of many rounds, which fail one after another. This class does not wait for rounds. A slow follower that still answers counts for
/// the majority.
/// </remarks>
internal sealed class Heartbeats(ReplicaCluster cluster, Elections elections, MembershipReplicaOptions options, ILogger logger)
{
    // The number of heartbeats in a row that must find no majority. After a pause of the whole process, the first ones see only old answers.
    private const int SilentBeatsMax = 4;

    private readonly TimeSpan _interval = TimeSpan.FromMilliseconds(Math.Max(1, options.HeartbeatThreshold * options.ElectionTimeoutMinMs));

    /// <summary>Runs until the token is cancelled.</summary>
    /// <exception cref="UnreachableException">The package has stopped for good, because it could not store a term or a vote.</exception>
    public async Task RunAsync(CancellationToken stop)
    {
        // A follower only checks whether it was elected. If the interval allows it, the follower does so together with its other checks.
        var (silentBeats, ticker) = (0, _interval >= 0.9 * Ticker.Tenth ? new Ticker(Ticker.Tenth, cluster.Clock) : null);
        while (true)
        {
            if (ticker is not null && !cluster.IsElected) await ticker.NextAsync(stop).ConfigureAwait(false);
            else await Task.Delay(Beat(), cluster.Clock, stop).ConfigureAwait(false);

            // Only this property shows that the package has stopped.
            var isLeading = !cluster.LeadershipToken.IsCancellationRequested;
            silentBeats = isLeading && cluster.Silence > cluster.LongestTimeout ? silentBeats + 1 : 0;
            if (silentBeats >= SilentBeatsMax && await elections.StepDownAsync(stop).ConfigureAwait(false)) logger.LostMajority((int)cluster.LongestTimeout.TotalMilliseconds);
        }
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

        // No round begins while the last one waits for a silent voter. The others must not stand for election meanwhile.
        if (cluster.Members.Any(voter => voter.IsAwaited && voter.SinceAsked > 0.9 * _interval))
        {
            foreach (var voter in cluster.Members.Where(voter => !voter.IsAwaited && voter.SinceAsked > 1.5 * _interval)) voter.SendHeartbeat();
        }

        return _interval;
    }
}
