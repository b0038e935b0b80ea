using Membership.Replication.Log;
using Membership.Snapshots;

namespace Membership.Replication.Offline;

/// <summary>
/// A file or folder of a stopped replica cannot be read, restored or recovered. Retrying helps only after <see cref="OfflineProblem.FolderLocked"/>. A
/// failed operation has changed nothing, unless a restore or recovery was interrupted. After an interruption, the next attempt to read the folder reports
/// <see cref="OfflineProblem.FolderUnfinished"/>.
/// </summary>
public sealed class OfflineException : Exception
{
    /// <summary>Creates an exception. The message should name the file or folder. Line breaks in the message are replaced with spaces.</summary>
    public OfflineException(OfflineProblem problem, string message, Exception? innerException = null)
        : base(message.ReplaceLineEndings(" "), innerException) => Problem = problem;

    /// <summary>The kind of problem.</summary>
    public OfflineProblem Problem { get; }

    /// <summary>The stable name of the problem, such as <c>log_damaged</c>.</summary>
    public string Code => Problem switch
    {
        OfflineProblem.FolderMissing => "folder_missing",
        OfflineProblem.FolderEmpty => "folder_empty",
        OfflineProblem.FolderNotEmpty => "folder_not_empty",
        OfflineProblem.FolderLocked => "folder_locked",
        OfflineProblem.FolderDamaged => "folder_damaged",
        OfflineProblem.FolderUnfinished => "folder_unfinished",
        OfflineProblem.FolderRemoved => "folder_removed",
        OfflineProblem.FolderDiverged => "folder_diverged",
        OfflineProblem.LogDamaged => "log_damaged",
        OfflineProblem.SnapshotDamaged => "snapshot_damaged",
        OfflineProblem.NewerFormat => "newer_format",
        OfflineProblem.RevisionGone => "revision_gone",
        OfflineProblem.RevisionAhead => "revision_ahead",
        OfflineProblem.OtherSecret => "other_secret",
        OfflineProblem.ApplyFailed => "apply_failed",
        _ => "io_failed",
    };

    /// <summary>Runs a function, and converts exceptions about unusable files into an <see cref="OfflineException"/>.</summary>
    internal static T Guard<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (Translate(e) is { } known)
        {
            throw known;
        }
    }

    /// <inheritdoc cref="Guard{T}(Func{T})"/>
    internal static async Task<T> GuardAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await work().ConfigureAwait(false);
        }
        catch (Exception e) when (Translate(e) is { } known)
        {
            throw known;
        }
    }

    private static OfflineException? Translate(Exception e) => e switch
    {
        OfflineException => null,
        LogOpenException => new(OfflineProblem.LogDamaged, e.Message, e),
        SnapshotFormatException => new(OfflineProblem.SnapshotDamaged, e.Message, e),
        UnsupportedFormatException => new(OfflineProblem.NewerFormat, e.Message, e),
        DataFolderException { Problem: DataFolderProblem.Locked } => new(OfflineProblem.FolderLocked, e.Message, e),
        DataFolderException { Problem: DataFolderProblem.Unusable, InnerException: { } cause } => Translate(cause),
        ReplicaFaultException { Fault: { Kind: ReplicaFaultKind.DiskFull, Exception: { } cause } } => Translate(cause),
        IOException or UnauthorizedAccessException => new(OfflineProblem.IoFailed, e.Message, e),
        _ => null,
    };
}

/// <summary>The reason why a stopped replica's data folder or a snapshot file cannot be read, restored or recovered.</summary>
public enum OfflineProblem
{
    /// <summary><c>folder_missing</c>: the folder does not exist.</summary>
    FolderMissing,

    /// <summary><c>folder_empty</c>: no replica was ever started on the folder, or no entry was ever applied.</summary>
    FolderEmpty,

    /// <summary><c>folder_not_empty</c>: the folder for a new replica already contains the files of another replica.</summary>
    FolderNotEmpty,

    /// <summary><c>folder_locked</c>: a process has the folder open.</summary>
    FolderLocked,

    /// <summary><c>folder_damaged</c>: the file that describes the owner or the file that contains the voters is missing or damaged.</summary>
    FolderDamaged,

    /// <summary><c>folder_unfinished</c>: a restore or a recovery into the folder was interrupted. Run the same command again to finish it.</summary>
    FolderUnfinished,

    /// <summary><c>folder_removed</c>: the cluster has removed the replica.</summary>
    FolderRemoved,

    /// <summary><c>folder_diverged</c>: the state in the folder differs from the majority's state.</summary>
    FolderDiverged,

    /// <summary><c>log_damaged</c>: a file of the log is missing or damaged.</summary>
    LogDamaged,

    /// <summary><c>snapshot_damaged</c>: a snapshot file is incomplete, does not match its checksums, or is not a snapshot.</summary>
    SnapshotDamaged,

    /// <summary><c>newer_format</c>: a newer version of the library wrote the file.</summary>
    NewerFormat,

    /// <summary><c>revision_gone</c>: the files do not reach back to the revision.</summary>
    RevisionGone,

    /// <summary><c>revision_ahead</c>: the requested revision is newer than the last one in the files.</summary>
    RevisionAhead,

    /// <summary><c>io_failed</c>: a file cannot be read or written. The message contains the reason.</summary>
    IoFailed,

    /// <summary><c>other_secret</c>: the tokens of the state need another cluster secret.</summary>
    OtherSecret,

    /// <summary><c>apply_failed</c>: the state machine threw an exception. The message names the log index and the last good revision.</summary>
    ApplyFailed,
}
