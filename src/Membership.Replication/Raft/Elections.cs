using System.Diagnostics;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Raft;

/// <summary>
/// Controls the election timeout of this replica. A voter grants no vote until this time has passed since the leader's last message. When the leader itself
/// hands leadership over, voters do not wait for the timeout. When elections fail, the timeout grows.
/// </summary>
/// <remarks>
/// Source: Raft dissertation, 3.10. This class does not decide which candidate receives the vote. The Raft package still compares terms and logs.
/// Thread-safe.
/// </remarks>
internal sealed class Elections(ReplicaCluster cluster, DurableLog log, ElectionEligibility eligibility, MembershipReplicaOptions options, ILogger logger)
{
    private readonly Lock _sync = new();
    private int? _usualMs;
    private int _suspension;

    // The time for which the election timeout is zero after this replica has allowed an immediate vote. If the election timer restarted in this time, it
    // would use the timeout of zero. The time is short enough to prevent that, because a follower's timer runs for at least this much longer.
    private TimeSpan Window => TimeSpan.FromMilliseconds(cluster.Stretch * options.ElectionTimeoutMinMs / 2.0);

    /// <summary>The factor by which this replica's configured timeouts are multiplied.</summary>
    public int Stretch => cluster.Stretch;

    /// <summary>Sets the factor by which the configured timeouts for leaders, votes and answers are multiplied.</summary>
    public async Task StretchAsync(int times, CancellationToken token)
    {
        var shrinks = times < cluster.Stretch;
        lock (_sync)
        {
            cluster.Stretch = times;
            var timeoutMs = times * Random.Shared.Next(options.ElectionTimeoutMinMs, options.ElectionTimeoutMaxMs + 1);
            if (_usualMs is null) cluster.ElectionTimeoutMs = timeoutMs;
            else _usualMs = timeoutMs;
        }

        // A running timer keeps its old value until it restarts.
        if (shrinks && !cluster.IsLeading) await eligibility.StandAsync(token);
    }

    /// <summary>Called when the leader names its successor. This replica stands for election, or votes for the successor.</summary>
    /// <returns>False when the notice is outdated, or when this replica cannot lead.</returns>
    public async Task<bool> OnHandOverAsync(HandOverNotice notice, CancellationToken token)
    {
        if (!cluster.IsVoter || ((IPersistentState)log).Term != notice.Term || cluster.IsLeading) return false;
        if (notice.Successor == options.ReplicaId) return log.LastEntryIndex >= notice.LastIndex && await StandAsync(notice, token);
        AllowImmediateVote();
        return true;
    }

    /// <summary>Lets this replica vote for any candidate for a moment, even if a message of the leader has just arrived.</summary>
    public void AllowImmediateVote() => _ = EndLaterAsync(Suspend(0));

    /// <summary>
    /// Called when another replica asks for a vote. This replica may grant its vote after the shortest election timeout. This replica's own timeout may be
    /// longer, but it only determines when this replica itself stands for election.
    /// </summary>
    public void OnAsked()
    {
        if (cluster.Silence.TotalMilliseconds >= cluster.Stretch * options.ElectionTimeoutMinMs) cluster.EndElectionTimeout();
    }

    /// <summary>Stands for election now.</summary>
    /// <returns>False when this replica must not lead, or when it already leads.</returns>
    public async Task<bool> StandAsync(CancellationToken token)
    {
        // The timeout is short only until the election begins. The usual timeout is back before this replica waits for votes.
        var suspension = Suspend(1);
        try
        {
            return await eligibility.StandAsync(token);
        }
        finally
        {
            End(suspension);
        }
    }

    private async Task<bool> StandAsync(HandOverNotice notice, CancellationToken token)
    {
        logger.StandsForElection(notice.Term);
        try
        {
            return await StandAsync(token);
        }
        catch (ObjectDisposedException)
        {
            // This replica is stopping, too.
            return false;
        }
    }

    private async Task EndLaterAsync(int suspension)
    {
        // The window must end before the package's own timer does, so it uses the same clock.
        await Task.Delay(Window, ReplicaCluster.Clock, CancellationToken.None);
        End(suspension);
    }

    // Replaces the election timeout until End is called with the returned number. A later call overrides earlier ones. So a replica that has just allowed
    // an immediate vote can still stand for election when the leader asks it to.
    private int Suspend(int timeoutMs)
    {
        lock (_sync)
        {
            _usualMs ??= cluster.ElectionTimeoutMs;
            cluster.ElectionTimeoutMs = timeoutMs;
            return ++_suspension;
        }
    }

    private void End(int suspension)
    {
        lock (_sync)
        {
            if (suspension != _suspension || _usualMs is not { } usual) return;
            cluster.ElectionTimeoutMs = usual;
            _usualMs = null;
        }
    }
}

/// <summary>
/// Detects that the Raft package has stopped. The package stops for good when it cannot store a term or a vote. The only sign is an exception when the
/// package's leadership token is read.
/// </summary>
internal sealed class ElectionWatch(ReplicaCluster cluster, TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    /// <summary>Checks until the token is cancelled.</summary>
    /// <exception cref="UnreachableException">This replica can no longer take part in elections.</exception>
    public async Task RunAsync(CancellationToken stop)
    {
        var ticker = new Ticker(Period, time);
        while (await ticker.NextAsync(stop)) _ = cluster.LeadershipToken;
    }
}
