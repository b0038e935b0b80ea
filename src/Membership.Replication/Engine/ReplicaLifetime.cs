using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Engine;

/// <summary>Runs the loops of a replica. At the stop, it ends the loops and then closes the parts, the newest part first.</summary>
/// <remarks>Only the task that starts the replica may add loops and parts.</remarks>
internal sealed class ReplicaLifetime : IAsyncDisposable
{
    private static readonly TimeSpan ClosingMax = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _closing = new();
    private readonly CancellationTokenSource _stopped = new();
    private readonly Stack<Func<ValueTask>> _parts = [];
    private readonly List<Task> _loops = [];
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private Func<long?> _writeInProgress = static () => null;

    public ReplicaLifetime(TimeProvider time, ILogger logger)
    {
        (_time, _logger) = (time, logger);
        (Closing, Stopped) = (_closing.Token, _stopped.Token);
        Fault = new(logger);
    }

    /// <summary>The first fault of the replica. A loop that throws an exception raises a fault.</summary>
    public FaultSignal Fault { get; }

    /// <summary>Cancelled when the replica stops, also after a fault.</summary>
    public CancellationToken Stopped { get; }

    /// <summary>Cancelled when the replica is disposed. It ends the loops.</summary>
    public CancellationToken Closing { get; }

    /// <summary>Starts a loop.</summary>
    public void Run(Func<CancellationToken, Task> loop) => _loops.Add(Task.Run(() => Fault.GuardAsync(() => loop(Closing), Closing)));

    /// <summary>Adds a part that must be closed.</summary>
    public void OnClose(Func<ValueTask> close) => _parts.Push(close);

    /// <inheritdoc cref="OnClose(Func{ValueTask})"/>
    public void OnClose(Action close) => _parts.Push(() =>
    {
        close();
        return default;
    });

    /// <summary>Keeps the stop from waiting for a disk that does not respond.</summary>
    /// <param name="writeInProgress">Identifies the write in progress; null when there is none.</param>
    public void WatchDisk(Func<long?> writeInProgress) => _writeInProgress = writeInProgress;

    /// <summary>Cancels <see cref="Stopped"/>. The loops continue, and the parts stay open.</summary>
    /// <remarks>The application's jobs have callbacks at this token. Their exceptions must not end the stop.</remarks>
    public async Task StopAsync() => await _stopped.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Ends the loops and closes the parts. Call the method only once.</summary>
    public async ValueTask DisposeAsync()
    {
        await StopAsync().ConfigureAwait(false);
        await _closing.CancelAsync().ConfigureAwait(false);
        await CloseAsync(() => new(Task.WhenAll(_loops))).ConfigureAwait(false);
        while (_parts.TryPop(out var close)) await CloseAsync(close).ConfigureAwait(false);
        _stopped.Dispose();
        _closing.Dispose();
    }

    // When a part cannot be closed, the other parts must still be closed. The most important one is the data folder, because it holds a lock. The method
    // also stops waiting for a disk that does not respond, so that the process can end.
    private async Task CloseAsync(Func<ValueTask> close)
    {
        try
        {
            var closing = Task.Run(() => close().AsTask()).MayBeAbandoned();
            while (!closing.IsCompleted)
            {
                var write = _writeInProgress();
                await ((Task)closing).WaitAsync(ClosingMax, _time.Running()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (!closing.IsCompleted && write is not null && write == _writeInProgress()) throw new TimeoutException("The disk does not respond.");
            }

            await closing.ConfigureAwait(false);
        }
        catch (Exception e)
        {
            _logger.CannotClose(e);
        }
    }
}
