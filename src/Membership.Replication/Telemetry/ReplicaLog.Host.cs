using Microsoft.Extensions.Logging;

namespace Membership.Replication.Telemetry;

// The log events about the host of a replica.
internal static partial class ReplicaLog
{
    /// <summary>Later events of the subscription wait until the call ends.</summary>
    [OperatorAction("Give the calls in the subscriber a time limit. A leadership transfer cancels the call.")]
    [LoggerMessage(212, LogLevel.Warning, "The subscription {Name} has handled revision {Revision} for more than {Seconds} s.")]
    public static partial void SubscriberIsStuck(this ILogger logger, string name, ulong revision, double seconds);

    /// <summary>The work cannot start again on this replica, and may run beside that of the next leader.</summary>
    [OperatorAction("Pass the cancellation token to every call in that code.")]
    [LoggerMessage(213, LogLevel.Warning, "The job or subscription {Name} still runs {Seconds} s after its leadership has ended.")]
    public static partial void JobOutlivesLeadership(this ILogger logger, string name, double seconds);

    /// <summary><see cref="MembershipReplicaOptions.StopHostOnFault"/> is false.</summary>
    [OperatorAction("Remove the cause that the message names, and restart the host.")]
    [LoggerMessage(214, LogLevel.Critical, "The replica cannot start, and the host continues without it. {Reason}")]
    public static partial void HostRunsWithoutReplica(this ILogger logger, string reason, Exception exception);
}
