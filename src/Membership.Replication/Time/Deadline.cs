namespace Membership.Replication;

/// <summary>A moment of a monotonic clock. The default value lies in the past.</summary>
internal readonly struct Deadline
{
    private readonly TimeProvider? _time;
    private readonly long _at;

    private Deadline(TimeProvider time, long at) => (_time, _at) = (time, at);

    /// <summary>True when the moment has passed.</summary>
    public bool IsOver => _time is null || _time.GetTimestamp() >= _at;

    /// <summary>The time that is left, rounded up to the whole milliseconds that timers count; zero when the moment has passed.</summary>
    public TimeSpan Left =>
        _time is null ? TimeSpan.Zero : TimeSpan.FromMilliseconds(Math.Max(0, Math.Ceiling(_time.GetElapsedTime(_time.GetTimestamp(), _at).TotalMilliseconds)));

    /// <summary>Returns the moment that lies the given time after the present one.</summary>
    public static Deadline After(TimeSpan limit, TimeProvider time) => new(time, time.GetTimestamp() + (long)(limit.TotalSeconds * time.TimestampFrequency));
}
