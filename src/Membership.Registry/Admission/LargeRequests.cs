namespace Membership.Registry.Admission;

/// <summary>
/// Parses large requests on at most half of the processors. Each takes milliseconds, so a few of them would otherwise occupy all threads of the pool while
/// small requests wait.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class LargeRequests
{
    private const int SmallBytesMax = 16 << 10;

    // After each request, a thread first runs the other work of the pool.
    private readonly TaskScheduler _scheduler =
        new ConcurrentExclusiveSchedulerPair(TaskScheduler.Default, Math.Max(1, Environment.ProcessorCount / 2), maxItemsPerTask: 1).ConcurrentScheduler;

    /// <summary>Parses a small request at once, and a large one after all earlier large ones have started.</summary>
    /// <param name="bytes">The size of the request.</param>
    /// <param name="state">The argument of <paramref name="parse"/>.</param>
    /// <param name="parse">Parses the request.</param>
    public ValueTask<ReadRequest> ParseAsync<T>(long bytes, T state, Func<T, ReadRequest> parse) => bytes <= SmallBytesMax ? new(parse(state)) : new(Enqueue(state, parse));

    private Task<ReadRequest> Enqueue<T>(T state, Func<T, ReadRequest> parse) =>
        Task.Factory.StartNew(() => parse(state), CancellationToken.None, TaskCreationOptions.RunContinuationsAsynchronously, _scheduler);
}
