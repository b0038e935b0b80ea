using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Membership.Replication.Telemetry;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Transport;

/// <summary>
/// Accepts connections, and verifies the callers outside the accept loop. Accepting never throws, because an exception would silently end the Raft package's
/// accept loop.
/// </summary>
internal sealed class RaftListener : IConnectionListener
{
    // The maximum number of unverified connections. It limits the resources that a flood of silent connections can occupy.
    private const int UnknownMax = 64;

    private readonly INetworkListener _listener;
    private readonly TimeProvider _time;
    private readonly RaftHandshake _handshake;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _unknown = new(UnknownMax);
    private readonly Channel<ConnectionContext> _known = Channel.CreateUnbounded<ConnectionContext>();
    private readonly LogThrottle _refusals;
    private readonly Task _accepting;

    /// <param name="listener">The listener of the network.</param>
    /// <param name="handshake">Verifies the caller.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logger">Reports refused connections.</param>
    public RaftListener(INetworkListener listener, RaftHandshake handshake, TimeProvider time, ILogger logger)
    {
        _listener = listener;
        _time = time;
        _refusals = new(LogThrottle.ConnectionPause, time);
        _handshake = handshake;
        _logger = logger;
        _accepting = AcceptAllAsync();
    }

    /// <inheritdoc/>
    public EndPoint EndPoint => _listener.EndPoint;

    /// <inheritdoc/>
    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
    {
        while (await _known.Reader.WaitToReadAsync(cancellationToken))
        {
            if (_known.Reader.TryRead(out var connection)) return connection;
        }

        return null;
    }

    /// <inheritdoc/>
    public async ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        await _stop.CancelAsync();
        _known.Writer.TryComplete();
        _listener.Dispose();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await UnbindAsync();
        await _accepting;
        while (_known.Reader.TryRead(out var connection)) await connection.DisposeAsync();
    }

    private async Task AcceptAllAsync()
    {
        while (await _listener.NextAsync(_time, _logger, _stop.Token) is { } connection)
        {
            await _unknown.WaitAsync(CancellationToken.None);
            _ = WelcomeAsync(connection);
        }
    }

    private async Task WelcomeAsync(INetworkConnection connection)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var remote = connection.RemoteEndPoint;
        try
        {
            var known = await _handshake.AcceptAsync(connection, _stop.Token);
            if (!_known.Writer.TryWrite(known)) await known.DisposeAsync();
        }
        catch (Exception e)
        {
            if (e is HandshakeTimeoutException) _logger.HandshakeSlow(remote, e.Message);
            else if (IsGone(e)) _logger.RaftConnectionGone(remote);
            else if (!_stop.IsCancellationRequested && _refusals.IsDue($"{remote?.Address} {e.Message}"))
                _logger.RaftConnectionRefused(remote, e.Message);

            // The other end can still read this replica's identity after that. It can then log why it was refused.
            connection.Dispose();
        }
        finally
        {
            _unknown.Release();
        }
    }

    // Returns true when the other end closed the connection itself. Such a connection was not refused.
    private static bool IsGone(Exception e) => e is EndOfStreamException || e.GetBaseException() is SocketException;
}

/// <summary>Creates the listener of the Raft package. Each accepted connection has a verified replica of this cluster at the other end.</summary>
internal sealed class RaftListenerFactory(IReplicaNetwork network, IPEndPoint listen, RaftHandshake handshake, TimeProvider time, ILoggerFactory loggers)
    : IConnectionListenerFactory
{
    /// <inheritdoc/>
    /// <remarks>
    /// The package passes the public address of this replica. Behind network address translation (NAT), the replica listens at another address.
    /// </remarks>
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        ValueTask.FromResult<IConnectionListener>(new RaftListener(network.Listen(listen), handshake, time, loggers.CreateLogger<RaftListener>()));
}
