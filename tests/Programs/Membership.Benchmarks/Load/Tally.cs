using System.Diagnostics;

namespace Membership.Benchmarks.Load;

/// <summary>Counts the successes and the failures of a run. Thread-safe.</summary>
internal sealed class Tally
{
    private readonly LatencyHistogram _latencies = new();
    private long _failed;
    private string? _firstFailure;

    /// <summary>Counts an operation that has just ended.</summary>
    /// <param name="began">The timestamp of its beginning.</param>
    /// <param name="failure">Null for a success, or an error message.</param>
    public void Add(long began, string? failure)
    {
        if (failure is null) _latencies.Add(Stopwatch.GetElapsedTime(began));
        else if (Interlocked.Increment(ref _failed) == 1) _firstFailure = failure;
    }

    public LoadResult ToResult(TimeSpan length) =>
        new(_latencies.Count, _failed, _latencies.Count / length.TotalSeconds, _latencies.PercentileMs(50), _latencies.PercentileMs(99), _firstFailure);
}
