namespace Membership.Replication.Requests;

/// <summary>Delays the next attempt of a request. All waiting callers share one timer, because thousands of callers can wait during an election.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class SharedRetryDelay(TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(25);
    private readonly Lock _sync = new();
    private TaskCompletionSource? _pause;

    /// <summary>Waits until the present pause ends. Starts a pause if none is running.</summary>
    public Task WaitAsync(CancellationToken token)
    {
        lock (_sync)
        {
            if (_pause is not { Task.IsCompleted: false }) _ = EndLaterAsync(_pause = new(TaskCreationOptions.RunContinuationsAsynchronously));
            return _pause.Task.WaitAsync(token);
        }
    }

    /// <summary>Ends the present pause early.</summary>
    public void End()
    {
        lock (_sync) _pause?.TrySetResult();
    }

    private async Task EndLaterAsync(TaskCompletionSource pause)
    {
        await Task.Delay(Pause, time);
        pause.TrySetResult();
    }
}
