using System.Numerics;

namespace Membership.Benchmarks.Load;

/// <summary>A histogram of latencies from microseconds to minutes. No bucket is wider than 1/64 of its value.</summary>
/// <remarks>
/// Adding is thread-safe. All clients on one core share their counts. A thousand histograms would not fit into the processor's caches, and counts that several
/// cores change would move between these caches. Both would distort the measurement.
/// </remarks>
internal sealed class LatencyHistogram
{
    private const int BucketsPerOctave = 64;
    private const int Octaves = 21;
    private const int Buckets = BucketsPerOctave * (Octaves + 1);
    private readonly int[][] _countsByCore = [.. Enumerable.Range(0, Environment.ProcessorCount).Select(_ => new int[Buckets])];

    public long Count => _countsByCore.Sum(static counts => counts.Sum(static count => (long)count));

    public void Add(TimeSpan latency)
    {
        var counts = _countsByCore[Thread.GetCurrentProcessorId() % _countsByCore.Length];
        Interlocked.Increment(ref counts[BucketOf((long)latency.TotalMicroseconds)]);
    }

    /// <summary>Returns the latency in ms that the given percentage of operations did not exceed; 0 without operations.</summary>
    public double PercentileMs(double percent)
    {
        var rank = (long)Math.Ceiling(percent / 100 * Count);
        for (var i = 0; i < Buckets; i++)
        {
            rank -= _countsByCore.Sum(counts => (long)counts[i]);
            if (rank <= 0) return UpperMicrosecondsOf(i) / 1000.0;
        }

        return 0;
    }

    // Below 64 microseconds each value has its own bucket. Above, each doubling has 64 buckets.
    private static int BucketOf(long microseconds)
    {
        if (microseconds < BucketsPerOctave) return (int)Math.Max(0, microseconds);
        var octave = BitOperations.Log2((ulong)microseconds) - BitOperations.Log2(BucketsPerOctave);
        if (octave >= Octaves) return Buckets - 1;
        return BucketsPerOctave * (octave + 1) + (int)(microseconds >> octave) - BucketsPerOctave;
    }

    private static long UpperMicrosecondsOf(int bucket)
    {
        if (bucket < BucketsPerOctave) return bucket;
        var octave = bucket / BucketsPerOctave - 1;
        return (long)(bucket % BucketsPerOctave + BucketsPerOctave + 1) << octave;
    }
}
