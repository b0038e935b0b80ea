namespace Membership.Client;

/// <summary>
/// Ends the wait for a request when its time limit has passed or the caller cancels the request. The limit applies to all attempts together.
/// </summary>
/// <remarks>
/// Most requests only wait for an answer. They need neither a timer nor a <see cref="CancellationTokenSource"/> of their own. Thread-safe, but only the
/// waiting caller may call <see cref="Dispose"/>.
/// </remarks>
internal sealed class RequestDeadline : IExpiring, IDisposable
{
    private readonly Lock _gate = new();
    private CancellationTokenRegistration _ofCaller;
    private CancellationTokenSource? _source;
    private PendingAnswer? _awaited;
    private bool _isOver;

    /// <param name="limit">The time limit for the request.</param>
    /// <param name="queue">The queue for deadlines with the usual time limit. A deadline with any other limit has its own timer.</param>
    /// <param name="cancel">The caller's token.</param>
    public static RequestDeadline Start(TimeSpan limit, DeadlineQueue queue, CancellationToken cancel)
    {
        var deadline = new RequestDeadline();
        if (limit == queue.Limit) queue.Add(deadline);
        else deadline._source = deadline.CreateSource(limit, queue.Time);
        if (cancel.CanBeCanceled) deadline._ofCaller = cancel.UnsafeRegister(static self => ((RequestDeadline)self!).Expire(), deadline);
        return deadline;
    }

    bool IExpiring.IsWaiting => !Volatile.Read(ref _isOver);

    // A source with its own timer is cancelled shortly before it calls Expire.
    public bool IsOver => Volatile.Read(ref _isOver) || Volatile.Read(ref _source) is { IsCancellationRequested: true };

    /// <summary>
    /// A token that is cancelled when the time is over. Reading this property allocates a source, so use it only for rare waits, such as the wait for a
    /// connection.
    /// </summary>
    public CancellationToken Token
    {
        get
        {
            lock (_gate)
            {
                _source ??= new();
                if (_isOver) _source.Cancel();
                return _source.Token;
            }
        }
    }

    /// <summary>Stops waiting for this answer when the time is over.</summary>
    public void WaitFor(PendingAnswer pending)
    {
        lock (_gate)
        {
            _awaited = pending;
            if (!_isOver) return;
        }

        pending.Abandon();
    }

    public void Expire()
    {
        PendingAnswer? awaited;
        lock (_gate)
        {
            if (_isOver) return;
            _isOver = true;
            awaited = _awaited;

            // The callbacks of the token run on another thread, without this lock.
            if (_source is { IsCancellationRequested: false }) _ = _source.CancelAsync();
        }

        awaited?.Abandon();
    }

    public void Dispose()
    {
        _ofCaller.Dispose();
        lock (_gate)
        {
            _isOver = true;
            _source?.Dispose();

            // The queue forgets this object only later, and must not keep the answer in memory.
            _awaited = null;
        }
    }

    private CancellationTokenSource CreateSource(TimeSpan limit, TimeProvider time)
    {
        var source = new CancellationTokenSource(limit, time);
        source.Token.UnsafeRegister(static self => ((RequestDeadline)self!).Expire(), this);
        return source;
    }
}
