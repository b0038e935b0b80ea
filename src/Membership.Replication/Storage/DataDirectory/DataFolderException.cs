using Membership.Replication.Telemetry;

namespace Membership.Replication;

/// <summary>
/// A replica cannot start on its data folder. Nothing was changed. The message says what to correct. <see cref="ReplicaExitCode"/> tells whether a restart
/// can help without a correction.
/// </summary>
public sealed class DataFolderException : Exception
{
    /// <summary>Creates an exception for a folder. The message should describe the problem and what to do.</summary>
    public DataFolderException(DataFolderProblem problem, string folder, string message, Exception? innerException = null)
        : base($"{CodeOf(problem)}: '{folder}': {message}", innerException)
    {
        Problem = problem;
        Folder = folder;
    }

    /// <summary>The kind of problem.</summary>
    public DataFolderProblem Problem { get; }

    /// <summary>The full path of the folder.</summary>
    public string Folder { get; }

    /// <summary>The stable name of the problem, such as <c>folder_other_cluster</c>.</summary>
    public string Code => CodeOf(Problem);

    /// <summary>Creates the exception for a missing or damaged file directly in the data folder.</summary>
    /// <param name="file">The full path of the file.</param>
    /// <param name="reason">The problem, as a clause without a full stop.</param>
    /// <param name="innerException">The cause, if there is one.</param>
    internal static DataFolderException ForDamaged(string file, string reason, Exception? innerException = null) => new(
        DataFolderProblem.Damaged,
        Path.GetDirectoryName(file)!,
        $"its file '{Path.GetFileName(file)}': {reason}. {Log.LogOpenException.AfterDamage}",
        innerException);

    /// <summary>Returns the exception for a file of the data folder that cannot be read or written.</summary>
    internal static Exception ForFile(Exception cause, string folder) =>
        DiskFull.KindOf(cause, ReplicaFaultKind.Internal) == ReplicaFaultKind.DiskFull
            ? new ReplicaFaultException(new(
                ReplicaFaultKind.DiskFull, $"'{folder}': {cause.Message.TrimEnd('.')}. Free some space, then start the replica again.", cause))
            : new DataFolderException(
                DataFolderProblem.Unusable,
                folder,
                $"{cause.Message.TrimEnd('.')}. Let this account read and write it, on a file system that takes writes.",
                cause);

    private static string CodeOf(DataFolderProblem problem) => problem switch
    {
        DataFolderProblem.OtherCluster => "folder_other_cluster",
        DataFolderProblem.OtherReplica => "folder_other_replica",
        DataFolderProblem.OtherSecret => "folder_other_secret",
        DataFolderProblem.OtherRole => "folder_other_role",
        DataFolderProblem.NewerFormat => "folder_newer_format",
        DataFolderProblem.Empty => "folder_empty",
        DataFolderProblem.Locked => "folder_locked",
        DataFolderProblem.Removed => "folder_removed",
        DataFolderProblem.Unfinished => "folder_unfinished",
        DataFolderProblem.Unusable => "folder_unusable",
        _ => "folder_damaged",
    };
}

/// <summary>Why a replica rejects a data folder.</summary>
public enum DataFolderProblem
{
    /// <summary><c>folder_other_cluster</c>: the folder belongs to a replica of another cluster.</summary>
    OtherCluster,

    /// <summary><c>folder_other_replica</c>: the folder belongs to another replica of this cluster.</summary>
    OtherReplica,

    /// <summary><c>folder_other_secret</c>: the folder was created with another cluster secret.</summary>
    OtherSecret,

    /// <summary><c>folder_newer_format</c>: a newer version of the library wrote the folder.</summary>
    NewerFormat,

    /// <summary><c>folder_damaged</c>: a file of the replica is missing or damaged.</summary>
    Damaged,

    /// <summary><c>folder_empty</c>: the folder is empty, the replica is the only one of its cluster, and <c>Bootstrap</c> is not set.</summary>
    Empty,

    /// <summary><c>folder_locked</c>: another process has the folder open.</summary>
    Locked,

    /// <summary><c>folder_removed</c>: the cluster has removed the replica.</summary>
    Removed,

    /// <summary><c>folder_unfinished</c>: a restore or a recovery into the folder was interrupted. Run the same command again to finish it.</summary>
    Unfinished,

    /// <summary><c>folder_unusable</c>: the folder cannot be read or written, because of its permissions or a read-only file system.</summary>
    Unusable,

    /// <summary><c>folder_other_role</c>: a reader was started on the folder of a voter, or a voter on the folder of a reader.</summary>
    OtherRole,
}
