using Microsoft.Extensions.Logging;

namespace Membership.Replication.Telemetry;

// The log events about the host of a replica.
internal static partial class ReplicaLog
{
    /// <summary>Later events of the subscription wait until the call ends.</summary>
    [OperatorAction("Add timeouts to the subscriber's calls. Transferring leadership cancels the stuck call.")]
    [LoggerMessage(212, LogLevel.Warning, "The subscription {Name} has been handling revision {Revision} for more than {Seconds} s.")]
    public static partial void SubscriberIsStuck(this ILogger logger, string name, ulong revision, double seconds);

    /// <summary>The work cannot start again on this replica, and may run beside that of the next leader.</summary>
    [OperatorAction("Pass the cancellation token to every call in that code.")]
    [LoggerMessage(213, LogLevel.Warning, "The job or subscription {Name} is still running {Seconds} s after leadership was lost.")]
    public static partial void JobOutlivesLeadership(this ILogger logger, string name, double seconds);

    /// <summary>This host registers the work, but the leader is a server or a host without it.</summary>
    [OperatorAction("Follow the message. See [when the leader lacks a job](../embed/subscriptions.md#when-the-leader-lacks-a-job).")]
    [LoggerMessage(230, LogLevel.Warning, "The job or subscription {Name} is not running, because the leader '{Leader}' does not have it. {Remedy}")]
    public static partial void JobIsNotRunning(this ILogger logger, string name, string leader, string remedy);

    /// <summary><see cref="MembershipReplicaOptions.StopHostOnFault"/> is false.</summary>
    [OperatorAction("Fix the problem in the message, and restart the host.")]
    [LoggerMessage(214, LogLevel.Critical, "The replica cannot start, and the host continues without it. {Reason}")]
    public static partial void HostRunsWithoutReplica(this ILogger logger, string reason, Exception exception);

    /// <summary>Code of the host blocks threads of the pool. See <see cref="MembershipReplicaOptions.ExtraThreadsMax"/>.</summary>
    [LoggerMessage(215, LogLevel.Information, "Work has waited {Milliseconds} ms for the thread pool. Raised its minimum from {Before} to {After} threads.")]
    public static partial void RaisedThreadPoolMinimum(this ILogger logger, long milliseconds, int before, int after);

    /// <summary>Work no longer waits, or the replica stops.</summary>
    [LoggerMessage(216, LogLevel.Information, "Lowered the thread pool minimum from {Before} to {After} threads.")]
    public static partial void LoweredThreadPoolMinimum(this ILogger logger, int before, int after);

    /// <summary>Heartbeats and votes are late, so the cluster may lose its leader.</summary>
    [OperatorAction("Find the host code that blocks threads, or raise `ExtraThreadsMax`. If the host sets `ThreadPoolMinThreads`, raise or remove it.")]
    [LoggerMessage(217, LogLevel.Warning, "The thread pool is starved: work has waited {Milliseconds} ms, and all {Threads} threads are busy.")]
    public static partial void ThreadPoolIsStarved(this ILogger logger, long milliseconds, int threads);

    /// <summary>Until the pauses are short again, a lost leader is replaced more slowly.</summary>
    [LoggerMessage(
        225, LogLevel.Information,
        "The GC paused the process for {Milliseconds} ms. Raised the timeouts to {Times} times their configured values.")]
    public static partial void TimeoutsFollowPauses(this ILogger logger, long milliseconds, int times);

    // Event id 226 is reserved.

    /// <summary>The library depends on details of DotNext, so another version may break its guarantees.</summary>
    [OperatorAction("Remove the host's own reference to another version of DotNext.")]
    [LoggerMessage(218, LogLevel.Error, "This process has loaded DotNext {Loaded}. The guarantees of the library hold only with version {Tested}.")]
    public static partial void RaftPackageIsUntested(this ILogger logger, string loaded, string tested);

    /// <summary>The data folder was empty, and the options list only this replica.</summary>
    [LoggerMessage(219, LogLevel.Information, "Bootstrapping the new cluster {Cluster} in the empty folder {Folder}, with this replica as its only voter.")]
    public static partial void FoundsAlone(this ILogger logger, string cluster, string folder);

    /// <summary>The host has called <c>AddDevelopmentMembership</c>.</summary>
    [OperatorAction("In a deployment, call AddMembership instead, and set the environment to Production.")]
    [LoggerMessage(224, LogLevel.Warning, "This replica is for development: it has no peers, and {Storage}.")]
    public static partial void RunsForDevelopment(this ILogger logger, string storage);
}
