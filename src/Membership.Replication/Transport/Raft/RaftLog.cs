using System.Net;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Transport;

/// <summary>The log events of Raft connections. They have the ids that the Raft package uses for the same events.</summary>
internal static partial class RaftLog
{
    /// <summary>The id of <see cref="MemberUnavailable"/>.</summary>
    public const int MemberUnavailableId = 74010;

    /// <summary>The id of <see cref="RequestTimedOut"/>.</summary>
    public const int RequestTimedOutId = 74022;

    [LoggerMessage(MemberUnavailableId, LogLevel.Warning, "Cluster member {Member} is unavailable")]
    public static partial void MemberUnavailable(this ILogger logger, EndPoint member);

    [LoggerMessage(RequestTimedOutId, LogLevel.Warning, "A request from {RemoteEndPoint} timed out.")]
    public static partial void RequestTimedOut(this ILogger logger, EndPoint? remoteEndPoint);

    [LoggerMessage(74028, LogLevel.Error, "A request from {RemoteEndPoint} has failed.")]
    public static partial void RequestFailed(this ILogger logger, Exception exception, EndPoint? remoteEndPoint);

    [LoggerMessage(74029, LogLevel.Information, "The connection from {RemoteEndPoint} closed in the middle of a request.")]
    public static partial void ConnectionWasReset(this ILogger logger, EndPoint? remoteEndPoint);
}
