using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Maintenance;

/// <summary>
/// Provides the snapshot that a leader's pointer names. The bytes arrive over the peer channel. Until all of them are here, the leader is told to try again.
/// </summary>
/// <remarks>Thread-safe. The class fetches one snapshot at a time. A request for another snapshot cancels the running fetch.</remarks>
internal sealed class SnapshotInstaller(
    SnapshotTransfer transfer, Func<SnapshotPointer, IReadOnlyList<ISnapshotSource>> sources, TimeProvider time, ILogger logger, TimeSpan? keptFor = null)
    : IAsyncDisposable
{
    // The time for which a fetched snapshot stays in memory. It is long enough, because a leader that still wants the snapshot installed asks many times a
    // second.
    private static readonly TimeSpan UsuallyKeptFor = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The time for which a leader's request is held before the leader is told to try again. The leader tries again at once, over a new connection. Without
    /// this pause, it would ask a thousand times a second. The leader's other requests do not reach this replica meanwhile, so the pause is much shorter than
    /// a request timeout.
    /// </summary>
    public static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(50);

    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _lock = new(1, 1);
    private Fetch? _fetch;

    /// <summary>True while a snapshot is being fetched.</summary>
    public bool IsFetching => Volatile.Read(ref _fetch) is { Result.IsCompleted: false };

    /// <summary>True while a snapshot is being fetched or waits in memory.</summary>
    public bool IsBusy => Volatile.Read(ref _fetch) is not null;

    /// <summary>The index of the last snapshot that was received since the start; 0 for none.</summary>
    public long LastFetchedIndex { get; private set; }

    /// <inheritdoc cref="SnapshotTransfer.TakeProgress"/>
    public bool TakeProgress() => IsFetching && transfer.TakeProgress();

    /// <summary>Fetches the snapshot before the leader requests its installation.</summary>
    /// <returns>Whether the leader can send the request to install the snapshot.</returns>
    public async ValueTask<bool> PrepareAsync(SnapshotPointer pointer)
    {
        var fetch = await ContinueFetchAsync(pointer).ConfigureAwait(false);
        if (fetch.Result.Exception?.InnerException is not { } failure) return fetch.Result.IsCompletedSuccessfully;

        // An interrupted transfer is tried again at once, because the next attempt may get further. After other failures, such as those of the disk, the next
        // attempt starts only after a pause.
        if (failure is SnapshotTransferException) Release(fetch);

        // A snapshot of a newer version must stop this replica. The replica stops when the leader requests the installation, so the leader may send that
        // request.
        return failure is UnsupportedFormatException;
    }

    /// <summary>Fetches the snapshot for a reader. Returns when the fetch has ended, and <see cref="GetFetchedAsync"/> has its result.</summary>
    public async Task WaitForFetchAsync(SnapshotPointer pointer, CancellationToken token)
    {
        var fetch = await ContinueFetchAsync(pointer).ConfigureAwait(false);
        await ((Task)fetch.Result).WaitAsync(token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        token.ThrowIfCancellationRequested();
    }

    /// <summary>Returns the snapshot when it is complete and verified.</summary>
    /// <exception cref="SnapshotNotReadyException">The snapshot is not here yet. The fetch continues.</exception>
    /// <exception cref="UnsupportedFormatException">A newer version of the library wrote the snapshot.</exception>
    public async ValueTask<LoadedSnapshot> GetFetchedAsync(SnapshotPointer pointer)
    {
        var fetch = await ContinueFetchAsync(pointer).ConfigureAwait(false);
        if (!fetch.Result.IsCompleted) throw new SnapshotNotReadyException($"Snapshot {pointer.Index} is being fetched.");
        Release(fetch);
        try
        {
            var loaded = await fetch.Result.ConfigureAwait(false);
            LastFetchedIndex = pointer.Index;
            return loaded;
        }
        catch (Exception e) when (e is SnapshotTransferException)
        {
            throw new SnapshotNotReadyException(e.Message, e);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _lock.WaitAsync().ConfigureAwait(false);
        if (_fetch is { } fetch) await CancelAsync(fetch).ConfigureAwait(false);
        _lock.Release();
        _stop.Dispose();
        _lock.Dispose();
    }

    // Starts the fetch, or continues to wait for it. Returns when the snapshot is here, at the latest after RetryDelay.
    private async ValueTask<Fetch> ContinueFetchAsync(SnapshotPointer pointer)
    {
        Fetch fetch;
        await _lock.WaitAsync().ConfigureAwait(false);
        try
        {
            if (_fetch is { } other && other.Pointer.Hash != pointer.Hash) await CancelAsync(other).ConfigureAwait(false);
            fetch = _fetch ??= Begin(pointer);
        }
        finally
        {
            _lock.Release();
        }

        await ((Task)fetch.Result).WaitAsync(RetryDelay, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return fetch;
    }

    private Fetch Begin(SnapshotPointer pointer)
    {
        logger.FetchesSnapshot(pointer.Index, pointer.Length);
        var cancel = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        var fetch = new Fetch(pointer, Task.Run(() => transfer.FetchAsync(pointer, sources(pointer), cancel.Token)), cancel);
        _ = ReleaseLaterAsync(fetch);
        return fetch;
    }

    // Releases the loaded snapshot after a while, because it takes as much memory as the state. If a new leader sends log entries instead, the loaded
    // snapshot is not needed at all. The file stays on the disk.
    private async Task ReleaseLaterAsync(Fetch fetch)
    {
        await ((Task)fetch.Result).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (fetch.Result.Exception?.InnerException is { } failure and not SnapshotTransferException)
            logger.SnapshotBrokeOff(fetch.Pointer.Hash.ToString(), "this replica", failure.Message);
        await Task.Delay(keptFor ?? UsuallyKeptFor, time).ConfigureAwait(false);
        Release(fetch);
    }

    private void Release(Fetch fetch)
    {
        if (Remove(fetch)) fetch.Cancel.Dispose();
    }

    private bool Remove(Fetch fetch) => Interlocked.CompareExchange(ref _fetch, null, fetch) == fetch;

    private async Task CancelAsync(Fetch fetch)
    {
        if (!Remove(fetch)) return;
        await fetch.Cancel.CancelAsync().ConfigureAwait(false);
        await ((Task)fetch.Result).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        fetch.Cancel.Dispose();
    }

    private sealed record Fetch(SnapshotPointer Pointer, Task<LoadedSnapshot> Result, CancellationTokenSource Cancel);
}
