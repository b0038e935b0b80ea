using System.Diagnostics.Metrics;

namespace Membership.Replication.Telemetry;

/// <summary>A counter whose listeners cannot fail the caller. They run on the caller's thread.</summary>
internal readonly struct GuardedCounter<T>(Instrument<T> counter)
    where T : struct
{
    public bool Enabled => counter.Enabled;

    public static implicit operator GuardedCounter<T>(Counter<T> counter) => new(counter);

    public static implicit operator GuardedCounter<T>(UpDownCounter<T> counter) => new(counter);

    public void Add(T delta, params ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        try
        {
            if (counter is Counter<T> rising) rising.Add(delta, tags);
            else ((UpDownCounter<T>)counter).Add(delta, tags);
        }
        catch (Exception)
        {
            // The measurement is lost.
        }
    }
}

/// <summary>A histogram whose listeners cannot fail the caller.</summary>
internal readonly struct GuardedHistogram<T>(Histogram<T> histogram)
    where T : struct
{
    public bool Enabled => histogram.Enabled;

    public static implicit operator GuardedHistogram<T>(Histogram<T> histogram) => new(histogram);

    public void Record(T value, params ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        try
        {
            histogram.Record(value, tags);
        }
        catch (Exception)
        {
            // The measurement is lost.
        }
    }
}
