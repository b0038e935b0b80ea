using System.Runtime.CompilerServices;

namespace Membership.Registry.Admission;

/// <summary>Resumes its awaiters in order, through one thread pool item at a time, so that Raft's work never waits behind a burst of them.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ResumeQueue : INotifyCompletion, IThreadPoolWorkItem
{
    private readonly Lock _sync = new();

    // This object is in the pool's queue exactly while the list is not empty.
    private readonly Queue<Action> _waiting = [];

    /// <summary>Adds an item to the end of the pool's queue. Tests replace it.</summary>
    public Action<IThreadPoolWorkItem> Schedule { get; init; } = static item => ThreadPool.UnsafeQueueUserWorkItem(item, preferLocal: false);

    public bool IsCompleted => false;

    public ResumeQueue GetAwaiter() => this;

    public void GetResult()
    {
    }

    public void OnCompleted(Action continuation)
    {
        lock (_sync)
        {
            _waiting.Enqueue(continuation);
            if (_waiting.Count > 1) return;
        }

        Schedule(this);
    }

    void IThreadPoolWorkItem.Execute()
    {
        Action resume;
        bool hasMore;
        lock (_sync) (resume, hasMore) = (_waiting.Dequeue(), _waiting.Count > 0);
        if (hasMore) Schedule(this);
        resume();
    }
}
