using System.Diagnostics.CodeAnalysis;

namespace Membership.Replication.Engine;

/// <summary>Lets the start, the stop and the disposal of an object take turns, in any order and from any thread. A stop cancels the start in progress.</summary>
/// <param name="owner">The object.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle, and the source has no timer.")]
internal sealed class Lifecycle(object owner)
{
    private readonly SemaphoreSlim _turn = new(1, 1);
    private CancellationTokenSource _stop = new();
    private volatile LifecycleStage _stage;
    private volatile bool _isDisposed;

    public LifecycleStage Stage => _isDisposed ? LifecycleStage.Stopped : _stage;

    /// <summary>Runs the start. A start that has failed can be repeated.</summary>
    /// <exception cref="InvalidOperationException">An earlier start has succeeded.</exception>
    /// <exception cref="ObjectDisposedException">The object is disposed.</exception>
    public async Task StartAsync(Func<CancellationToken, Task> start, CancellationToken token)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, Volatile.Read(ref _stop).Token);
        await _turn.WaitAsync(either.Token).ConfigureAwait(false);
        try
        {
            ObjectDisposedException.ThrowIf(_isDisposed, owner);
            if (_stage != LifecycleStage.New) throw new InvalidOperationException($"This {owner.GetType().Name} was already started. Create a new one.");
            _stage = LifecycleStage.Starting;
            await start(either.Token).ConfigureAwait(false);
            _stage = LifecycleStage.Running;
        }
        finally
        {
            if (_stage == LifecycleStage.Starting) _stage = LifecycleStage.New;
            _turn.Release();
        }
    }

    /// <summary>Runs the stop when no start and no other stop is in progress.</summary>
    /// <param name="stop">Stops the object. It runs for each call.</param>
    /// <param name="disposes">True to refuse every later start.</param>
    public async Task StopAsync(Func<Task> stop, bool disposes)
    {
        if (disposes) _isDisposed = true;
        await Interlocked.Exchange(ref _stop, new()).CancelAsync().ConfigureAwait(false);
        await _turn.WaitAsync().ConfigureAwait(false);
        try
        {
            await stop().ConfigureAwait(false);
        }
        finally
        {
            if (_stage == LifecycleStage.Running) _stage = LifecycleStage.Stopped;
            _turn.Release();
        }
    }
}

/// <summary>The stages of a <see cref="Lifecycle"/>.</summary>
internal enum LifecycleStage
{
    New,
    Starting,
    Running,
    Stopped,
}
