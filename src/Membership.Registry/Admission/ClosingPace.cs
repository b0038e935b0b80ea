namespace Membership.Registry.Admission;

/// <summary>
/// Limits how many new connections a host closes because it cannot serve. While the cluster has no quorum, each client retry would otherwise cost a handshake.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ClosingPace(TimeProvider time)
{
    public const int NewPerSecond = 100;

    /// <summary>The age from which a connection is always closed.</summary>
    public static readonly TimeSpan KeptMax = TimeSpan.FromMinutes(1);

    private readonly Lock _sync = new();
    private long _second;
    private int _closed;

    /// <summary>The pace of this process, whose replicas share the CPUs.</summary>
    public static ClosingPace Shared { get; } = new(TimeProvider.System);

    public bool MayClose(long openedAt)
    {
        if (time.GetElapsedTime(openedAt) >= KeptMax) return true;
        var second = time.GetTimestamp() / time.TimestampFrequency;
        lock (_sync)
        {
            if (second != _second) (_second, _closed) = (second, 0);
            return ++_closed <= NewPerSecond;
        }
    }
}
