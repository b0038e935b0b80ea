using System.Net;
using Membership.Replication.Peers;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Transport;

/// <summary>Serves the connections that arrive at one address of a replica.</summary>
internal interface IPortService
{
    /// <summary>The kinds of connections that the address accepts.</summary>
    IReadOnlyList<PreambleProtocol> Protocols { get; }

    /// <summary>Serves a connection after its handshake. The acceptor closes the connection afterwards.</summary>
    Task ServeAsync(INetworkConnection connection, PeerLink link);

    /// <summary>Reports an exception of the handshake or of <see cref="ServeAsync"/>.</summary>
    void OnFailure(IPEndPoint? remote, Exception exception);
}

/// <summary>Accepts the connections of a replica at its one or two addresses, and makes their handshakes. The addresses share all limits.</summary>
/// <remarks>Thread-safe.</remarks>
/// <param name="self">The identity of this replica.</param>
/// <param name="tls">Mutual TLS; null for none.</param>
/// <param name="options">The limits.</param>
/// <param name="rankOf">Returns the rank of a replica by its id.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Reports connections above the limit, and slow handshakes.</param>
internal sealed class Acceptor(PeerIdentity self, ReplicaTls? tls, PeerOptions options, Func<string, CallerRank> rankOf, TimeProvider time, ILogger logger)
{
    // A voter looks like a stranger until the end of its handshake. So handshakes have places of their own, which are shared among the IP addresses.
    private readonly ConnectionPlaces _handshakes = new(options.ConnectionsMax, static _ => CallerRank.Stranger);
    private readonly ConnectionPlaces _identified = new(options.ConnectionsMax, rankOf);
    private readonly LogThrottle _lines = new(LogThrottle.ConnectionPause, time);

    /// <summary>The current number of connections, including those in their handshake.</summary>
    public int ConnectionCount => _handshakes.Count + _identified.Count;

    /// <summary>Accepts connections until the token is cancelled. Then closes these connections, and waits until the service has finished with them.</summary>
    public async Task RunAsync(INetworkListener listener, IPortService service, CancellationToken stop)
    {
        var served = new List<(INetworkConnection Connection, Task Task)>();
        while (await listener.NextAsync(time, logger, stop).ConfigureAwait(false) is { } connection)
        {
            served.RemoveAll(one => one.Task.IsCompleted);
            served.Add((connection, ServeAsync(connection, service, stop)));
        }

        foreach (var (connection, _) in served) connection.Dispose();
        await Task.WhenAll(served.Select(one => one.Task)).ConfigureAwait(false);
    }

    private async Task ServeAsync(INetworkConnection connection, IPortService service, CancellationToken stop)
    {
        var remote = connection.RemoteEndPoint;
        var places = _handshakes;
        Close(places.Take(connection, $"{remote?.Address}"));

        // The handshake must not delay the accept loop.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            var link = await PeerHandshake.AcceptAsync(connection.OpenStream(), service.Protocols, self, tls, options.HandshakeTimeout, time, stop).ConfigureAwait(false);
            var stream = link.Stream;
            await using var disposal = stream.ConfigureAwait(false);
            if (!places.Release(connection)) return;
            places = _identified;
            var lost = places.Take(connection, link.Peer.ReplicaId);
            Close(lost);
            if (lost != connection) await service.ServeAsync(connection, link).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            // A connection that has lost its place was reported then.
            if (!places.Release(connection) || stop.IsCancellationRequested) return;
            if (e is HandshakeTimeoutException) logger.HandshakeSlow(remote, e.Message);
            else service.OnFailure(remote, e);
        }
        finally
        {
            connection.Dispose();
            places.Release(connection);
        }
    }

    private void Close(INetworkConnection? lost)
    {
        if (lost is null) return;
        var remote = lost.RemoteEndPoint;
        lost.Dispose();
        if (_lines.IsDue($"{remote?.Address}")) logger.TooManyPeers(remote, options.ConnectionsMax);
    }
}
