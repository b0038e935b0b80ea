using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Raft;

/// <summary>Makes a leader that cannot serve give way, and logs why a follower cannot serve.</summary>
/// <param name="cluster">The Raft package's cluster.</param>
/// <param name="watch">Asks the other voters.</param>
/// <param name="fitness">Judges this replica.</param>
/// <param name="leader">Returns the id of the leader; null when none is known.</param>
/// <param name="giveWay">Ends the leadership, if possible by a transfer to the given voter.</param>
/// <param name="logger">The logger.</param>
internal sealed class FitnessWatch(
    ReplicaCluster cluster, VoterWatch watch, Fitness fitness, Func<string?> leader, Func<string?, CancellationToken, Task> giveWay, ILogger logger)
{
    // The number of looks in a row that must find a problem. A new leader may have just started, and the others need a moment to connect to it.
    private const int LooksMin = 5;

    /// <summary>Runs until the token is cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var ticker = new Ticker(watch.Period, cluster.Clock);
        var (hindered, withoutLeader, stoodStill, givingWay) = (0, 0, false, Task.CompletedTask);
        while (await ticker.NextAsync(stop).ConfigureAwait(false))
        {
            watch.Look(stop);
            fitness.Look();

            var leaderId = leader();
            withoutLeader = watch.CanCall(leaderId) ? 0 : withoutLeader + 1;
            if (withoutLeader == LooksMin) logger.CannotCallLeader(leaderId!);
            if (fitness.StandsStill && !stoodStill) logger.ApplyingStandsStill(fitness.Own.AppliedIndex);
            stoodStill = fitness.StandsStill;

            // Giving way can wait for the disk, and the measurements must continue meanwhile.
            var hindrance = cluster.IsElected && givingWay.IsCompleted ? fitness.FindHindrance() : null;
            hindered = hindrance is null ? 0 : hindered + 1;
            if (hindered < LooksMin) continue;
            logger.GivesWay(hindrance!.Cause);
            fitness.OnGivingWay();
            (hindered, givingWay) = (0, giveWay(hindrance.Better, stop));
        }
    }
}
