namespace Membership.Registry.Admission;

/// <summary>
/// Runs signature checks in the thread pool, a few at a time. A check takes longer than the rest of its request. If all waiting checks were in
/// the queue of the pool, a leader's heartbeats would wait behind them, and the followers would elect another leader.
/// </summary>
/// <remarks>While no other check waits or runs, the caller's thread usually checks at once, which saves two thread switches. Thread-safe.</remarks>
internal sealed class SignatureQueue
{
    // After this number of checks, a thread first runs the other work of the pool.
    private const int ChecksInARow = 32;

    private readonly TaskScheduler _scheduler =
        new ConcurrentExclusiveSchedulerPair(TaskScheduler.Default, Environment.ProcessorCount, ChecksInARow).ConcurrentScheduler;

    private int _open;
    private uint _checks;

    /// <summary>Runs a check after all earlier checks have started.</summary>
    /// <param name="check">The check.</param>
    /// <param name="token">Skips the check, unless it has started.</param>
    public async Task<T> RunAsync<T>(Func<T> check, CancellationToken token)
    {
        // Some checks always enter the queue. The later requests of a busy connection then follow them there, so the connection cannot keep its thread.
        var isAlone = Interlocked.Increment(ref _open) == 1 && ++_checks % ChecksInARow != 0;
        try
        {
            return isAlone ? check() : await Task.Factory.StartNew(check, token, TaskCreationOptions.RunContinuationsAsynchronously, _scheduler).ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _open);
        }
    }
}
