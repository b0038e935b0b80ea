using Membership.Replication;

namespace Membership.Simulator.World;

/// <summary>
/// One life of a replica, and its clock. Each event that can wake the replica passes through this class: timers, the disk and the network. A pause holds these events
/// back. A kill drops them, so no further line of the replica runs.
/// </summary>
/// <param name="time">The virtual time.</param>
/// <param name="clockError">Returns how far the machine's wall clock is ahead.</param>
internal sealed class SimulatedProcess(VirtualTime time, Func<TimeSpan> clockError) : TimeProvider, IRunningClock
{
    private readonly Queue<Action> _held = [];
    private readonly TaskCompletionSource _killed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool IsPaused { get; private set; }

    public Task Killed => _killed.Task;

    public bool IsRunning => !IsPaused && !Killed.IsCompleted;

    public override long TimestampFrequency => time.TimestampFrequency;

    public override long GetTimestamp() => time.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => time.GetUtcNow() + clockError();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) => new Timer(this, time, callback, state, dueTime, period);

    /// <summary>Runs an action now, after the pause, or never.</summary>
    public void Run(Action action)
    {
        if (IsRunning) action();
        else if (!Killed.IsCompleted) _held.Enqueue(action);
    }

    /// <summary>Completes now, after the pause, or never.</summary>
    public Task WhenRunning()
    {
        if (IsRunning) return Task.CompletedTask;
        var running = new TaskCompletionSource();
        Run(running.SetResult);
        return running.Task;
    }

    public void Pause() => IsPaused = true;

    /// <summary>Ends a pause. The events that were held back follow in a random order, because a real process wakes its threads in any order.</summary>
    public void Resume(Chance chance)
    {
        IsPaused = false;
        while (_held.TryDequeue(out var action)) time.After(chance.Ms(0, 2), Bind(action));

        Action Bind(Action action) => () => Run(action);
    }

    public void Kill() => _killed.TrySetResult();

    // A timer that ended during a pause must not fire if it was changed before its turn.
    private sealed class Timer : ITimer
    {
        private readonly ITimer _timer;
        private int _version;

        public Timer(SimulatedProcess process, VirtualTime time, TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _timer = time.CreateTimer(_ => OnEnded(), null, dueTime, period);

            void OnEnded()
            {
                if (process.IsRunning) callback(state);
                else Hold(_version);
            }

            void Hold(int version) => process.Run(() =>
            {
                if (version == _version) callback(state);
            });
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _version++;
            return _timer.Change(dueTime, period);
        }

        public void Dispose()
        {
            _version++;
            _timer.Dispose();
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
