namespace Membership.Client;

/// <summary>The timeout of a write that waits behind other writes of its client.</summary>
/// <param name="Time">The clock.</param>
/// <param name="Limit">The length of the timeout.</param>
/// <param name="Restarts">True for the default timeout, which restarts whenever an earlier write gets its outcome.</param>
internal readonly record struct QueueTimeout(TimeProvider Time, TimeSpan Limit, bool Restarts)
{
    private readonly long _calledAt = Time.GetTimestamp();

    /// <summary>Returns the timestamp from which the timeout counts.</summary>
    public long StartOf(WriteProgress progress) => Restarts ? Math.Max(_calledAt, progress.LatestAt) : _calledAt;

    /// <summary>Waits until the task completes, the timeout elapses or the caller cancels. It throws no exception.</summary>
    public async Task WaitAsync(Task task, WriteProgress progress, CancellationToken cancel)
    {
        while (!task.IsCompleted && !cancel.IsCancellationRequested)
        {
            // Timers count whole milliseconds.
            var left = Limit - Time.GetElapsedTime(StartOf(progress));
            if (left.TotalMilliseconds < 1) return;
            await task.WaitAsync(left, Time, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}

/// <summary>The time at which the latest of the writes in one queue got its outcome. Thread-safe.</summary>
internal sealed class WriteProgress
{
    private long _latestAt = long.MinValue;

    public long LatestAt { get => Volatile.Read(ref _latestAt); set => Volatile.Write(ref _latestAt, value); }
}
