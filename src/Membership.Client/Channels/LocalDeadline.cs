namespace Membership.Client;

/// <summary>
/// Cancels a call within the process when its time limit has passed or its caller cancels it. Every such call needs a token, so the deadline is its source.
/// </summary>
/// <remarks>Thread-safe, but only the waiting caller may dispose it.</remarks>
internal sealed class LocalDeadline : CancellationTokenSource, IExpiring
{
    private CancellationTokenRegistration _ofCaller;
    private volatile bool _hasEnded;

    private LocalDeadline()
    {
    }

    private LocalDeadline(TimeSpan limit, TimeProvider time)
        : base(limit, time)
    {
    }

    bool IExpiring.IsWaiting => !_hasEnded;

    /// <inheritdoc cref="RequestDeadline.Start"/>
    public static LocalDeadline Start(TimeSpan limit, DeadlineQueue queue, CancellationToken cancel)
    {
        LocalDeadline deadline = limit == queue.Limit ? new() : new(limit, queue.Time);
        if (limit == queue.Limit) queue.Add(deadline);
        if (cancel.CanBeCanceled) deadline._ofCaller = cancel.UnsafeRegister(static self => ((LocalDeadline)self!).Expire(), deadline);
        return deadline;
    }

    public void Expire()
    {
        try
        {
            // The callbacks of the token run on another thread.
            if (!_hasEnded) _ = CancelAsync();
        }
        catch (ObjectDisposedException)
        {
            // The call has just ended.
        }
    }

    protected override void Dispose(bool disposing)
    {
        _hasEnded = true;
        _ofCaller.Dispose();
        base.Dispose(disposing);
    }
}
