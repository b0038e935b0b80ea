using System.Net;
using Microsoft.AspNetCore.Connections;

namespace Membership.Registry.Admission;

/// <summary>Counts and paces the new connections of an endpoint, for the TCP port and for HTTP alike.</summary>
/// <param name="limits">The connection limits.</param>
/// <param name="handshakes">The queue in which the endpoint's connections wait.</param>
internal sealed class ConnectionAdmission(SourceLimits limits, HandshakeQueue handshakes)
{
    /// <summary>The reason for aborting a connection that exceeds the limits.</summary>
    public const string TooMany = "There are too many connections.";

    public const string WaitedTooLong = "The connection has waited too long for its turn.";

    private const string Evicted = "The place of the connection is needed. It has shown no credential, or is beyond its caller's share.";

    // A longer wait signals overload. After a shorter one, a client that has closed its side may only have finished sending, and still reads the response.
    private static readonly TimeSpan PromptWait = TimeSpan.FromSeconds(1);

    /// <summary>Returns the address of the client; null for a connection without an IP address, which is neither counted nor paced.</summary>
    public static IPAddress? AddressOf(ConnectionContext connection)
    {
        var address = (connection.RemoteEndPoint as IPEndPoint)?.Address;
        return address is { IsIPv4MappedToIPv6: true } ? address.MapToIPv4() : address;
    }

    /// <summary>Runs a connection within the limits. Its <see cref="ConnectionLease"/> is among its features meanwhile.</summary>
    /// <param name="connection">The new connection.</param>
    /// <param name="serve">Performs the handshake, and serves the requests.</param>
    /// <param name="reject">Closes a connection that exceeds the limits, and does not fit in the <see cref="HealthReserve"/> either.</param>
    public async Task AdmitAsync(ConnectionContext connection, ConnectionDelegate serve, ConnectionDelegate reject)
    {
        if (!limits.TryConnect(AddressOf(connection), out var lease, () => connection.Abort(new(Evicted)), mayUseReserve: true))
        {
            await reject(connection).ConfigureAwait(false);
            return;
        }

        using var counted = lease is null ? null : new ConnectionLease(limits, lease);
        connection.Features.Set(counted);
        var mayStart = lease is not { IsInReserve: false } || await WaitToStartAsync(connection).ConfigureAwait(false);
        if (mayStart) await serve(connection).ConfigureAwait(false);
    }

    /// <summary>
    /// Waits in the handshake queue. Returns false, and closes the connection, if the handshake would be wasted on a client that has given up.
    /// </summary>
    public async ValueTask<bool> WaitToStartAsync(ConnectionContext connection)
    {
        var arrivedAt = handshakes.Time.GetTimestamp();
        await handshakes;
        var waited = handshakes.Time.GetElapsedTime(arrivedAt);
        if (waited >= PromptWait) limits.Overload.Raise();
        var hasLeft = connection.ConnectionClosed.IsCancellationRequested && waited >= PromptWait;
        if (waited >= handshakes.WaitMax || hasLeft)
        {
            connection.Abort(new(WaitedTooLong));
            return false;
        }

        connection.Transport = new HandshakePipe(connection.Transport, handshakes);
        return true;
    }
}
