namespace Membership.Registry.Requests;

/// <summary>
/// Notices when the whole process was paused for a long time. Copies of requests may then wait in its sockets, although their clients have used another replica
/// and their sessions have ended. A copy without <c>issued_at</c> does not show its age, so it could take effect a second time.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ProcessPauses : IDisposable
{
    // A session lasts for a minute after a client's last attempt.
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(40);
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    // Connections that are accepted within this time after a pause may have been opened during the pause.
    private static readonly TimeSpan BacklogMax = TimeSpan.FromSeconds(5);

    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private readonly Lock _sync = new();
    private (long Timestamp, DateTimeOffset Date) _lastLook;
    private long? _resumed;

    public ProcessPauses(TimeProvider time)
    {
        _time = time;
        _lastLook = (time.GetTimestamp(), time.GetUtcNow());
        _timer = time.CreateTimer(_ => Look(), null, Period, Period);
    }

    /// <summary>Watches this process. It uses the system clock, because a test that moves its own clock pauses nothing.</summary>
    public static ProcessPauses Own { get; } = new(TimeProvider.System);

    /// <summary>Returns true when a connection that was accepted at this timestamp may hold requests from a pause.</summary>
    public bool MayHaveDelayed(long accepted) => Look() is { } resumed && _time.GetElapsedTime(resumed, accepted) < BacklogMax;

    public void Dispose() => _timer.Dispose();

    // Both clocks count, because the monotonic one stands still while a machine is suspended.
    private long? Look()
    {
        lock (_sync)
        {
            var (timestamp, date) = (_time.GetTimestamp(), _time.GetUtcNow());
            if (_time.GetElapsedTime(_lastLook.Timestamp, timestamp) > PauseMin || date - _lastLook.Date > PauseMin) _resumed = timestamp;
            _lastLook = (timestamp, date);
            return _resumed;
        }
    }
}
