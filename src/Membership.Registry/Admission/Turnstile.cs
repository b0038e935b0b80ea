using System.Runtime.CompilerServices;

namespace Membership.Registry.Admission;

/// <summary>
/// Callers that await this object enter the queue of the thread pool one at a time. Thousands of new connections would otherwise all be in that queue. A
/// leader's heartbeats would wait behind them, and the followers would elect another leader.
/// </summary>
/// <remarks>A turn lasts until the caller's next wait. Thread-safe.</remarks>
internal sealed class Turnstile : INotifyCompletion, IThreadPoolWorkItem
{
    // A handshake takes milliseconds of CPU time. One that lasts this long is waiting for something, such as the host's certificate selector.
    private static readonly TimeSpan CountedMax = TimeSpan.FromMilliseconds(250);

    private readonly Lock _sync = new();
    private readonly LinkedList<(Action Resume, long QueuedAt)> _waiting = [];
    private readonly LinkedList<(Action Resume, long QueuedAt)> _ahead = [];
    private readonly LinkedList<(Action Resume, long StartedAt)> _running = [];
    private bool _isScheduled;
    private bool _looksAgain;

    /// <summary>The wait after which a caller only takes its turn to give up; zero if callers never do.</summary>
    public TimeSpan WaitMax { get; set; }

    /// <summary>The wait of the oldest caller after which the newest goes first, if callers can give up. It must be well below the clients' timeout.</summary>
    /// <remarks>
    /// In a longer queue, each caller would start when its client has no time left to finish. A shorter one stays in order, because passing its oldest callers
    /// would make them give up although all could have been served.
    /// </remarks>
    public TimeSpan InOrderMax { get; init; }

    /// <summary>The number of turns that may run side by side. Those of <see cref="Ahead"/> don't count, so they may block their threads.</summary>
    /// <remarks>Any other turn that blocks holds its place for at most half a second.</remarks>
    public int RunningMax { get; init; } = int.MaxValue;

    /// <summary>Measures the waits. Clients wait in real time, so only tests replace it.</summary>
    public TimeProvider Time { get; set; } = TimeProvider.System;

    /// <summary>Puts a turn at the end of the pool's queue. Tests replace it.</summary>
    public Action<IThreadPoolWorkItem> Schedule { get; set; } = static turn => ThreadPool.UnsafeQueueUserWorkItem(turn, preferLocal: false);

    /// <summary>The time for which the oldest caller has waited, apart from those of <see cref="Ahead"/>; zero for none.</summary>
    public TimeSpan LongestWait
    {
        get
        {
            lock (_sync) return _waiting.First is { } oldest ? Time.GetElapsedTime(oldest.Value.QueuedAt) : TimeSpan.Zero;
        }
    }

    /// <summary>Callers that await this pass those that await the turnstile itself.</summary>
    public Shortcut Ahead => new(this);

    public bool IsCompleted => false;

    public Turnstile GetAwaiter() => this;

    public void GetResult()
    {
    }

    public void OnCompleted(Action continuation) => Add(_waiting, continuation);

    void IThreadPoolWorkItem.Execute()
    {
        LinkedListNode<(Action Resume, long Since)> next;
        bool counts;
        lock (_sync)
        {
            counts = _ahead.Count == 0;
            next = _ahead.First ?? ChooseWaiting();
            next.List!.Remove(next);
            next.ValueRef.Since = Time.GetTimestamp();
            if (counts) _running.AddLast(next);
            _isScheduled = false;
        }

        ScheduleNext();
        next.Value.Resume();
        if (!counts) return;
        lock (_sync) next.List?.Remove(next);
        ScheduleNext();
    }

    private LinkedListNode<(Action Resume, long QueuedAt)> ChooseWaiting()
    {
        var longest = LongestWait;
        return longest >= InOrderMax && longest < WaitMax ? _waiting.Last! : _waiting.First!;
    }

    private void Add(LinkedList<(Action, long)> queue, Action continuation)
    {
        lock (_sync) queue.AddLast((continuation, Time.GetTimestamp()));
        ScheduleNext();
    }

    private void ScheduleNext()
    {
        lock (_sync)
        {
            if (_isScheduled) return;
            var isReady = _ahead.Count > 0 || (_waiting.Count > 0 && HasFreePlace());
            if (!isReady) return;
            _isScheduled = true;
        }

        Schedule(this);
    }

    private bool HasFreePlace()
    {
        if (_running.Count < RunningMax) return true;
        if (Time.GetElapsedTime(_running.First!.Value.StartedAt) >= CountedMax)
        {
            _running.RemoveFirst();
            return true;
        }

        if (!_looksAgain) _ = LookAgainAsync();
        return false;
    }

    private async Task LookAgainAsync()
    {
        _looksAgain = true;
        await Task.Delay(CountedMax, Time).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        lock (_sync) _looksAgain = false;
        ScheduleNext();
    }

    internal readonly struct Shortcut(Turnstile turnstile) : INotifyCompletion
    {
        public bool IsCompleted => false;

        public Shortcut GetAwaiter() => this;

        public void GetResult()
        {
        }

        public void OnCompleted(Action continuation) => turnstile.Add(turnstile._ahead, continuation);
    }
}
