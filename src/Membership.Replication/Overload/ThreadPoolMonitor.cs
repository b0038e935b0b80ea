using System.Diagnostics;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;
using ThreadState = System.Diagnostics.ThreadState;

namespace Membership.Replication.Overload;

/// <summary>
/// Measures how long work waits in the thread pool, and applies the <see cref="ThreadPoolRule"/>. All replicas of a process share one monitor, whose thread
/// runs while any of them does. Dedicated threads for the replica would not suffice, because sockets, timers and the Raft package use the pool.
/// </summary>
internal sealed class ThreadPoolMonitor : IThreadPoolWorkItem
{
    private const int IdlePauseMs = 100;
    private const int ProbingPauseMs = 20;

    // How long a delay is remembered. Health checks and metrics collection run in the pool, so they can see a delay only after it is over.
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RunnableCountKept = TimeSpan.FromMilliseconds(100);

    private readonly Lock _sync = new();
    private readonly List<Guest> _guests = [];
    private readonly ThreadPoolRule _rule = new();
    private readonly LogThrottle _warnings = new(TimeSpan.FromMinutes(1), TimeProvider.System);
    private bool _hasThread;
    private volatile bool _isProbing;
    private (TimeSpan Delay, long At) _longest;
    private long? _starvedAt;
    private long _completedAtProbe;
    private (int Count, long At) _runnable;

    private ThreadPoolMonitor()
    {
    }

    /// <summary>The monitor of this process.</summary>
    public static ThreadPoolMonitor Shared { get; } = new();

    /// <summary>The longest delay of the last seconds.</summary>
    public TimeSpan Delay
    {
        get
        {
            lock (_sync) return IsRecent(_longest.At) ? _longest.Delay : TimeSpan.Zero;
        }
    }

    /// <summary>True when the pool was <see cref="ThreadPoolRule.IsStarved"/> in the last seconds.</summary>
    public bool IsStarved
    {
        get
        {
            lock (_sync) return _starvedAt is { } at && IsRecent(at);
        }
    }

    /// <inheritdoc cref="ThreadPoolRule.Added"/>
    public int Added
    {
        get
        {
            lock (_sync) return _rule.Added;
        }
    }

    /// <summary>Watches the pool for a replica. The highest limit of all replicas counts.</summary>
    /// <param name="extraMax">The greatest number of threads to add to the pool's minimum.</param>
    /// <param name="logger">Logs the changes and the warnings.</param>
    /// <returns>An action that stops monitoring for this replica, and takes back the extra threads that only its limit allowed.</returns>
    public Action Join(int extraMax, ILogger logger)
    {
        var guest = new Guest(extraMax, logger);
        lock (_sync)
        {
            _guests.Add(guest);
            if (!_hasThread) new Thread(Run) { IsBackground = true, Name = "Membership pool" }.UnsafeStart();
            _hasThread = true;
        }

        return () =>
        {
            lock (_sync) _guests.Remove(guest);
            Look(TimeSpan.Zero, TimeSpan.Zero, completed: 0, logger);
        };
    }

    void IThreadPoolWorkItem.Execute() => _isProbing = false;

    private static bool IsRecent(long timestamp) => TimeProvider.System.GetElapsedTime(timestamp) < Memory;

    private void Run()
    {
        var (delay, completed) = (TimeSpan.Zero, 0L);
        while (HasGuests())
        {
            // An idle pool gets no probe, because the probe would wake one of its threads.
            if (!_isProbing && ThreadPool.PendingWorkItemCount > 0)
            {
                (_isProbing, delay) = (true, TimeSpan.Zero);
                Volatile.Write(ref _completedAtProbe, ThreadPool.CompletedWorkItemCount);
                ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
            }

            // Count the planned sleep, not the elapsed time. This thread wakes late when the whole process is paused or lacks CPU time, which more threads
            // cannot fix.
            var passed = TimeSpan.FromMilliseconds(_isProbing ? ProbingPauseMs : IdlePauseMs);
#pragma warning disable RS0030 // The timers of every clock need the pool.
            Thread.Sleep(passed);
#pragma warning restore RS0030
            var total = ThreadPool.CompletedWorkItemCount;
            delay = _isProbing ? delay + passed : TimeSpan.Zero;
            Look(passed, delay, total - completed, logger: null);
            completed = total;
        }
    }

    // Counts runnable threads, because the process's CPU usage is misleading when other processes take most of the CPUs. If no work item completes at all, the
    // pool needs more threads regardless.
    private bool LacksCpu(int busy)
    {
        if (ThreadPool.CompletedWorkItemCount == Volatile.Read(ref _completedAtProbe)) return false;
        if (TimeProvider.System.GetElapsedTime(_runnable.At) >= RunnableCountKept) _runnable = (CountRunnable(), TimeProvider.System.GetTimestamp());
        return _runnable.Count >= Math.Max(Environment.ProcessorCount, busy / 2);
    }

    // Subtracts one for the calling thread.
    private static int CountRunnable()
    {
        using var process = Process.GetCurrentProcess();
        return process.Threads.Cast<ProcessThread>().Count(thread => thread.ThreadState is ThreadState.Running or ThreadState.Ready) - 1;
    }

    private bool HasGuests()
    {
        lock (_sync) return _hasThread = _guests.Count > 0;
    }

    private void Look(TimeSpan passed, TimeSpan delay, long completed, ILogger? logger)
    {
        int before, after, busy;
        bool isStarved;
        lock (_sync)
        {
            var guest = _guests.MaxBy(static guest => guest.ExtraMax);
            logger ??= guest?.Logger;
            ThreadPool.GetMinThreads(out before, out var ports);
            ThreadPool.GetMaxThreads(out var most, out _);
            ThreadPool.GetAvailableThreads(out var available, out _);
            busy = most - available;
            var look = new PoolLook(passed, delay, before, busy, ThreadPool.PendingWorkItemCount, completed, OverloadSignal.Shared.IsRaised);
            after = _rule.Choose(look with { LacksCpu = () => LacksCpu(look.Busy) }, guest?.ExtraMax ?? 0);
            if (after != before && !ThreadPool.SetMinThreads(after = Math.Min(after, most), ports)) after = before;
            _rule.OnSet(after);

            var now = TimeProvider.System.GetTimestamp();
            if (delay >= _longest.Delay || !IsRecent(_longest.At)) _longest = (delay, now);
            if (isStarved = _rule.IsStarved) _starvedAt = now;
        }

        if (after > before) logger?.RaisedThreadPoolMinimum((long)delay.TotalMilliseconds, before, after);
        if (after < before) logger?.LoweredThreadPoolMinimum(before, after);
        if (isStarved && _warnings.IsDue("starved")) logger?.ThreadPoolIsStarved((long)delay.TotalMilliseconds, busy);
    }

    private sealed class Guest(int extraMax, ILogger logger)
    {
        public int ExtraMax => extraMax;

        public ILogger Logger => logger;
    }
}
