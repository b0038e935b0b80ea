using System.Net.Sockets;

namespace Membership.Client;

/// <summary>The reason why a replica could not be used.</summary>
public enum ConnectionFault
{
    /// <summary>The host runs, but nothing listens at the port.</summary>
    Refused = 0,

    /// <summary>The host's name does not resolve.</summary>
    UnknownHost = 1,

    /// <summary>Connecting timed out.</summary>
    Timeout = 2,

    /// <summary>The host is unreachable, or the connection broke while it was being opened.</summary>
    Unreachable = 3,

    /// <summary>The replica received the request but did not respond.</summary>
    NoAnswer = 4,

    /// <summary>The client uses TLS, but the replica does not.</summary>
    NoTls = 5,

    /// <summary>The TLS handshake failed for a reason other than the certificate.</summary>
    TlsFailed = 6,

    /// <summary>The replica's certificate is from an authority that the client does not trust, or the certificate cannot be verified.</summary>
    CertificateUntrusted = 7,

    /// <summary>The certificate of the replica or of its authority has expired or is not valid yet.</summary>
    CertificateExpired = 8,

    /// <summary>The replica's certificate is for a different name or address.</summary>
    CertificateForOtherName = 9,

    /// <summary>The replica has no vote in its cluster yet, so it serves no requests. Its response did not name another replica that serves requests.</summary>
    NoVote = 10,
}

/// <summary>A replica that could not be used, and the reason.</summary>
/// <param name="Replica">The replica.</param>
/// <param name="Fault">The reason as a value that a program can compare.</param>
/// <param name="Text">The reason in words, as a part of a sentence. The text names the replica.</param>
public sealed record ConnectionFailure(ReplicaEndPoint Replica, ConnectionFault Fault, string Text)
{
    /// <summary>True when a retry cannot help until a setting or a certificate is changed.</summary>
    internal bool IsLasting => Fault is ConnectionFault.NoTls
        or ConnectionFault.CertificateUntrusted or ConnectionFault.CertificateExpired or ConnectionFault.CertificateForOtherName;

    /// <summary>Returns the text.</summary>
    public override string ToString() => Text;

    internal static ConnectionFailure Of(ReplicaEndPoint replica, ConnectionFault fault) => new(replica, fault, fault switch
    {
        ConnectionFault.Refused => $"nothing listens at {replica}",
        ConnectionFault.UnknownHost => $"the name {replica.Host} does not resolve",
        ConnectionFault.Timeout => $"connecting to {replica} timed out",
        ConnectionFault.NoAnswer => $"{replica} did not respond",
        ConnectionFault.NoTls => $"{replica} does not use TLS",
        ConnectionFault.NoVote => $"{replica} has no vote in its cluster",
        _ => $"{replica} cannot be reached",
    });

    internal static ConnectionFailure Of(ReplicaEndPoint replica, SocketException problem) => problem.SocketErrorCode switch
    {
        SocketError.ConnectionRefused => Of(replica, ConnectionFault.Refused),
        SocketError.HostNotFound or SocketError.NoData => Of(replica, ConnectionFault.UnknownHost),
        SocketError.TryAgain => new(replica, ConnectionFault.UnknownHost, $"the name {replica.Host} does not resolve: no name server responds"),
        SocketError.TimedOut => Of(replica, ConnectionFault.Timeout),
        _ => new(replica, ConnectionFault.Unreachable, $"{replica} cannot be reached ({problem.Message})"),
    };
}

/// <summary>Thrown when a request would send a token to another machine in plain text. The request is not sent.</summary>
/// <remarks>May I retry? Only after you set <see cref="MembershipClientOptions.Tls"/> or <see cref="MembershipClientOptions.AllowPlaintextTokens"/>.</remarks>
public sealed class PlaintextTokenException : InvalidOperationException
{
    internal PlaintextTokenException(ReplicaEndPoint replica)
        : base($"The token would be sent to {replica} in plain text: use TLS.")
    {
    }
}
