namespace Membership.Replication.Overload;

/// <summary>Remembers that requests have recently arrived faster than they could be served. Thread-safe.</summary>
internal sealed class OverloadSignal(TimeProvider time)
{
    public static readonly TimeSpan Memory = TimeSpan.FromSeconds(10);

    private const long Never = long.MinValue;

    private long _raisedAt = Never;

    /// <summary>The signal of this process, whose replicas share the CPUs.</summary>
    public static OverloadSignal Shared { get; } = new(TimeProvider.System);

    public bool IsRaised => Volatile.Read(ref _raisedAt) is not Never and var at && time.GetElapsedTime(at) < Memory;

    public void Raise() => Volatile.Write(ref _raisedAt, time.GetTimestamp());
}
