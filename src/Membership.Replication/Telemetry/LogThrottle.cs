using System.Collections.Concurrent;

namespace Membership.Replication.Telemetry;

/// <summary>Limits repeated log messages. After a message was logged, the same message is suppressed for a while.</summary>
/// <remarks>Thread-safe. Two simultaneous messages may both be logged, which does no harm.</remarks>
/// <param name="pause">The time for which a message is suppressed after it was logged.</param>
/// <param name="time">The clock.</param>
internal sealed class LogThrottle(TimeSpan pause, TimeProvider time)
{
    /// <summary>The pause for messages about refused connections. A refused replica tries again several times a second.</summary>
    public static readonly TimeSpan ConnectionPause = TimeSpan.FromMinutes(1);

    /// <summary>The time for which a replica can be away without a warning, so that a normal restart causes none.</summary>
    public static readonly TimeSpan AbsencePause = TimeSpan.FromSeconds(10);

    // The maximum number of different messages within one pause. Unknown programs can cause any number of different messages.
    private const int LinesMax = 1000;
    private const long NeverFull = long.MinValue;

    private readonly ConcurrentDictionary<string, long> _loggedAt = new(StringComparer.Ordinal);

    // The time of the oldest message when the table was last found full. Until it expires, a flood of new messages need not search the table.
    private long _fullSince = NeverFull;

    /// <summary>Returns whether the message should be logged now.</summary>
    public bool IsDue(string line)
    {
        var now = time.GetTimestamp();
        if (_loggedAt.TryGetValue(line, out var last) && time.GetElapsedTime(last, now) < pause) return false;
        if (Volatile.Read(ref _fullSince) is not NeverFull and var since && time.GetElapsedTime(since, now) < pause) return false;
        if (_loggedAt.Count >= LinesMax)
        {
            foreach (var (old, at) in _loggedAt)
            {
                if (time.GetElapsedTime(at, now) >= pause) _loggedAt.TryRemove(old, out _);
            }

            if (_loggedAt.Count >= LinesMax)
            {
                Volatile.Write(ref _fullSince, _loggedAt.Values.DefaultIfEmpty(NeverFull).Min());
                return false;
            }
        }

        _loggedAt[line] = now;
        return true;
    }
}
