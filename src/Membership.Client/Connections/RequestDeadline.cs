namespace Membership.Client;

/// <summary>
/// Ends the wait for a request when its time limit has passed or the caller cancels the request. The limit applies to all attempts together.
/// </summary>
/// <remarks>
/// The deadline is its own source of a token, and usually has no timer, so a request needs one object. Thread-safe, but only the waiting caller may dispose
/// it, and only <see cref="Expire"/> may cancel it.
/// </remarks>
internal sealed class RequestDeadline : CancellationTokenSource, IExpiring
{
    private CancellationTokenRegistration _ofCaller;
    private ITimer? _timer;
    private PendingAnswer? _awaited;
    private bool _isOver;

    /// <param name="limit">The time limit for the request.</param>
    /// <param name="queue">The queue for deadlines with the usual time limit. A deadline with any other limit has its own timer.</param>
    /// <param name="cancel">The caller's token.</param>
    public static RequestDeadline Start(TimeSpan limit, DeadlineQueue queue, CancellationToken cancel)
    {
        var deadline = new RequestDeadline();
        if (limit == queue.Limit) queue.Add(deadline);
        else if (limit <= TimeSpan.Zero) deadline.Expire();
        else deadline._timer = queue.Time.CreateTimer(ExpireOne, deadline, limit, Timeout.InfiniteTimeSpan);
        if (cancel.CanBeCanceled) deadline._ofCaller = cancel.UnsafeRegister(ExpireOne, deadline);
        return deadline;
    }

    bool IExpiring.IsWaiting => !IsOver;

    public bool IsOver => Volatile.Read(ref _isOver);

    /// <summary>Stops waiting for this answer when the time is over.</summary>
    public void WaitFor(PendingAnswer pending)
    {
        Interlocked.Exchange(ref _awaited, pending);
        if (IsOver) AbandonAnswer();
    }

    public void Expire()
    {
        if (Interlocked.Exchange(ref _isOver, true)) return;

        // The callbacks of the token run on another thread.
        _ = CancelAsync();
        AbandonAnswer();
    }

    protected override void Dispose(bool disposing)
    {
        _ofCaller.Dispose();
        _timer?.Dispose();

        // The queue forgets this object only later, and must not keep the answer in memory.
        _awaited = null;
        Volatile.Write(ref _isOver, true);

        // The source itself has nothing to release, and another thread may be about to cancel it.
        base.Dispose(disposing: false);
    }

    private static void ExpireOne(object? deadline) => ((RequestDeadline)deadline!).Expire();

    private void AbandonAnswer() => Interlocked.Exchange(ref _awaited, null)?.Abandon();
}
