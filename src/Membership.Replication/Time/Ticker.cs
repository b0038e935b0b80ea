namespace Membership.Replication;

/// <summary>
/// Paces a periodic check. Missed ticks count as one. A periodic timer of a fake clock fires once for each period, which takes minutes when a test skips a
/// month. So this class sets a new timer for each tick.
/// </summary>
/// <remarks>Only one caller may wait at a time.</remarks>
internal sealed class Ticker(TimeSpan period, TimeProvider time)
{
    private Deadline _next = Deadline.After(period, time);

    /// <summary>Waits for the next tick. Returns true, so that the call can be the condition of a loop.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<bool> NextAsync(CancellationToken stop)
    {
        // A clock that was set back must not lengthen the pause.
        await time.PauseAsync(_next.Left is var left && left < period ? left : period, stop).ConfigureAwait(false);
        _next = Deadline.After(period, time);
        return true;
    }
}
