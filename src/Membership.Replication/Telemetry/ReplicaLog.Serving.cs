using Microsoft.Extensions.Logging;

namespace Membership.Replication.Telemetry;

// The log events of a running replica that cannot serve.
internal static partial class ReplicaLog
{
    /// <summary>Each change needs a write on a majority of the voters, so changes are slow, and so is the next election.</summary>
    [OperatorAction("Check the voters' disks. The timeouts return to normal when write latency drops.")]
    [LoggerMessage(202, LogLevel.Warning, "A majority of the voters needs {Milliseconds} ms for a write. Raised the timeouts to {Times} times their configured values.")]
    public static partial void TimeoutsFollowDisks(this ILogger logger, long milliseconds, int times);

    /// <summary>No leader has sent a request for an election timeout. Repeated attempts are logged every ten seconds.</summary>
    [LoggerMessage(203, LogLevel.Information, "No leader sends requests in term {Term}. This replica asks for pre-votes.")]
    public static partial void AsksForPreVotes(this ILogger logger, long term);

    /// <summary>Changes make no progress through this leader. It lets the others stand for election first.</summary>
    [OperatorAction("Check the link or disk named in the message. A healthy, connected majority keeps serving clients.")]
    [LoggerMessage(204, LogLevel.Warning, "This replica is stepping down as leader, because {Cause}.")]
    public static partial void GivesWay(this ILogger logger, string cause);

    /// <summary>This replica can neither forward changes nor confirm reads, and is not ready.</summary>
    [OperatorAction("Check firewalls, routes and the MTU from this replica to the leader's peer address.")]
    [LoggerMessage(205, LogLevel.Warning, "The leader {Leader} does not respond to calls or large writes from this replica.")]
    public static partial void CannotCallLeader(this ILogger logger, string leader);

    /// <summary>This replica answers no linearizable reads, and is not ready.</summary>
    [OperatorAction("If it persists, check the disk and connectivity from the leader. A replica that is fetching a large snapshot recovers on its own.")]
    [LoggerMessage(206, LogLevel.Warning, "Entries are pending, but this replica has stopped applying at index {Index}.")]
    public static partial void ApplyingStandsStill(this ILogger logger, long index);

    /// <summary>This voter answers late, and gives way as the leader.</summary>
    [OperatorAction("Check this replica's disk.")]
    [LoggerMessage(207, LogLevel.Warning, "This voter needs {Milliseconds} ms for a write, and a majority has much faster disks.")]
    public static partial void WritesSlowly(this ILogger logger, long milliseconds);
}
