namespace Membership.Pilot;

/// <summary>A state file, or an option of the import, is invalid. The message is one line. It contains neither secrets nor text of the file.</summary>
public sealed class PilotStateException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="problem">The reason.</param>
    /// <param name="message">One line for the operator.</param>
    /// <param name="innerException">The cause, if there is one.</param>
    public PilotStateException(PilotStateProblem problem, string message, Exception? innerException = null)
        : base(message, innerException) => Problem = problem;

    /// <summary>The reason.</summary>
    public PilotStateProblem Problem { get; }
}

/// <summary>The reasons of a <see cref="PilotStateException"/>. The names are stable.</summary>
public enum PilotStateProblem
{
    /// <summary>The file is not valid JSON, or a field has the wrong type.</summary>
    Damaged,

    /// <summary>The file is empty, or truncated.</summary>
    Truncated,

    /// <summary>The file belongs to another program.</summary>
    Foreign,

    /// <summary>The file has a version that this release does not know.</summary>
    Newer,

    /// <summary>The file was changed after the registry had written it. <see cref="PilotImportOptions.IgnoreChecksum"/> accepts such a file.</summary>
    ChecksumWrong,

    /// <summary>The file exceeds an import or state machine limit.</summary>
    TooLarge,

    /// <summary>An entry of <see cref="PilotImportOptions.Owners"/> does not fit the file.</summary>
    OwnerInvalid,

    /// <summary>An entry of <see cref="PilotImportOptions.Keys"/> does not fit the file.</summary>
    KeyInvalid,

    /// <summary>A restriction cannot be carried over, and <see cref="PilotImportOptions.AcceptWiderAccess"/> is not set.</summary>
    WiderAccess,
}
