using System.Runtime.CompilerServices;

namespace Membership.Replication;

/// <summary>
/// Awaiting this value continues behind all work that waits in the thread pool. Unlike <see cref="Task.Yield"/>, it ignores the caller's context.
/// </summary>
internal readonly struct ThreadPoolYield : INotifyCompletion
{
    public bool IsCompleted => false;

    public ThreadPoolYield GetAwaiter() => this;

    public void GetResult()
    {
    }

    public void OnCompleted(Action continuation) => ThreadPool.QueueUserWorkItem(static next => next(), continuation, preferLocal: false);
}
