namespace Membership.Replication;

/// <summary>
/// The reason why a replica stopped for good. The replica no longer takes part in the cluster, and serves no requests. The process should end with the exit
/// code that <see cref="ReplicaExitCode"/> returns for the kind.
/// </summary>
/// <param name="Kind">The kind of the fatal error.</param>
/// <param name="Message">A sentence for the operator.</param>
/// <param name="Exception">The exception that caused the fatal error; null for none.</param>
public sealed record ReplicaFault(ReplicaFaultKind Kind, string Message, Exception? Exception = null)
{
    /// <summary>The stable name of the kind, such as <c>disk_slow</c>.</summary>
    public string Code => Kind switch
    {
        ReplicaFaultKind.UnsupportedFormat => "unsupported_format",
        ReplicaFaultKind.LogFailed => "log_failed",
        ReplicaFaultKind.DiskSlow => "disk_slow",
        ReplicaFaultKind.DiskFull => "disk_full",
        ReplicaFaultKind.SnapshotFailed => "snapshot_failed",
        ReplicaFaultKind.ApplyFailed => "apply_failed",
        ReplicaFaultKind.Removed => "removed",
        ReplicaFaultKind.HistoryLost => "history_lost",
        _ => "internal_error",
    };
}

/// <summary>The kinds of fatal errors that stop a replica permanently.</summary>
public enum ReplicaFaultKind
{
    /// <summary>
    /// <c>unsupported_format</c>: the log or a snapshot needs a newer version of the library. Start the replica again with that version.
    /// </summary>
    UnsupportedFormat,

    /// <summary><c>log_failed</c>: the log cannot be read or written.</summary>
    LogFailed,

    /// <summary><c>disk_slow</c>: a write to the disk took longer than <see cref="MembershipReplicaOptions.DiskWaitLimitMs"/>.</summary>
    DiskSlow,

    /// <summary><c>disk_full</c>: there is no disk space for the log or a snapshot. Free some space, then start the replica again.</summary>
    DiskFull,

    /// <summary><c>snapshot_failed</c>: a snapshot cannot be written.</summary>
    SnapshotFailed,

    /// <summary><c>apply_failed</c>: the state machine threw an exception. This is a defect: report it, with the log.</summary>
    ApplyFailed,

    /// <summary><c>removed</c>: the cluster has removed this replica.</summary>
    Removed,

    /// <summary>
    /// <c>internal_error</c>: a part of the replica failed unexpectedly, or there was not enough memory. If there was enough memory, this is a defect:
    /// report it.
    /// </summary>
    Internal,

    /// <summary>
    /// <c>history_lost</c>: the leader lacks changes that were committed here. Keep this data folder: it may be the last one that contains these changes.
    /// </summary>
    HistoryLost,
}

/// <summary>
/// The replica cannot run. <see cref="Fault"/> contains the reason, and <see cref="ReplicaExitCode"/> tells whether a new start may help.
/// </summary>
public sealed class ReplicaFaultException : Exception
{
    /// <summary>Creates the exception for a fatal error.</summary>
    public ReplicaFaultException(ReplicaFault fault)
        : base(fault?.Message, fault?.Exception)
    {
        ArgumentNullException.ThrowIfNull(fault);
        Fault = fault;
    }

    /// <summary>The fatal error that stopped the replica.</summary>
    public ReplicaFault Fault { get; }
}

/// <summary>
/// The operation was not completed in time: there is no leader or no majority, or the replica has stopped. The caller may retry. A requested change of the
/// cluster may still have been made.
/// </summary>
public sealed class ReplicaUnavailableException(string message, Exception? innerException = null) : Exception(message, innerException);
