namespace Membership.Registry.Throttling;

/// <summary>A token bucket for each key. The limiters of .NET take no clock, so a test could not stop them.</summary>
/// <param name="perSecond">The rate at which a bucket fills.</param>
/// <param name="size">The number of tokens in a full bucket.</param>
/// <param name="time">The clock.</param>
/// <remarks>Thread-safe. Full buckets are removed whenever the number of buckets has doubled.</remarks>
internal sealed class TokenBuckets<TKey>(double perSecond, int size, TimeProvider time)
    where TKey : notnull
{
    private const int BucketsKept = 1_024;

    private readonly Lock _sync = new();
    private readonly Dictionary<TKey, Bucket> _buckets = [];
    private int _cleanAt = BucketsKept;

    /// <summary>The number of buckets in memory.</summary>
    public int Count
    {
        get
        {
            lock (_sync) return _buckets.Count;
        }
    }

    /// <summary>Takes tokens from the bucket of the key. Returns false, and takes none, when the bucket has too few.</summary>
    public bool TryTake(TKey key, int count = 1)
    {
        lock (_sync)
        {
            var now = time.GetTimestamp();
            if (_buckets.Count >= _cleanAt) RemoveFull(now);
            var tokens = _buckets.TryGetValue(key, out var bucket) ? TokensOf(bucket, now) : size;
            if (tokens < count) return false;
            _buckets[key] = new(tokens - count, now);
            return true;
        }
    }

    private double TokensOf(Bucket bucket, long now) => Math.Min(size, bucket.Tokens + (time.GetElapsedTime(bucket.At, now).TotalSeconds * perSecond));

    private void RemoveFull(long now)
    {
        foreach (var (key, bucket) in _buckets)
        {
            if (TokensOf(bucket, now) >= size) _buckets.Remove(key);
        }

        _cleanAt = Math.Max(BucketsKept, 2 * _buckets.Count);
    }

    private readonly record struct Bucket(double Tokens, long At);
}
