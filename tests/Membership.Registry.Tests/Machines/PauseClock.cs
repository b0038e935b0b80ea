using System.Collections.Concurrent;

namespace Membership.Registry.Tests.Machines;

/// <summary>A fake clock that can skip exactly one pause between retries, so that it never runs ahead of the client.</summary>
internal sealed class PauseClock : FakeTimeProvider
{
    // The wait before a return to the preferred host is longer.
    private static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(2);

    private readonly ConcurrentQueue<TimeSpan> _pauses = [];

    /// <summary>The delays that are too long to be pauses between retries.</summary>
    public ConcurrentQueue<TimeSpan> LongDelays { get; } = [];

    public MachineThreads Threads { get; } = new();

    /// <summary>Moves the clock in steps until the condition holds. Each step waits until the machines have nothing left to do.</summary>
    public Task RunUntilAsync(Func<bool> condition, TimeSpan step, string what) => Wait.UntilAsync(
        async () =>
        {
            await Threads.WaitUntilIdleAsync();
            if (condition()) return true;
            Advance(step);
            return false;
        },
        what);

    /// <summary>Waits until the client pauses, and ends that pause.</summary>
    /// <returns>The pause's length in seconds.</returns>
    public async Task<double> SkipPauseAsync()
    {
        var pause = TimeSpan.Zero;
        await Wait.UntilAsync(() => _pauses.TryDequeue(out pause), "a pause");
        Advance(pause);
        return pause.TotalSeconds;
    }

    // The state of a delay's timer is its task, and that of a timeout is its token source.
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = base.CreateTimer(callback, state, dueTime, period);
        if (state is Task) (dueTime < PauseMax ? _pauses : LongDelays).Enqueue(dueTime);
        return timer;
    }
}
