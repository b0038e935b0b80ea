namespace Membership.Replication.Requests;

/// <summary>
/// Counts the callers that were answered together and have not continued yet. The next entry or read waits for them, because they usually
/// ask again at once. Without that wait, the callers would split into two groups, and each group would take part only in every second entry.
/// </summary>
/// <remarks>
/// One thread calls <see cref="Add"/> and <see cref="Close"/>. Any thread may call <see cref="ContinuationStarted"/>. Continuations go to the global queue
/// of the thread pool and not to the local queue of the answering thread, which would start the newest one first. A caller that works for a long time
/// delays the callers behind it, so the wait has a limit.
/// </remarks>
internal sealed class ContinuationTracker
{
    /// <summary>
    /// The longest wait. Callers that keep the thread pool busy must not delay others much. All waits use the same limit, because a timer that is due before all
    /// other timers wakes their thread.
    /// </summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(10);

    private readonly TaskCompletionSource _allStarted = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The number of continuations that have not started, plus one until the tracker is closed.
    private int _left = 1;

    /// <summary>Adds a continuation. Must be called before the continuation is queued.</summary>
    public void Add() => Interlocked.Increment(ref _left);

    /// <summary>Called when a continuation starts.</summary>
    public void ContinuationStarted()
    {
        if (Interlocked.Decrement(ref _left) == 0) _allStarted.SetResult();
    }

    /// <summary>Called after the last continuation was added.</summary>
    public void Close() => ContinuationStarted();

    /// <summary>Waits until all continuations have started. The method does not throw when the limit or the token ends the wait.</summary>
    /// <param name="limit">The longest wait, usually <see cref="WaitMax"/>.</param>
    /// <param name="time">The clock.</param>
    /// <param name="token">Ends the wait.</param>
    public async Task WaitAsync(TimeSpan limit, TimeProvider time, CancellationToken token)
    {
        if (!_allStarted.Task.IsCompleted) await _allStarted.Task.WaitAsync(limit, time, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
