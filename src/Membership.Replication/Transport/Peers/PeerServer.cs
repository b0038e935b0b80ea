using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Membership.Replication.Peers;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Membership.Replication.Transport;

/// <summary>
/// Accepts connections from peers and answers their calls with an <see cref="IPeerService"/>. Invalid input closes only the connection on which it arrives, and
/// is logged in one line.
/// </summary>
/// <remarks>Thread-safe. Call <see cref="Start"/> once.</remarks>
internal sealed class PeerServer : IAsyncDisposable
{
    private static readonly PreambleProtocol[] Protocols = [PreambleProtocol.Peer, PreambleProtocol.Term];
    private static readonly PreambleProtocol[] AllProtocols = [.. Protocols, PreambleProtocol.Raft];

    private readonly PeerIdentity _self;
    private readonly IPeerService _service;
    private readonly ReplicaTls? _tls;
    private readonly PeerOptions _options;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly INetworkListener _listener;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<INetworkConnection, Task> _connections = [];
    private readonly LogThrottle _endedConnections;
    private Task _accepting = Task.CompletedTask;

    /// <summary>Listens, so that <see cref="EndPoint"/> is known, but accepts no connection yet.</summary>
    /// <exception cref="SocketException">The port is in use, or the address does not belong to this machine.</exception>
    public PeerServer(
        IPEndPoint endPoint,
        PeerIdentity self,
        IPeerService service,
        ReplicaTls? tls = null,
        PeerOptions? options = null,
        ILogger? logger = null,
        TimeProvider? time = null)
    {
        _self = self;
        _service = service;
        _tls = tls;
        _options = options ?? new();
        _logger = logger ?? NullLogger.Instance;
        _time = time ?? TimeProvider.System;
        _endedConnections = new(LogThrottle.ConnectionPause, _time);
        _listener = _options.Network.Listen(endPoint);
    }

    /// <summary>The address on which the server listens.</summary>
    public IPEndPoint EndPoint => _listener.EndPoint;

    /// <summary>The current number of connections, including those in their handshake.</summary>
    public int ConnectionCount => _connections.Count;

    /// <summary>True when this is the replica's only port, so that Raft connections arrive here, too.</summary>
    public bool AcceptsRaft { get; init; }

    /// <summary>Serves a Raft connection after its handshake; null while the replica takes no part in Raft.</summary>
    public Func<INetworkConnection, PeerLink, Task>? Raft { get; set; }

    /// <summary>Starts accepting connections.</summary>
    public void Start() => _accepting = AcceptAllAsync();

    /// <summary>
    /// Stops listening, closes all connections, and waits until they are closed. Cancels the running calls of the service, but does not wait for them.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (_stop.IsCancellationRequested) return;
        await _stop.CancelAsync();
        _listener.Dispose();
        await _accepting;
        foreach (var (connection, _) in _connections) connection.Dispose();
        await Task.WhenAll(_connections.Values);
        _stop.Dispose();
    }

    private async Task AcceptAllAsync()
    {
        while (await _listener.NextAsync(_time, _logger, _stop.Token) is { } connection) Serve(connection);
    }

    private void Serve(INetworkConnection connection)
    {
        if (_connections.Count >= _options.ConnectionsMax)
        {
            _logger.TooManyPeers(connection.RemoteEndPoint, _options.ConnectionsMax);
            connection.Dispose();
            return;
        }

        // The task starts only after it was stored, so that it can always remove itself at the end.
        var entered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _connections[connection] = RunAsync(connection, entered.Task);
        entered.SetResult();
    }

    private async Task RunAsync(INetworkConnection connection, Task entered)
    {
        await entered;
        var remote = connection.RemoteEndPoint;
        try
        {
            await CommunicateAsync(connection);
        }
        catch (Exception e)
        {
            if (e is HandshakeTimeoutException) _logger.HandshakeSlow(remote, e.Message);
            else if (!_stop.IsCancellationRequested && _endedConnections.IsDue($"{remote?.Address} {e.Message}"))
                _logger.PeerConnectionEnded(remote, e.Message);
        }
        finally
        {
            connection.Dispose();
            _connections.TryRemove(connection, out _);
        }
    }

    private async Task CommunicateAsync(INetworkConnection connection)
    {
        var protocols = AcceptsRaft ? AllProtocols : Protocols;
        var link = await PeerHandshake.AcceptAsync(connection.OpenStream(), protocols, _self, _tls, _options.HandshakeTimeout, _time, _stop.Token);
        await using var stream = link.Stream;
        if (link.Protocol == PreambleProtocol.Raft)
        {
            if (Raft is { } serve) await serve(connection, link);
            return;
        }

        if (link.Protocol == PreambleProtocol.Term)
        {
            await TermClient.AnswerAsync(stream, () => _service.Term, _stop.Token);
            return;
        }

        var peer = new PeerCallHandler(_service, link.Peer, _logger, _stop.Token);
        await new RpcServer(stream, peer, _options.RequestsPerConnectionMax).RunAsync(_stop.Token);
    }
}
