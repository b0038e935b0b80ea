using System.Net;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Transport;

/// <summary>Sends Raft requests to one replica, one at a time. It connects when necessary, and closes the connection after each failure.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class RaftClient : IAsyncDisposable
{
    // When a replica did not answer the last request, callers wait only for a part of the request timeout: the timeout divided by this number. That is long
    // enough for a TLS handshake with its four round trips.
    private const int PatiencePart = 3;

    // Each repetition waits one step longer than the one before. The step is the request timeout divided by PausePart, so all pauses together take less than
    // a third of it. A voter that has crashed then delays no heartbeat for long.
    private const int RepeatsMax = 4;
    private const int PausePart = 20;

    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly Func<TimeSpan> _requestTimeout;
    private readonly Func<bool> _isTooOld;
    private readonly TimeProvider _time;
    private readonly PeerConnector<RaftConnection> _connector;
    private volatile RaftConnection? _connection;
    private volatile bool _isGone;
    private volatile bool _isDisposed;

    /// <param name="to">The Raft address of the replica.</param>
    /// <param name="network">The network between replicas.</param>
    /// <param name="handshake">Verifies the other end.</param>
    /// <param name="requestTimeout">Returns the present time limit of a request. It includes the wait for earlier requests, and the time to connect.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logger">Reports that another program listens at the address.</param>
    public RaftClient(EndPoint to, IReplicaNetwork network, RaftHandshake handshake, Func<TimeSpan> requestTimeout, TimeProvider time, ILogger logger)
    {
        (_requestTimeout, _time, _isTooOld) = (requestTimeout, time, () => handshake.IsTooOld(to));
        var refusals = new LogThrottle(LogThrottle.ConnectionPause, time);

        // On a busy machine, the handshake may take longer than the request timeout. In that case a later request uses the connection.
        _connector = new(ConnectAsync, () => requestTimeout() + RaftHandshake.Limit, () => requestTimeout() / PatiencePart, connection => connection.IsClosed, time);

        async Task<RaftConnection> ConnectAsync(CancellationToken token)
        {
            // If the link has lost the first packet, the next election opens a new connection, which sends a new packet at once. With a longer limit, that
            // election would wait until the operating system repeats the lost packet.
            using var limit = new TimeLimit(requestTimeout(), time, token);
            var connection = await network.ConnectAsync(to, limit.Token).ConfigureAwait(false);
            try
            {
                return await handshake.ConnectAsync(connection, to, token).ConfigureAwait(false);
            }
            catch (Exception e)
            {
                if (e is PreambleException or AuthenticationException && refusals.IsDue(e.Message)) logger.NotTheReplica(to, e.Message);
                connection.Dispose();
                throw;
            }
        }
    }

    /// <summary>Records that a message of the replica has arrived. The next request then waits for a connection as long as usual.</summary>
    public void OnHeard() => _isGone = false;

    /// <summary>Sends a request and returns its answer.</summary>
    /// <param name="request">The request.</param>
    /// <param name="giveUp">Ends the request as its time limit does.</param>
    /// <param name="token">Cancels the request.</param>
    /// <exception cref="IOException">The replica did not answer.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="token"/> was cancelled.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<RaftAnswer> CallAsync(RaftRequest request, CancellationToken giveUp, CancellationToken token)
    {
        using var limit = new TimeLimit(_requestTimeout(), _time, giveUp, token);
        var hasTurn = false;
        try
        {
            await _turn.WaitAsync(limit.Token).ConfigureAwait(false);
            hasTurn = true;
            if (_isTooOld()) throw new IOException("The replica's release is too old.");
            var answer = await SendAsync(request, limit.Token).ConfigureAwait(false);
            _isGone = false;
            return answer;
        }
        catch (Exception e)
        {
            if (hasTurn) await CloseAsync().ConfigureAwait(false);
            token.ThrowIfCancellationRequested();
            _isGone = true;
            throw new IOException(e is OperationCanceledException ? "The replica did not respond in time." : e.Message, e);
        }
        finally
        {
            if (hasTurn) _turn.Release();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        await CloseAsync().ConfigureAwait(false);
        await _connector.DisposeAsync().ConfigureAwait(false);
    }

    // A closed connection does not show that the replica is gone: a proxy may have reloaded, or the replica may have restarted since the last request. Raft
    // allows duplicates, so the request is repeated on a new connection.
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<RaftAnswer> SendAsync(RaftRequest request, CancellationToken limit)
    {
        var repeatsMax = CountRepeats(request);
        for (var repeats = 0; ; repeats++)
        {
            try
            {
                var connection = _connection ??= await _connector.TakeAsync(_isGone, limit).ConfigureAwait(false);
                ObjectDisposedException.ThrowIf(_isDisposed, this);
                return await connection.CallAsync(request, limit).ConfigureAwait(false);
            }
            catch (Exception) when (repeats < repeatsMax && !limit.IsCancellationRequested && !_isDisposed)
            {
                await CloseAsync().ConfigureAwait(false);
                await Task.Delay(repeats * _requestTimeout() / PausePart, _time, limit).ConfigureAwait(false);
            }
        }
    }

    private int CountRepeats(RaftRequest request)
    {
        // The connection is kept only while the replica answers.
        if (_connection is null) return 0;

        // A candidate makes no pause, because the closed connection usually leads to the failed leader.
        return request.IsForVote ? 1 : RepeatsMax;
    }

    private ValueTask CloseAsync() => Interlocked.Exchange(ref _connection, null)?.DisposeAsync() ?? default;
}
