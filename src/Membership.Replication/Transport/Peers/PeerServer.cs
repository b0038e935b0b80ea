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
internal sealed class PeerServer : IPortService, IAsyncDisposable
{
    private static readonly PreambleProtocol[] PeerProtocols = [PreambleProtocol.Peer, PreambleProtocol.Term];
    private static readonly PreambleProtocol[] AllProtocols = [.. PeerProtocols, PreambleProtocol.Raft];

    private readonly IPeerService _service;
    private readonly PeerOptions _options;
    private readonly ILogger _logger;
    private readonly INetworkListener _listener;
    private readonly CancellationTokenSource _stop = new();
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
        _service = service;
        _options = options ?? new();
        _logger = logger ?? NullLogger.Instance;
        time ??= TimeProvider.System;
        Acceptor = new(self, tls, _options, RankOf, time, _logger);
        _endedConnections = new(LogThrottle.ConnectionPause, time);
        _listener = _options.Network.Listen(endPoint);
    }

    /// <summary>The address on which the server listens.</summary>
    public IPEndPoint EndPoint => _listener.EndPoint;

    /// <summary>Accepts the connections. A replica with two addresses uses it for its Raft address, too.</summary>
    public Acceptor Acceptor { get; }

    /// <inheritdoc cref="Acceptor.ConnectionCount"/>
    public int ConnectionCount => Acceptor.ConnectionCount;

    /// <summary>True when this is the replica's only port, so that Raft connections arrive here, too.</summary>
    public bool AcceptsRaft { get; init; }

    /// <summary>Serves a Raft connection after its handshake; null while the replica takes no part in Raft.</summary>
    public Func<INetworkConnection, PeerLink, Task>? Raft { get; set; }

    IReadOnlyList<PreambleProtocol> IPortService.Protocols => AcceptsRaft ? AllProtocols : PeerProtocols;

    /// <summary>Starts accepting connections.</summary>
    public void Start() => _accepting = Acceptor.RunAsync(_listener, this, _stop.Token);

    /// <summary>
    /// Stops listening, closes all connections, and waits until they are closed. Cancels the running calls of the service, but does not wait for them.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (_stop.IsCancellationRequested) return;
        await _stop.CancelAsync().ConfigureAwait(false);
        _listener.Dispose();
        await _accepting.ConfigureAwait(false);
        _stop.Dispose();
    }

    async Task IPortService.ServeAsync(INetworkConnection connection, PeerLink link)
    {
        if (link.Protocol == PreambleProtocol.Raft)
        {
            if (Raft is { } serve) await serve(connection, link).ConfigureAwait(false);
            return;
        }

        if (link.Protocol == PreambleProtocol.Term)
        {
            await TermClient.AnswerAsync(link.Stream, () => _service.Term, _stop.Token).ConfigureAwait(false);
            return;
        }

        var peer = new PeerCallHandler(_service, link.Peer, _logger, _stop.Token);
        await new RpcServer(link.Stream, peer, _options.RequestsPerConnectionMax).RunAsync(_stop.Token).ConfigureAwait(false);
    }

    void IPortService.OnFailure(IPEndPoint? remote, Exception exception)
    {
        if (_endedConnections.IsDue($"{remote?.Address} {exception.Message}")) _logger.PeerConnectionEnded(remote, exception.Message);
    }

    private CallerRank RankOf(string replicaId) =>
        _service.IsMember(replicaId) ? CallerRank.Member : _service.IsReader(replicaId) ? CallerRank.Reader : CallerRank.Stranger;
}
