using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Membership.Replication.Certificates;
using Membership.Replication.Peers;
using Membership.Replication.Storage;

namespace Membership.Replication.Transport;

/// <summary>
/// Prepares a new connection for its protocol. The first step is the TLS handshake, if TLS is used. The second step is the exchange of preambles.
/// </summary>
/// <remarks>Closes the connection after a failure. The time limit applies to each of the two steps. Thread-safe.</remarks>
internal static class PeerHandshake
{
    /// <summary>Opens a connection to a peer, then performs the handshake.</summary>
    /// <exception cref="SocketException">The peer refused the connection.</exception>
    /// <exception cref="OperationCanceledException">The connection took too long, or the token was cancelled.</exception>
    /// <inheritdoc cref="ConnectAsync"/>
    public static async Task<PeerLink> OpenAsync(
        PeerAddress peer, PreambleProtocol protocol, PeerIdentity self, ReplicaTls? tls, PeerOptions options, TimeProvider time,
        CancellationToken cancellationToken)
    {
        using var limit = new TimeLimit(options.ConnectTimeout, time, cancellationToken);
        var connection = await options.Network.ConnectAsync(peer.EndPoint, limit.Token).ConfigureAwait(false);
        return await ConnectAsync(connection.OpenStream(), protocol, self, peer.ReplicaId, tls, options.HandshakeTimeout, time, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Performs the handshake as the connecting end.</summary>
    /// <exception cref="IOException">The other end is not the expected replica, is too slow, or has disconnected.</exception>
    /// <exception cref="AuthenticationException">The other end has no valid certificate.</exception>
    public static async Task<PeerLink> ConnectAsync(
        Stream connection,
        PreambleProtocol protocol,
        PeerIdentity self,
        string replicaId,
        ReplicaTls? tls,
        TimeSpan timeout,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        var stream = tls is null ? connection : new SslStream(connection);
        try
        {
            var check = new CertificateCheck(replicaId, TimeProvider.System);
            if (stream is SslStream secured)
                await SecureAsync(check, token => secured.AuthenticateAsClientAsync(tls!.ClientOptions(check), token), timeout, time, cancellationToken).ConfigureAwait(false);
            return new(stream, await Preamble.ConnectAsync(stream, protocol, self, replicaId, timeout, time, cancellationToken).ConfigureAwait(false), protocol);
        }
        catch (IOException e) when (stream is SslStream && RefusedAfterTls(e) is { } refusal)
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            throw refusal;
        }
        catch
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Performs the handshake as the accepting end.</summary>
    /// <inheritdoc cref="ConnectAsync"/>
    public static async Task<PeerLink> AcceptAsync(
        Stream connection,
        IReadOnlyList<PreambleProtocol> protocols,
        PeerIdentity self,
        ReplicaTls? tls,
        TimeSpan timeout,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        var stream = tls is null ? connection : new SslStream(connection);
        try
        {
            var check = new CertificateCheck(null, TimeProvider.System);
            if (stream is SslStream secured)
                await SecureAsync(check, token => secured.AuthenticateAsServerAsync(tls!.ServerOptions(check), token), timeout, time, cancellationToken).ConfigureAwait(false);
            return await Preamble.AcceptAsync(stream, protocols, self, peer => Admit(stream, peer), timeout, time, cancellationToken).ConfigureAwait(false);
        }
        catch (IOException e) when (stream is SslStream && RefusedAfterTls(e) is { } refusal)
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            throw refusal;
        }
        catch
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    // The other end checks this replica's certificate only after the handshake is complete here. If it rejects the certificate, it sends an alert with the
    // reason. The alert can be lost when it closes the connection.
    private static EndOfStreamException? RefusedAfterTls(IOException e)
    {
        if (e.InnerException is { } cause && CertificateCheck.RefusalOf(cause) is { } refusal) return new(refusal, e);
        return e is PreambleCutException ? new($"{e.Message}: the other end is stopping, or rejects this replica's certificate; see its log", e) : null;
    }

    private static void Admit(Stream stream, PeerIdentity peer)
    {
        if (stream is SslStream secured && !ReplicaTls.IsFrom(secured, peer.ReplicaId))
            throw new PreambleException($"{peer} has the certificate of another replica");
    }

    // Replaces the exceptions of .NET, which name neither the certificate nor the cause.
    private static async Task SecureAsync(
        CertificateCheck check, Func<CancellationToken, Task> handshake, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        try
        {
            await Within(timeout, time, handshake, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is AuthenticationException or IOException and not HandshakeTimeoutException)
        {
            var problem = check.Explain(e);
            throw e is IOException ? new EndOfStreamException(problem, e) : new AuthenticationException(problem, e);
        }
    }

    private static async Task Within(TimeSpan timeout, TimeProvider time, Func<CancellationToken, Task> step, CancellationToken cancellationToken)
    {
        using var limit = new TimeLimit(timeout, time, cancellationToken);
        try
        {
            await step(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new HandshakeTimeoutException("TLS", timeout);
        }
    }
}

/// <summary>
/// The other end did not identify itself in time. The reason may be an overloaded machine, a slow network, or a program that is not a replica.
/// </summary>
internal sealed class HandshakeTimeoutException(string step, TimeSpan limit)
    : IOException($"{step} was not complete within {limit.TotalSeconds:0.###} s: the link or one of the machines is slow, or the other end is not a replica");

/// <summary>A connection after its handshake.</summary>
/// <param name="Stream">The stream for the protocol.</param>
/// <param name="Peer">The identity of the other end.</param>
/// <param name="Protocol">The protocol that the connecting end has chosen.</param>
internal sealed record PeerLink(Stream Stream, PeerIdentity Peer, PreambleProtocol Protocol);
