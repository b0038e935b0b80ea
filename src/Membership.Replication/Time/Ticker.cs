namespace Membership.Replication;

/// <summary>
/// Paces a periodic check. Missed ticks count as one. A periodic timer of a fake clock fires once for each period, which takes minutes when a test skips a
/// month. So this class sets a new timer for each tick.
/// </summary>
/// <remarks>
/// Ticks fall on the multiples of the period. The checks of a process then wake the thread pool together, and waking it costs more than a check. Only one
/// caller may wait at a time.
/// </remarks>
internal sealed class Ticker(TimeSpan period, TimeProvider time)
{
    /// <summary>The shortest usual period. The other periods should be its multiples.</summary>
    public static readonly TimeSpan Tenth = TimeSpan.FromMilliseconds(100);

    private Deadline _next = NextTick(period, time);

    /// <summary>Waits for the next tick. Returns true, so that the call can be the condition of a loop.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<bool> NextAsync(CancellationToken stop)
    {
        // A clock that was set back must not lengthen the pause.
        await time.PauseAsync(_next.Left is var left && left < period ? left : period, stop).ConfigureAwait(false);
        _next = NextTick(period, time);
        return true;
    }

    /// <summary>Returns the pause until the next tick, for a check that waits by other means.</summary>
    public static TimeSpan PauseOf(TimeSpan period, TimeProvider time) => NextTick(period, time).Left is var left && left < period ? left : period;

    // Returns the multiple that is nearest to one period from now, because a timer may fire a little early or late.
    private static Deadline NextTick(TimeSpan period, TimeProvider time)
    {
        var (now, length) = (time.GetElapsedTime(0).Ticks, Math.Max(1, period.Ticks));
        return Deadline.After(TimeSpan.FromTicks((((now + (length / 2)) / length) + 1) * length - now), time);
    }
}
