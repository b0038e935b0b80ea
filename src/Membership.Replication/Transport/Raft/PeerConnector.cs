namespace Membership.Replication.Transport;

/// <summary>
/// Connects to one replica, with one attempt at a time. An attempt continues even if its caller stops waiting. The next caller waits for the same attempt or
/// receives its connection.
/// </summary>
/// <remarks>
/// During an election, a replica sends several requests in a row to every voter. Without this class, each request to an
/// unreachable host would take the whole request timeout. With it, only the first request takes that long. When the host can be reached again, the running
/// attempt or a new one connects to it. Thread-safe.
/// </remarks>
/// <typeparam name="T">The type of a connection.</typeparam>
/// <param name="connect">Connects. Its token is cancelled when the limit is reached.</param>
/// <param name="limit">Returns the longest time for an attempt.</param>
/// <param name="patience">Returns the time for which callers wait when the replica did not answer the last request. It is measured from the start of the
/// attempt.</param>
/// <param name="isClosed">Returns whether the other end has closed an unused connection.</param>
/// <param name="time">The clock.</param>
internal sealed class PeerConnector<T>(
    Func<CancellationToken, Task<T>> connect, Func<TimeSpan> limit, Func<TimeSpan> patience, Func<T, bool> isClosed, TimeProvider time)
    : IAsyncDisposable
    where T : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _sync = new();
    private Attempt? _attempt;

    /// <summary>Returns a connection that only this caller uses.</summary>
    /// <param name="isGone">True when the last request to the replica failed. In this case the caller waits only for a short time.</param>
    /// <param name="token">Ends the wait, not the attempt.</param>
    /// <exception cref="IOException">The attempt took too long. Other exceptions of <c>connect</c> are passed on.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<T> TakeAsync(bool isGone, CancellationToken token)
    {
        while (true)
        {
            var attempt = Join(out var isOwn);
            var connection = await WaitAsync(attempt, isGone, token).ConfigureAwait(false);
            if (!Claim(attempt)) continue;
            if (isOwn || !IsStale(attempt, connection)) return connection;
            await connection.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        Attempt? last;
        lock (_sync) last = _attempt;
        if (last is null) return;
        await ((Task)last.Connection).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (last.Connection.IsCompletedSuccessfully && Claim(last)) await last.Connection.Result.DisposeAsync().ConfigureAwait(false);
    }

    private async Task<T> WaitAsync(Attempt attempt, bool isGone, CancellationToken token)
    {
        if (!isGone) return await attempt.Connection.WaitAsync(token).ConfigureAwait(false);
        var left = patience() - time.GetElapsedTime(attempt.Begun);
        try
        {
            return await attempt.Connection.WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, time, token).ConfigureAwait(false);
        }
        catch (TimeoutException e)
        {
            throw new IOException("The replica did not respond to the last request and cannot be reached now.", e);
        }
    }

    // An unused connection of an earlier attempt is stale when the other end has closed it. It is also stale after a long time, because another replica may
    // have the address by then.
    private bool IsStale(Attempt attempt, T connection) =>
        isClosed(connection) || time.GetElapsedTime(attempt.Begun) > 2 * limit();

    private Attempt Join(out bool isOwn)
    {
        lock (_sync)
        {
            isOwn = _attempt is null;
            if (_attempt is not null) return _attempt;
            _attempt = new(time.GetTimestamp(), ConnectAsync());
            _ = ObserveAsync(_attempt.Connection);
            return _attempt;
        }
    }

    private bool Claim(Attempt attempt)
    {
        lock (_sync)
        {
            if (_attempt != attempt) return false;
            _attempt = null;
            return true;
        }
    }

    private async Task<T> ConnectAsync()
    {
        // The caller holds the lock, so the work continues on another thread.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        using var limited = new TimeLimit(limit(), time, _stop.Token);
        try
        {
            return await connect(limited.Token).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            lock (_sync) _attempt = null;
            if (e is OperationCanceledException) throw new IOException("The connection was not made in time, or was cancelled.", e);
            throw;
        }
    }

    // Marks a failure as observed, because all callers may have stopped waiting.
    private static async Task ObserveAsync(Task connection) => await connection.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private sealed record Attempt(long Begun, Task<T> Connection);
}
