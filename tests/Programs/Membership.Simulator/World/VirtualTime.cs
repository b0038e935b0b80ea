namespace Membership.Simulator.World;

/// <summary>
/// The only source of time in a run. It needs a thread pool of one thread: time moves to the next timer when no work item waits. So the order of all events
/// follows from the seed. A <i>step</i> is a timer with all the work that it causes.
/// </summary>
internal sealed class VirtualTime : TimeProvider, IThreadPoolWorkItem
{
    // A step that needs more work items than this is a loop without a timer.
    private const int TurnsMax = 100_000;

    private readonly PriorityQueue<(Timer Timer, long Version), (long Due, long Order)> _timers = new();
    private readonly TaskCompletionSource _ended = new();
    private Func<bool> _continues = static () => false;
    private long _order;
    private int _turns;

    /// <summary>The time since the start of the run.</summary>
    public TimeSpan Now { get; private set; } = TimeSpan.FromTicks(1);

    /// <summary>The number of steps so far.</summary>
    public long Steps { get; private set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => Now.Ticks;

    public override DateTimeOffset GetUtcNow() => new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero) + Now;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Runs an action as a step of its own.</summary>
    public void After(TimeSpan delay, Action action) => CreateTimer(static action => ((Action)action!)(), action, delay, Timeout.InfiniteTimeSpan);

    /// <summary>Takes steps while <paramref name="continues"/> returns true. The caller must not be the thread of the pool.</summary>
    /// <exception cref="ViolationException">A step does not end.</exception>
    public void Run(Func<bool> continues)
    {
        _continues = continues;
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        _ended.Task.GetAwaiter().GetResult();
    }

    void IThreadPoolWorkItem.Execute()
    {
        try
        {
            if (ThreadPool.PendingWorkItemCount > 0 ? Turn() : _continues() && FireNext()) ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
            else _ended.SetResult();
        }
        catch (Exception e)
        {
            _ended.SetException(e);
        }
    }

    private bool Turn() => ++_turns < TurnsMax ? true : throw new ViolationException("The replicas work without end, and wait for no timer.");

    private bool FireNext()
    {
        while (_timers.TryDequeue(out var next, out var at))
        {
            if (next.Version != next.Timer.Version) continue;
            (Now, _turns, Steps) = (TimeSpan.FromTicks(at.Due), 0, Steps + 1);
            next.Timer.Fire();
            return true;
        }

        return false;
    }

    private sealed class Timer(VirtualTime time, TimerCallback callback, object? state) : ITimer
    {
        private TimeSpan _period;
        private bool _isDisposed;

        public long Version { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            if (_isDisposed) return false;
            (Version, _period) = (Version + 1, period);
            if (dueTime != Timeout.InfiniteTimeSpan) time._timers.Enqueue((this, Version), (time.Now.Ticks + dueTime.Ticks, time._order++));
            return true;
        }

        public void Fire()
        {
            if (_period > TimeSpan.Zero) Change(_period, _period);
            callback(state);
        }

        public void Dispose() => (_isDisposed, Version) = (true, Version + 1);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
