using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace Membership.Replication.Storage;

/// <summary>
/// The state machine to which a log applies its committed entries. The log calls its methods one at a time, and reads its properties from any thread.
/// </summary>
internal interface ILogApplier
{
    /// <summary>The snapshot up to which the log may delete its entries; null when there is none. Thread-safe.</summary>
    ISnapshot? Snapshot { get; }

    /// <summary>The snapshot for followers that lag far behind; null when there is none. Thread-safe.</summary>
    SnapshotOffer? Offer => null;

    /// <summary>
    /// Called before the log opens. This method chooses a <see cref="Snapshot"/> from which the log's entries continue, if there is one.
    /// </summary>
    /// <param name="beginning">The index before the log's first entry.</param>
    /// <param name="end">The index of the log's last entry.</param>
    void OnOpening(long beginning, long end)
    {
    }

    /// <summary>Applies a committed entry. The Raft package's empty entries and configurations are not passed to this method.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="token">Cancelled when the log closes.</param>
    /// <remarks>An exception fails the log permanently: no later entry is applied.</remarks>
    ValueTask ApplyAsync(LogEntry entry, CancellationToken token);

    /// <summary>Installs a snapshot from a leader. After this method returns, <see cref="Snapshot"/> must return the installed snapshot.</summary>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="index">The index of the snapshot.</param>
    /// <param name="token">Cancelled when the leader's request ends.</param>
    /// <remarks>An exception fails only the leader's request. The leader sends the snapshot again.</remarks>
    ValueTask InstallAsync(IRaftLogEntry snapshot, long index, CancellationToken token);
}

/// <summary>Applies committed entries one at a time in log order, and completes the tasks of callers that wait for them.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ApplyLoop : IAsyncDisposable
{
    private readonly ILogApplier _applier;
    private readonly Func<long, LogEntry?> _read;
    private readonly Func<IClusterConfigurationStorage?> _configuration;
    private readonly SemaphoreSlim _gate = new(1, 1);
    private readonly Lock _sync = new();
    private readonly List<Waiter> _waiters = [];
    private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationToken _stopped;
    private long _applied;
    private long _committed;
    private bool _isRunning;
    private bool _isOpen;

    /// <param name="applier">The state machine.</param>
    /// <param name="applied">The index of the last applied entry.</param>
    /// <param name="committed">The index of the last committed entry.</param>
    /// <param name="read">Returns the entry at an index.</param>
    /// <param name="configuration">Returns the storage for cluster configurations; null until the cluster exists.</param>
    public ApplyLoop(ILogApplier applier, long applied, long committed, Func<long, LogEntry?> read, Func<IClusterConfigurationStorage?> configuration)
    {
        _applier = applier;
        _applied = applied;
        _committed = committed;
        _read = read;
        _configuration = configuration;
        _stopped = _stop.Token;
    }

    /// <summary>Delays the applying of entries; null outside the simulator.</summary>
    public ILogScheduler? Scheduler { get; init; }

    /// <summary>The index of the last applied entry. Entries that a restored snapshot includes count as applied.</summary>
    public long Applied => Volatile.Read(ref _applied);

    /// <summary>The index of the last entry that this replica knows to be committed.</summary>
    public long Committed => Volatile.Read(ref _committed);

    /// <summary>Faults when the log fails. No entry is applied after that.</summary>
    public Task Failed => _failed.Task;

    /// <summary>Starts applying entries.</summary>
    public void Start()
    {
        lock (_sync) _isOpen = true;
        Wake();
    }

    /// <summary>Marks entries up to an index as committed, so that they can be applied.</summary>
    /// <returns>The number of newly committed entries.</returns>
    public long Commit(long index)
    {
        lock (_sync)
        {
            var more = index - _committed;
            if (more <= 0) return 0;
            Volatile.Write(ref _committed, index);
            Wake();
            return more;
        }
    }

    /// <summary>Completes when the entry at an index has been applied.</summary>
    /// <exception cref="LogFailedException">The log has failed and will not apply the entry.</exception>
    public Task WaitAsync(long index, CancellationToken token)
    {
        if (index <= Applied) return Task.CompletedTask;
        Waiter waiter;
        lock (_sync)
        {
            if (index <= _applied) return Task.CompletedTask;
            if (_failed.Task.IsFaulted) return _failed.Task;
            waiter = WaiterFor(index);
        }

        return waiter.Task.WaitAsync(token);
    }

    /// <summary>Waits until no entry is being applied, then installs a snapshot.</summary>
    /// <param name="install">Installs the snapshot and returns its index.</param>
    /// <param name="token">Cancels the installation.</param>
    public async ValueTask InstallAsync(Func<ValueTask<long>> install, CancellationToken token)
    {
        await _gate.WaitAsync(token).ConfigureAwait(false);
        try
        {
            var index = await install().ConfigureAwait(false);
            lock (_sync) Volatile.Write(ref _committed, long.Max(_committed, index));
            if (index > Applied) OnApplied(index);
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Stops applying entries, and fails the tasks of all waiting callers.</summary>
    /// <returns>The given failure, so that the caller can throw it.</returns>
    public LogFailedException Fail(LogFailedException failure)
    {
        Waiter[] waiters;
        lock (_sync)
        {
            if (_failed.TrySetException(failure)) _ = _failed.Task.Exception;
            waiters = [.. _waiters];
            _waiters.Clear();
        }

        foreach (var waiter in waiters)
        {
            waiter.SetException(failure);
            _ = waiter.Task.Exception;
        }

        return failure;
    }

    /// <summary>Stops after the entry that is being applied. Callers that wait for later entries receive a <see cref="LogFailedException"/>.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _gate.WaitAsync(CancellationToken.None).ConfigureAwait(false);
        Fail(new LogFailedException("The log was closed.", new ObjectDisposedException(nameof(DurableLog))));
        _gate.Release();
        _stop.Dispose();
        _gate.Dispose();
    }

    // Callers that wait for the same index share a waiter. Concurrent readers usually wait for the same index.
    private Waiter WaiterFor(long index)
    {
        foreach (var waiter in _waiters)
        {
            if (waiter.Index == index) return waiter;
        }

        var added = new Waiter(index);
        _waiters.Add(added);
        return added;
    }

    private void Wake()
    {
        lock (_sync)
        {
            if (_isRunning || _stopped.IsCancellationRequested || !_isOpen || _applied >= _committed || _failed.Task.IsFaulted) return;
            _isRunning = true;
        }

        ThreadPool.UnsafeQueueUserWorkItem(static self => _ = self.RunAsync(), this, preferLocal: true);
    }

    private async Task RunAsync()
    {
        await _gate.WaitAsync(CancellationToken.None).ConfigureAwait(false);
        try
        {
            while (Next() is { } index)
            {
                if (Scheduler is not null) await Scheduler.BeforeApplyAsync(_stopped).ConfigureAwait(false);
                await ApplyAsync(index).ConfigureAwait(false);
                OnApplied(index);
            }
        }
        catch (OperationCanceledException) when (_stopped.IsCancellationRequested)
        {
        }
        catch (Exception e)
        {
            Fail(new LogFailedException($"An entry cannot be applied: {e.Message}", e));
        }
        finally
        {
            _gate.Release();
        }
    }

    private long? Next()
    {
        lock (_sync)
        {
            if (_applied < _committed && !_stopped.IsCancellationRequested && !_failed.Task.IsFaulted) return _applied + 1;
            _isRunning = false;
            return null;
        }
    }

    private async ValueTask ApplyAsync(long index)
    {
        var entry = _read(index) ?? throw new InvalidOperationException($"Entry {index} is committed, but not in the log.");
        if (entry.IsConfiguration)
        {
            if (_configuration() is { } storage) await storage.SaveConfigurationAsync(entry, index, _stopped).ConfigureAwait(false);
        }
        else if (entry.CommandId is not null || entry.Payload.Length > 0)
        {
            await _applier.ApplyAsync(entry, _stopped).ConfigureAwait(false);
            entry.Context = null;
        }
    }

    private void OnApplied(long index)
    {
        List<Waiter>? done = null;
        lock (_sync)
        {
            Volatile.Write(ref _applied, index);
            for (var i = _waiters.Count - 1; i >= 0; i--)
            {
                if (_waiters[i].Index > index) continue;
                (done ??= []).Add(_waiters[i]);
                _waiters.RemoveAt(i);
            }
        }

        done?.ForEach(waiter => waiter.SetResult());
    }

    private sealed class Waiter(long index) : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public long Index => index;
    }
}
