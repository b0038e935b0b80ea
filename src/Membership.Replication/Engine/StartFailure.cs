using System.Net.Sockets;
using Membership.Replication.Log;
using Membership.Replication.Maintenance;
using Membership.Replication.Storage;

namespace Membership.Replication;

/// <summary>The replica cannot listen at its address: the address is in use, or does not belong to this machine. Another start may succeed.</summary>
public sealed class AddressUnavailableException : IOException
{
    /// <summary>Creates the exception with a message that contains the addresses and the reason.</summary>
    public AddressUnavailableException(string message, Exception? innerException = null)
        : base(message, innerException)
    {
    }
}

/// <summary>Translates exceptions that end the start, such as those of sockets and files, into the exceptions of the library.</summary>
internal static class StartFailure
{
    /// <summary>Returns the library's exception; null when callers should receive the original exception, because it is documented.</summary>
    /// <param name="exception">The exception that ended the start.</param>
    /// <param name="options">The replica's options.</param>
    public static Exception? Translate(Exception exception, MembershipReplicaOptions options) => exception switch
    {
        ReplicaFaultException or DataFolderException or LogOpenException or ArgumentException or OperationCanceledException => null,
        UnsupportedFormatException => new ReplicaFaultException(new(ReplicaFaultKind.UnsupportedFormat, exception.Message, exception)),
        LogFailedException e => new ReplicaFaultException(LogMonitor.FaultOf(e)),
        _ when exception.GetBaseException() is SocketException e => OfAddress(e, exception, options),
        IOException or UnauthorizedAccessException => DataFolderException.ForFile(exception, options.DataFolder),
        _ => new ReplicaFaultException(new(ReplicaFaultKind.Internal, exception.Message, exception)),
    };

    private static AddressUnavailableException OfAddress(SocketException cause, Exception exception, MembershipReplicaOptions options) => new(
        $"The replica cannot listen at {options.RaftListen}{(options.HasOneAddress ? "" : $" (Raft) and {options.PeerListen} (peers)")}: {cause.Message}. "
            + "Free the address, or wait until this machine has it.",
        exception);
}
