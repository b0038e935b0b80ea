namespace Membership.Replication.Overload;

/// <summary>One observation of the thread pool.</summary>
/// <param name="Passed">The time since the previous observation.</param>
/// <param name="Delay">The time for which a probe has waited in the pool's queue; zero when none waits.</param>
/// <param name="Minimum">The pool's minimum of worker threads. Beyond it, the pool adds only about one thread a second.</param>
/// <param name="Busy">The threads that run work.</param>
/// <param name="Pending">The work items that wait.</param>
/// <param name="Completed">The work items that have ended since the previous observation.</param>
/// <param name="IsOverloaded">See <see cref="OverloadSignal"/>.</param>
internal readonly record struct PoolLook(TimeSpan Passed, TimeSpan Delay, int Minimum, int Busy, long Pending, long Completed, bool IsOverloaded = false)
{
    /// <summary>Returns true when work items keep ending, and the busy threads wait for a CPU instead of being blocked. It is slow, so ask it last.</summary>
    public Func<bool> LacksCpu { get; init; } = static () => false;
}

/// <summary>Chooses the minimum of the thread pool, so that blocked threads of the host do not delay heartbeats and votes. Not thread-safe.</summary>
internal sealed class ThreadPoolRule
{
    /// <summary>The time without waiting work after which the host's own minimum returns.</summary>
    public static readonly TimeSpan CalmMin = TimeSpan.FromSeconds(30);

    // Well below the shortest usual election timeout, which must also cover the start of the new threads.
    private static readonly TimeSpan DelayMax = TimeSpan.FromMilliseconds(60);
    private static readonly TimeSpan HarmfulDelay = TimeSpan.FromMilliseconds(300);

    // If work items are shorter than this on average, they are not blocking but short of CPU, and more threads would only slow them down.
    private static readonly TimeSpan BlockingItemMin = TimeSpan.FromMilliseconds(1);

    private const int StepMin = 8;

    private int _own;
    private int _chosen;
    private TimeSpan _calm;
    private int _step = StepMin;

    // The number of busy threads while work has waited for at least HarmfulDelay for lack of threads; otherwise null.
    private int? _blocked;

    /// <summary>The number of threads by which the chosen minimum exceeds the host's own.</summary>
    public int Added => _chosen - _own;

    /// <summary>True when work waits for long, and the minimum may not rise any further.</summary>
    public bool IsStarved => _chosen <= _blocked;

    /// <summary>Returns the minimum that the pool should have.</summary>
    /// <param name="look">The observation.</param>
    /// <param name="extraMax">The greatest number of threads to add to the host's own minimum.</param>
    public int Choose(PoolLook look, int extraMax)
    {
        // If the host has changed the minimum meanwhile, that is the new baseline.
        if (look.Minimum != _chosen) _own = _chosen = look.Minimum;

        // Under overload, short delays are normal. More threads would take CPU time from Raft, the GC and the JIT compiler.
        var delayMax = look.IsOverloaded ? HarmfulDelay : DelayMax;
        var lacksThreads = look.Delay >= delayMax && look.Busy >= look.Minimum && look.Completed * BlockingItemMin < look.Busy * look.Passed;

        // TLS handshakes take as long as blocking calls but are CPU-bound, so each added thread would make them take longer still.
        lacksThreads = lacksThreads && !look.LacksCpu();
        _calm = lacksThreads ? TimeSpan.Zero : _calm + look.Passed;
        if (_calm >= HarmfulDelay) _step = StepMin;
        if (lacksThreads) _chosen = look.Busy + TakeStep(look);
        else if (_calm >= CalmMin) _chosen = _own;
        _chosen = Math.Min(_chosen, _own + extraMax);
        _blocked = lacksThreads && look.Delay >= HarmfulDelay ? look.Busy : null;
        return _chosen;
    }

    /// <summary>Records the minimum that the pool has accepted. A fixed minimum or a maximum of the host can keep it below the chosen one.</summary>
    public void OnSet(int minimum) => _chosen = minimum;

    // The steps grow only while the shortage lasts. Otherwise every brief stall of a busy process would double its threads.
    private int TakeStep(PoolLook look)
    {
        var step = Math.Min(_step, Math.Max(look.Busy, StepMin));
        _step = 2 * step;
        return (int)Math.Clamp(look.Pending, 1, step);
    }
}
