using System.Runtime.CompilerServices;

namespace Membership.Registry.Throttling;

/// <summary>
/// Callers that await this object continue one at a time, each behind the work that waits in the thread pool. Thousands of new connections would otherwise all
/// be in the queue of the pool. A leader's heartbeats would wait behind them, and the followers would elect another leader.
/// </summary>
/// <param name="time">The clock for <see cref="TurnMax"/>.</param>
/// <remarks>Callers get their turns in order. A turn lasts until the caller's next wait. Thread-safe.</remarks>
internal sealed class Turnstile(TimeProvider time) : INotifyCompletion
{
    /// <summary>After this time, the next turn begins although the caller still runs. A host's code for the first request may block.</summary>
    public static readonly TimeSpan TurnMax = TimeSpan.FromMilliseconds(50);

    private readonly Lock _sync = new();
    private readonly Queue<Action> _waiting = [];
    private bool _isTurning;

    public bool IsCompleted => false;

    public Turnstile GetAwaiter() => this;

    public void GetResult()
    {
    }

    public void OnCompleted(Action continuation)
    {
        lock (_sync)
        {
            _waiting.Enqueue(continuation);
            if (_isTurning) return;
            _isTurning = true;
        }

        ThreadPool.UnsafeQueueUserWorkItem(static self => _ = self.TurnAsync(), this, preferLocal: false);
    }

    private async Task TurnAsync()
    {
        while (TakeNext() is { } next)
        {
            var turn = Task.Factory.StartNew(next, CancellationToken.None, TaskCreationOptions.PreferFairness, TaskScheduler.Default);
            await turn.WaitAsync(TurnMax, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private Action? TakeNext()
    {
        lock (_sync)
        {
            _isTurning = _waiting.TryDequeue(out var next);
            return next;
        }
    }
}
