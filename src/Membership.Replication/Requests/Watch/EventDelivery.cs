using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Membership.Events;

namespace Membership.Replication.Watch;

/// <summary>Lets watchers and streams of peers wait for events. Each new event is examined only once, and wakes only the consumers that it concerns.</summary>
/// <remarks>
/// Thousands of consumers must not slow down changes. So one loop serves them a few at a time, with a pause for each. Events accumulate meanwhile, and
/// all watchers of the same events receive the same page. A watcher that is behind the others reads the ring itself, also with pauses. Thread-safe.
/// </remarks>
/// <param name="ring">The events.</param>
/// <param name="networksOf">Returns the present networks of the node that an event names.</param>
/// <param name="time">The clock for the pauses.</param>
/// <param name="stop">Cancelled when the replica stops.</param>
internal sealed class EventDelivery(EventRing ring, Func<EventSubjects, NetworkId[]> networksOf, TimeProvider time, CancellationToken stop)
{
    // The consumers are late when more than a third of the events in the ring still wait for delivery.
    private const int LatePart = 3;

    // The resolution of a timer. A shorter pause is not possible.
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(1);

    private readonly Lock _sync = new();
    private readonly WaitingConsumers _waiting = new(ring, networksOf);
    private readonly DeliveryPace _pace = new(time);
    private readonly List<Waiter> _batch = [];
    private int _consumers;
    private bool _isSorting;
    private bool _isServing;

    /// <summary>Finds the expiries that no event has reported yet.</summary>
    public UnsweptExpiries? Expiries { get; init; }

    /// <summary>The number of consumers that wait for events or read them.</summary>
    public int Consumers => Volatile.Read(ref _consumers);

    /// <summary>Returns the next page for a watcher as soon as there is one.</summary>
    /// <param name="from">The first revision.</param>
    /// <param name="max">The greatest number of events on a page. The first revision is always returned whole, even if it has more events.</param>
    /// <param name="filter">Selects events.</param>
    /// <param name="isPrompt">
    /// True when the consumer only sends the page and waits again, without blocking. Such a consumer continues inside the loop that serves consumers. So
    /// the consumers of a page run one after another, and reuse the text that the first of them made from the page.
    /// </param>
    /// <param name="end">Ends the wait. The page may then be empty, and names the revision from which to continue.</param>
    /// <param name="token">Cancelled when the consumer is gone.</param>
    /// <exception cref="ReplicaUnavailableException">The replica has stopped or is in quarantine.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<SharedPage> ReadAsync(
        ulong from, int max, WatchFilter filter, bool isPrompt, CancellationToken end, CancellationToken token)
    {
        Interlocked.Increment(ref _consumers);
        try
        {
            while (true)
            {
                var mayWait = !end.IsCancellationRequested && !ring.IsOfAnotherRestore(from);
                if (mayWait && new EventWaiter(this, from, max, filter) is var waiter && TryWait(waiter))
                {
                    await using (GiveUpAt(waiter, end).ConfigureAwait(false)) await waiter.Task.ConfigureAwait(false);
                    if (!isPrompt || waiter.Page is null) await default(ThreadPoolYield);
                    if (waiter.Page is { } page) return page;
                    from = waiter.Unread;
                }

                var wait = _pace.ReserveHistory(Math.Min((ulong)max, ring.NextRevision - Math.Min(from, ring.NextRevision)));
                if (wait >= PauseMin) await time.PauseAsync(wait, token).ConfigureAwait(false);
                var held = ring.Read(from, max, filter);
                if (held.OldestRevision is not null || !held.Events.IsEmpty || end.IsCancellationRequested) return new(held);

                // After a repair, the state may be older than the last events that were assigned to topics. The consumer then waits for new events.
                if (held.NextRevision == from) await ring.WaitAsync(from, end).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                from = held.NextRevision;
            }
        }
        finally
        {
            Interlocked.Decrement(ref _consumers);
        }
    }

    /// <summary>Waits until the peers of a node may have changed. The caller continues inside the loop that serves consumers, so it must not block.</summary>
    /// <param name="from">The first revision that the stream lacks.</param>
    /// <param name="node">The node.</param>
    /// <param name="networks">The networks in which the stream has peers.</param>
    /// <param name="follows">Returns true for the kinds of events that can change these peers.</param>
    /// <param name="end">Ends the wait.</param>
    /// <param name="required">Other networks whose deletion ends the stream. The changes of their members do not wake it.</param>
    /// <returns>The first revision whose events may concern the stream.</returns>
    /// <exception cref="ReplicaUnavailableException">The replica has stopped or is in quarantine.</exception>
    public ValueTask<ulong> WaitForPeersAsync(
        ulong from, NodeId node, ImmutableArray<NetworkId> networks, Func<Event, bool> follows, CancellationToken end,
        ReadOnlySpan<NetworkId> required = default)
    {
        var topics = new Topic[networks.Length + required.Length + 2];
        (topics[^1], topics[^2]) = (new(null, null, IsOfPeers: true), new(null, node, IsOfPeers: true));
        for (var i = 0; i < networks.Length; i++) topics[i] = new(networks[i], null, IsOfPeers: true);
        for (var i = 0; i < required.Length; i++) topics[networks.Length + i] = new(required[i], NodeId.Nobody, IsOfPeers: true);
        return WaitAsync(new(this, from, topics, follows) { Node = node }, end);
    }

    /// <summary>Waits in the same delivery queue, for a stream that has something to read already.</summary>
    /// <exception cref="ReplicaUnavailableException">The replica has stopped or is in quarantine.</exception>
    public async ValueTask WaitForDeliveryAsync(NodeId node) =>
        await WaitAsync(new(this, from: 0, [], static _ => false) { Node = node }, CancellationToken.None).ConfigureAwait(false);

    /// <summary>Ends a wait without an event.</summary>
    public void GiveUp(Waiter waiter)
    {
        lock (_sync)
        {
            if (waiter.Topics.Length > 0 && _waiting.TryRemove(waiter)) AddDue(waiter);
        }
    }

    private static CancellationTokenRegistration GiveUpAt(Waiter waiter, CancellationToken end) =>
        end.UnsafeRegister(static cancelled => ((Waiter)cancelled!).GiveUp(), waiter);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ulong> WaitAsync(PeerWaiter waiter, CancellationToken end)
    {
        Interlocked.Increment(ref _consumers);
        try
        {
            if (waiter.Topics.Length == 0 || !TryWait(waiter)) AddDue(waiter);
            await using (GiveUpAt(waiter, end).ConfigureAwait(false)) await waiter.Task.ConfigureAwait(false);
            return waiter.Unread;
        }
        finally
        {
            Interlocked.Decrement(ref _consumers);
        }
    }

    private bool TryWait(Waiter waiter)
    {
        lock (_sync)
        {
            if (!_isSorting)
            {
                (_isSorting, _waiting.Sorted) = (true, ring.NextRevision);
                using (ExecutionContext.SuppressFlow()) _ = Task.Run(SortAsync, CancellationToken.None);
            }

            return _waiting.TryAdd(waiter);
        }
    }

    // Runs while consumers wait.
    private async Task SortAsync()
    {
        try
        {
            while (NextToSort() is { } from)
            {
                await ring.WaitUntilDifferentAsync(from, stop).ConfigureAwait(false);
                var expired = Expiries?.FindNew(ring.NextRevision) ?? [];
                lock (_sync)
                {
                    _waiting.Sort();
                    foreach (var network in expired) _waiting.WakePeersIn(network);
                }

                if (TryBeginServing()) _ = ServeAsync();
            }
        }
        catch (Exception e)
        {
            Fail(e, endsSorting: true);
        }
    }

    private ulong? NextToSort()
    {
        lock (_sync) return (_isSorting = _waiting.HasTopics) ? _waiting.Sorted : null;
    }

    private void AddDue(Waiter waiter)
    {
        lock (_sync)
        {
            _waiting.AddDue(waiter);
            if (TryBeginServing()) ThreadPool.UnsafeQueueUserWorkItem(static delivery => _ = delivery.ServeAsync(), this, preferLocal: false);
        }
    }

    // Returns true when the caller must start the loop.
    private bool TryBeginServing()
    {
        lock (_sync) return !_isServing && (_isServing = true);
    }

    // Between two batches, the loop lets other work of the thread pool run.
    private async Task ServeAsync()
    {
        try
        {
            for (var isFirst = true; TakeBatch() is var (lane, isLate); isFirst = false)
            {
                if (!isFirst) await default(ThreadPoolYield);
                var (begun, weight) = (_pace.Now, _batch.Sum(static waiter => waiter.Weight));
                foreach (var waiter in _batch) waiter.TrySetResult();
                var (cost, pause) = _pace.Charge(weight, begun, Consumers, isLate);
                lock (_sync) lane.Charge(_pace.Now - begun, cost);
                if (pause == TimeSpan.Zero) continue;
                await time.PauseAsync(pause, stop).ConfigureAwait(false);
                _pace.Resume();
            }
        }
        catch (Exception e)
        {
            Fail(e, endsSorting: false);
        }
    }

    // Returns the lane of the batch, and whether the consumers are late. Returns null when none is due, and the loop ends.
    private (DeliveryLane Lane, bool IsLate)? TakeBatch()
    {
        lock (_sync)
        {
            _batch.Clear();
            var (lane, next) = (_waiting.TakeNext(_batch), ring.NextRevision);
            _isServing = lane is not null;
            return lane is null ? null : (lane, LatePart * (next - Math.Min(next, _waiting.Undelivered)) > next - ring.OldestRevision);
        }
    }

    private void Fail(Exception e, bool endsSorting)
    {
        HashSet<Waiter> left;
        lock (_sync)
        {
            left = _waiting.Clear();
            if (endsSorting) _isSorting = false;
            else _isServing = false;
        }

        var failure = e as ReplicaUnavailableException ?? new("The replica has stopped: watch another one, from the same revision.", e);

        // The consumers continue on other threads, because this thread may be the one that stops the replica.
        foreach (var waiter in left) ThreadPool.UnsafeQueueUserWorkItem(failed => failed.TrySetException(failure), waiter, preferLocal: false);
    }
}
