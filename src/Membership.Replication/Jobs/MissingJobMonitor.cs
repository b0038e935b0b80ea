using Membership.Replication.Engine;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Jobs;

/// <summary>Notices that a job of this host runs nowhere, because the leader does not have it.</summary>
/// <remarks>Only <see cref="Problem"/> is thread-safe.</remarks>
/// <param name="name">The name of the job or of the subscription.</param>
/// <param name="logger">The logger.</param>
internal sealed class MissingJobMonitor(string name, ILogger logger)
{
    /// <summary>The number of checks for which a rollout may leave the leader without the job. Unlike a timer, it ignores process pauses.</summary>
    public const int GraceChecks = 30;

    private const string Remedy = "Register it on every voter, and run membership-server only as a reader. "
        + "Until then, use 'membership cluster transfer-leader' to choose a voter that has it.";

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private volatile string? _problem;
    private string? _loggedLeader;
    private long _misses;

    /// <summary>The leader that lacks the job, and the remedy; null when none is known to.</summary>
    public string? Problem => _problem;

    /// <summary>Checks the leader's latest report periodically, until the token is cancelled or the replica stops.</summary>
    public async Task RunAsync(ReplicaEngine engine, TimeProvider time, CancellationToken token)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token, engine.Stopped);
        var ticker = new Ticker(Period, time);
        try
        {
            while (await ticker.NextAsync(stop.Token).ConfigureAwait(false))
            {
                if (engine.Cluster.IsLeading) Reset();
                else Check(engine.LeaderStatus);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            Reset();
        }
    }

    /// <summary>Makes one check while this replica does not lead.</summary>
    /// <param name="leader">The leader's status; null when it is unknown.</param>
    public void Check(PeerStatus? leader)
    {
        // The count survives an election, because the next leader may lack the job, too.
        if (leader is null) _problem = null;
        else if (leader.Jobs is null || leader.Jobs.Contains(name)) Reset();
        else if (++_misses > GraceChecks) Report(leader.ReplicaId);
    }

    private void Report(string leader)
    {
        if (leader != _loggedLeader) logger.JobIsNotRunning(name, leader, Remedy);
        (_loggedLeader, _problem) = (leader, $"{name} is not running, because the leader '{leader}' does not have it. {Remedy}");
    }

    private void Reset() => (_misses, _loggedLeader, _problem) = (0, null, null);
}
