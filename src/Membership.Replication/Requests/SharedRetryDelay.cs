namespace Membership.Replication.Requests;

/// <summary>Delays the next attempt of a request. All waiting callers share one timer, because thousands of callers can wait during an election.</summary>
internal sealed class SharedRetryDelay(TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(25);
    private readonly Lock _sync = new();
    private Task _next = Task.CompletedTask;

    /// <summary>Waits until the present pause ends. Starts a pause if none is running.</summary>
    public Task WaitAsync(CancellationToken token)
    {
        lock (_sync)
        {
            if (_next.IsCompleted) _next = time.PauseAsync(Pause, CancellationToken.None);
            return _next.WaitAsync(token);
        }
    }
}
