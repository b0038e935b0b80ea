using Microsoft.Extensions.Logging;

namespace Membership.Replication.Telemetry;

// The log events of readers.
internal static partial class ReplicaLog
{
    /// <summary>The reader can copy the log from now on.</summary>
    [LoggerMessage(220, LogLevel.Information, "Added the reader {Replica}.")]
    public static partial void AddedReader(this ILogger logger, string replica);

    /// <summary>The reader stops at its next request.</summary>
    [LoggerMessage(221, LogLevel.Information, "Removed the reader {Replica}.")]
    public static partial void RemovedReader(this ILogger logger, string replica);

    /// <summary>This reader has another source.</summary>
    [LoggerMessage(222, LogLevel.Information, "This reader copies the log from {Source}.")]
    public static partial void CopiesFrom(this ILogger logger, string source);

    /// <summary>This reader tries its next source. Its state ages meanwhile.</summary>
    [OperatorAction("If it recurs, fix the problem in the message and check connectivity to the voters.")]
    [LoggerMessage(223, LogLevel.Warning, "This reader cannot copy the log from {Source}: {Problem}.")]
    public static partial void SourceFails(this ILogger logger, string source, string problem);
}
