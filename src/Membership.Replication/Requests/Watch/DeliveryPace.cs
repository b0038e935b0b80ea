namespace Membership.Replication.Watch;

/// <summary>Computes the pauses with which consumers are served, so that thousands of them leave CPU time for Raft and for writes.</summary>
/// <remarks>Only one thread at a time may call <see cref="Charge"/>. Any thread may call <see cref="ReserveHistory"/>.</remarks>
internal sealed class DeliveryPace(TimeProvider time)
{
    private const int EventsOfPause = 64;
    private const int HurryTimes = 4;

    // After an idle time, up to this many consumers are served at a faster pace, so that rare events arrive soon.
    private const int CreditMax = 2_000;
    private const int CreditTimes = 10;

    private static readonly TimeSpan PauseForEach = TimeSpan.FromMilliseconds(0.6);

    // All consumers are served within this time.
    private static readonly TimeSpan RoundMax = TimeSpan.FromSeconds(1.2);

    // The longest time for which a reader of old events waits behind other such readers.
    private static readonly TimeSpan HistoryWaitMax = TimeSpan.FromSeconds(2);

    // Each pause wakes two threads. So shorter pauses are added up until they reach this length.
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(8);

    private readonly Lock _history = new();
    private readonly long _begun = time.GetTimestamp();
    private TimeSpan _historyFree;
    private TimeSpan _free;
    private TimeSpan _creditAt;
    private double _credit = CreditMax;

    /// <summary>The present time, for <see cref="Charge"/>.</summary>
    public TimeSpan Now => time.GetElapsedTime(_begun);

    /// <summary>Returns the time that some consumers cost, and the pause that is now due, or zero. The time of their own code counts as a pause.</summary>
    /// <param name="weight">The sum of <see cref="Waiter.Weight"/>.</param>
    /// <param name="begun">The time at which the first of them was served.</param>
    /// <param name="consumers">The number of all consumers.</param>
    /// <param name="isLate">True when the event ring may soon drop events that wait for their delivery.</param>
    public (TimeSpan Cost, TimeSpan Pause) Charge(double weight, TimeSpan begun, int consumers, bool isLate)
    {
        var (now, share) = (Now, RoundMax / Math.Max(1, consumers));
        var cost = weight * (share < PauseForEach ? share : PauseForEach);
        if (TryTakeCredit(weight, now)) cost /= CreditTimes;
        if (isLate) cost /= HurryTimes;
        _free = Later(_free, begun - PauseMin) + cost;
        return (cost, _free - now < PauseMin ? TimeSpan.Zero : _free - now);
    }

    /// <summary>Notes the end of a pause. A clock that stands still must not make the next pauses longer.</summary>
    public void Resume() => _free = Now;

    /// <summary>
    /// Returns the wait of a consumer that reads old events. Such reads are spaced out, so that together they use only a part of one CPU.
    /// </summary>
    public TimeSpan ReserveHistory(ulong events)
    {
        if (events < EventsOfPause) return TimeSpan.Zero;
        lock (_history)
        {
            var now = Now;
            var turn = Later(_historyFree, now);
            _historyFree = turn + (PauseForEach * events / EventsOfPause);
            return turn - now < HistoryWaitMax ? turn - now : HistoryWaitMax;
        }
    }

    private static TimeSpan Later(TimeSpan one, TimeSpan other) => one > other ? one : other;

    // The credit grows by the number of consumers that the usual pace would have served since the last call.
    private bool TryTakeCredit(double weight, TimeSpan now)
    {
        _credit = Math.Min(CreditMax, _credit + ((now - _creditAt) / PauseForEach));
        _creditAt = now;
        var isEnough = _credit >= weight;
        _credit = Math.Max(_credit - weight, -CreditMax);
        return isEnough;
    }
}
