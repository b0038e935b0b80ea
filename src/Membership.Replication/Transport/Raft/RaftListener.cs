using System.Net;
using System.Net.Sockets;
using Membership.Replication.Peers;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Transport;

/// <summary>Serves the Raft connections of members until it is disposed.</summary>
internal sealed class RaftListener : IPortService, IAsyncDisposable
{
    private readonly INetworkListener? _listener;
    private readonly RaftHandshake _handshake;
    private readonly Func<RaftConnection, CancellationToken, Task> _serve;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stop = new();
    private readonly LogThrottle _refusals;
    private readonly Task _accepting;

    /// <param name="acceptor">Accepts the connections of this replica.</param>
    /// <param name="listener">The listener at the Raft address; null when the connections arrive at the peer server.</param>
    /// <param name="handshake">Verifies the caller.</param>
    /// <param name="serve">Serves a verified connection, which is closed afterwards.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logger">Reports refused connections.</param>
    public RaftListener(
        Acceptor acceptor, INetworkListener? listener, RaftHandshake handshake, Func<RaftConnection, CancellationToken, Task> serve, TimeProvider time,
        ILogger logger)
    {
        (_listener, _handshake, _serve, _logger) = (listener, handshake, serve, logger);
        _refusals = new(LogThrottle.ConnectionPause, time);
        _accepting = listener is null ? Task.CompletedTask : acceptor.RunAsync(listener, this, _stop.Token);
    }

    /// <summary>The address of the listener, with the actual port.</summary>
    public IPEndPoint EndPoint => _listener?.EndPoint ?? throw new InvalidOperationException("The peer server listens.");

    /// <inheritdoc/>
    public IReadOnlyList<PreambleProtocol> Protocols { get; } = [PreambleProtocol.Raft];

    /// <inheritdoc/>
    public async Task ServeAsync(INetworkConnection connection, PeerLink link)
    {
        if (_stop.IsCancellationRequested || !IsAccepted(connection, link.Peer)) return;
        var verified = new RaftConnection(connection, link);
        await using var disposal = verified.ConfigureAwait(false);
        await _serve(verified, _stop.Token).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public void OnFailure(IPEndPoint? remote, Exception exception)
    {
        // A connection that the other end has closed itself was not refused.
        if (exception is EndOfStreamException || exception.GetBaseException() is SocketException) _logger.RaftConnectionGone(remote);
        else if (_refusals.IsDue($"{remote?.Address} {exception.Message}")) _logger.RaftConnectionRefused(remote, exception.Message);
    }

    /// <summary>Stops listening, and ends all connections. The method can be called several times.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        _listener?.Dispose();
    }

    /// <summary>Stops as <see cref="DisposeAsync"/> does, and then waits for the requests that are being answered.</summary>
    public async ValueTask DrainAsync()
    {
        await DisposeAsync().ConfigureAwait(false);
        await _accepting.ConfigureAwait(false);
    }

    private bool IsAccepted(INetworkConnection connection, PeerIdentity caller)
    {
        try
        {
            _handshake.Verify(caller);
            return true;
        }
        catch (Exception e)
        {
            OnFailure(connection.RemoteEndPoint, e);
            return false;
        }
    }
}
