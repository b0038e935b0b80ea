using System.Runtime.CompilerServices;

namespace Membership.Registry.Throttling;

/// <summary>
/// Callers that await this object enter the queue of the thread pool one at a time. Thousands of new connections would otherwise all be in that queue. A
/// leader's heartbeats would wait behind them, and the followers would elect another leader.
/// </summary>
/// <remarks>Callers leave in order. They then run side by side, because a host's first request may take long. Thread-safe.</remarks>
internal sealed class Turnstile : INotifyCompletion, IThreadPoolWorkItem
{
    private readonly Lock _sync = new();
    private readonly Queue<Action> _waiting = [];
    private readonly Queue<Action> _ahead = [];

    /// <summary>Puts a turn at the end of the pool's queue. Tests replace it.</summary>
    public Action<IThreadPoolWorkItem> Schedule { get; set; } = static turn => ThreadPool.UnsafeQueueUserWorkItem(turn, preferLocal: false);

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
        Action caller;
        bool othersWait;
        lock (_sync)
        {
            caller = (_ahead.Count > 0 ? _ahead : _waiting).Dequeue();
            othersWait = _ahead.Count + _waiting.Count > 0;
        }

        if (othersWait) Schedule(this);
        caller();
    }

    private void Add(Queue<Action> queue, Action continuation)
    {
        lock (_sync)
        {
            queue.Enqueue(continuation);
            if (_ahead.Count + _waiting.Count > 1) return;
        }

        Schedule(this);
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
