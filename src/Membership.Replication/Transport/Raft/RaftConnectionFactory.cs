using System.Collections.Concurrent;
using System.Net;
using System.Security.Authentication;
using Membership.Replication.Telemetry;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Transport;

/// <summary>Opens the Raft package's connections, and verifies the replica at the other end.</summary>
/// <param name="network">The network between replicas.</param>
/// <param name="handshake">Verifies the other end.</param>
/// <param name="isGone">Returns whether the last request to an address failed.</param>
/// <param name="requestTimeout">Returns the present timeout of a Raft request. It includes the time to connect.</param>
/// <param name="ballot">Records the votes that are requested and granted.</param>
/// <param name="time">The clock.</param>
/// <param name="loggers">Reports addresses where another program listens.</param>
internal sealed class RaftConnectionFactory(
    IReplicaNetwork network, RaftHandshake handshake, Func<EndPoint, bool> isGone, Func<TimeSpan> requestTimeout, Ballot ballot, TimeProvider time,
    ILoggerFactory loggers)
    : IConnectionFactory, IAsyncDisposable
{
    // When a replica did not answer the last request, callers wait only for a part of the request timeout: the timeout divided by this number. That is long
    // enough for a TLS handshake with its four round trips.
    private const int PatiencePart = 3;

    private readonly ILogger _logger = loggers.CreateLogger<RaftConnectionFactory>();
    private readonly ConcurrentDictionary<EndPoint, PeerConnector> _connectors = [];
    private readonly LogThrottle _refusals = new(LogThrottle.ConnectionPause, time);
    private volatile bool _isDisposed;

    /// <inheritdoc/>
    public async ValueTask<ConnectionContext> ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);

        // On a busy machine, the handshake may take longer than the request timeout. In that case a later request uses the connection.
        var connector = _connectors.GetOrAdd(
            endpoint, to => new(token => ConnectAndVerifyAsync(to, token), limit: requestTimeout() + RaftHandshake.Limit,
                patience: requestTimeout() / PatiencePart, isClosed: connection => ((RaftConnection)connection).IsClosed, time));
        var connection = await ballot.ConnectAsync(TakeAsync, cancellationToken);
        BallotTransport.Observe(connection, endpoint, ballot, ReopenIfClosedAsync);
        return connection;

        async Task<RaftConnection> TakeAsync(CancellationToken token) => (RaftConnection)await connector.TakeAsync(isGone(endpoint), token);

        // A follower does not use its connections between elections, so the package does not notice that a voter has restarted. A request on the closed
        // connection would fail, and the next attempt would come one election timeout later.
        async Task ReopenIfClosedAsync(CancellationToken token)
        {
            if (connection.IsClosed) await connection.ContinueOnAsync(await TakeAsync(token));
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        foreach (var connector in _connectors.Values) await connector.DisposeAsync();
    }

    private async Task<ConnectionContext> ConnectAndVerifyAsync(EndPoint to, CancellationToken token)
    {
        var connection = await OpenAsync(to, token);
        try
        {
            return await handshake.ConnectAsync(connection, to, token);
        }
        catch (Exception e)
        {
            if (e is PreambleException or AuthenticationException && _refusals.IsDue($"{to} {e.Message}")) _logger.NotTheReplica(to, e.Message);
            connection.Dispose();
            throw;
        }
    }

    // The time limit for opening a connection is one request timeout. If the link has lost the first packet, the next election opens a new one,
    // which sends a new packet at once. With a longer limit, that election would wait until the operating system repeats the lost packet.
    private async ValueTask<INetworkConnection> OpenAsync(EndPoint to, CancellationToken token)
    {
        using var limit = new TimeLimit(requestTimeout(), time, token);
        return await network.ConnectAsync(to, limit.Token);
    }
}
