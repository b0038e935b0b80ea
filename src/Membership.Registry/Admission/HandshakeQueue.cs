using System.Runtime.CompilerServices;

namespace Membership.Registry.Admission;

/// <summary>
/// New connections await this object, and so enter the thread pool's queue one at a time. Otherwise a leader's heartbeats would wait behind thousands of
/// handshakes, and the followers would elect another leader.
/// </summary>
/// <param name="inOrderMax">
/// Once the oldest connection has waited this long, the newest goes first. It must be well below the clients' timeout. If a longer queue stayed in order, each
/// handshake would start when its client has no time left to finish. A shorter one stays in order, because all of its clients can still be served.
/// </param>
/// <remarks>A connection counts as running until its next wait. Thread-safe.</remarks>
internal sealed class HandshakeQueue(TimeSpan inOrderMax) : INotifyCompletion, IThreadPoolWorkItem
{
    // A handshake takes milliseconds of CPU time. One that lasts this long is waiting for something, such as the host's certificate selector.
    private static readonly TimeSpan CountedMax = TimeSpan.FromMilliseconds(250);

    private readonly Lock _sync = new();
    private readonly LinkedList<(Action Resume, long QueuedAt)> _waiting = [];
    private readonly LinkedList<(Action Resume, long QueuedAt)> _ahead = [];
    private readonly LinkedList<(Action Resume, long StartedAt)> _running = [];
    private bool _isScheduled;
    private bool _looksAgain;

    /// <summary>The wait after which a connection is resumed only to be closed. It leaves a machine 8 of its 20 s for the handshake and the response.</summary>
    public TimeSpan WaitMax { get; set; } = TimeSpan.FromSeconds(12);

    /// <summary>The number of handshakes that may begin side by side. Steps that await <see cref="Ahead"/> don't count, so they may block.</summary>
    /// <remarks>
    /// With many more handshakes than CPUs, they would occupy every thread of the pool, and leave no time for the requests that follow them. One that blocks
    /// counts towards this limit for at most half a second.
    /// </remarks>
    public int RunningMax { get; init; } = Environment.ProcessorCount;

    /// <summary>Returns true while no new connection may begin. It is called by one thread at a time.</summary>
    public Func<bool> IsPaused { get; set; } = static () => false;

    /// <summary>Measures the waits. Clients wait in real time, so only tests replace it.</summary>
    public TimeProvider Time { get; set; } = TimeProvider.System;

    /// <summary>Adds an item to the end of the pool's queue. Tests replace it.</summary>
    public Action<IThreadPoolWorkItem> Schedule { get; set; } = static item => ThreadPool.UnsafeQueueUserWorkItem(item, preferLocal: false);

    /// <summary>The time for which the oldest caller has waited, apart from those of <see cref="Ahead"/>; zero for none.</summary>
    public TimeSpan LongestWait
    {
        get
        {
            lock (_sync) return _waiting.First is { } oldest ? Time.GetElapsedTime(oldest.Value.QueuedAt) : TimeSpan.Zero;
        }
    }

    /// <summary>The later steps of a handshake await this, and so go before all new connections.</summary>
    public Shortcut Ahead => new(this);

    public bool IsCompleted => false;

    public HandshakeQueue GetAwaiter() => this;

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
        return longest >= inOrderMax && longest < WaitMax ? _waiting.Last! : _waiting.First!;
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
            var isReady = _ahead.Count > 0 || (_waiting.Count > 0 && MayBegin());
            if (!isReady) return;
            _isScheduled = true;
        }

        Schedule(this);
    }

    private bool MayBegin()
    {
        if (!IsPaused() && HasFreePlace()) return true;
        if (!_looksAgain) _ = LookAgainAsync();
        return false;
    }

    private bool HasFreePlace()
    {
        if (_running.Count < RunningMax) return true;
        if (Time.GetElapsedTime(_running.First!.Value.StartedAt) < CountedMax) return false;
        _running.RemoveFirst();
        return true;
    }

    private async Task LookAgainAsync()
    {
        _looksAgain = true;
        await Task.Delay(CountedMax, Time).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        lock (_sync) _looksAgain = false;
        ScheduleNext();
    }

    internal readonly struct Shortcut(HandshakeQueue queue) : INotifyCompletion
    {
        public bool IsCompleted => false;

        public Shortcut GetAwaiter() => this;

        public void GetResult()
        {
        }

        public void OnCompleted(Action continuation) => queue.Add(queue._ahead, continuation);
    }
}
