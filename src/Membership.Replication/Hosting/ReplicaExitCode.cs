using Membership.Replication.Log;
using Membership.Replication.Storage;
using Microsoft.Extensions.Options;

namespace Membership.Replication;

/// <summary>The exit codes of a process with a replica. They tell a supervisor whether a new start may help.</summary>
/// <remarks>The numbers are those of <c>sysexits.h</c>. Exit code 0 means a requested stop.</remarks>
public static class ReplicaExitCode
{
    /// <summary><c>EX_USAGE</c>: an option or a setting is invalid.</summary>
    public const int WrongUsage = 64;

    /// <summary><c>EX_TEMPFAIL</c>: a restart can help.</summary>
    public const int TryAgain = 75;

    /// <summary><c>EX_CONFIG</c>: an operator must solve the problem before the next start.</summary>
    public const int NeedsOperator = 78;

    // Each switch names every value and has no default. So the compiler requires a decision for each new value.
#pragma warning disable CS8524

    /// <summary>Returns the exit code after a fatal error of this kind.</summary>
    public static int Of(ReplicaFaultKind kind) => kind switch
    {
        ReplicaFaultKind.DiskFull => TryAgain,
        ReplicaFaultKind.DiskSlow => TryAgain,
        ReplicaFaultKind.Internal => TryAgain,
        ReplicaFaultKind.LogFailed => TryAgain,
        ReplicaFaultKind.SnapshotFailed => TryAgain,
        ReplicaFaultKind.ApplyFailed => NeedsOperator,
        ReplicaFaultKind.HistoryLost => NeedsOperator,
        ReplicaFaultKind.Removed => NeedsOperator,
        ReplicaFaultKind.UnsupportedFormat => NeedsOperator,
    };

    /// <summary>Returns the exit code when a replica rejects its data folder for this reason.</summary>
    public static int Of(DataFolderProblem problem) => problem switch
    {
        DataFolderProblem.Locked => TryAgain,
        DataFolderProblem.Damaged => NeedsOperator,
        DataFolderProblem.Empty => NeedsOperator,
        DataFolderProblem.NewerFormat => NeedsOperator,
        DataFolderProblem.OtherCluster => NeedsOperator,
        DataFolderProblem.OtherReplica => NeedsOperator,
        DataFolderProblem.OtherRole => NeedsOperator,
        DataFolderProblem.OtherSecret => NeedsOperator,
        DataFolderProblem.Removed => NeedsOperator,
        DataFolderProblem.Unfinished => NeedsOperator,
        DataFolderProblem.Unusable => NeedsOperator,
    };
#pragma warning restore CS8524

    /// <summary>Returns the exit code after an exception from the start of a replica, or of a host that contains a replica.</summary>
    public static int Of(Exception exception) => exception switch
    {
        null => throw new ArgumentNullException(nameof(exception)),
        ReplicaFaultException e => Of(e.Fault.Kind),

        // A new start can help, because another replica that has a snapshot may run by then.
        DataFolderException { InnerException: SnapshotsLostException } => TryAgain,
        DataFolderException e => Of(e.Problem),
        LogOpenException { InnerException: IOException } => TryAgain,
        LogOpenException or UnsupportedFormatException => NeedsOperator,
        OptionsValidationException or ArgumentException or FormatException => WrongUsage,
        AddressUnavailableException => TryAgain,
        AggregateException { InnerException: { } first } => Of(first),
        _ => TryAgain,
    };
}
