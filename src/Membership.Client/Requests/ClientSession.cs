using System.Runtime.InteropServices;

namespace Membership.Client;

/// <summary>Creates request ids, and determines which requests are settled. The replicas can delete the outcomes of settled requests.</summary>
/// <remarks>
/// A request is settled when all open requests of its caller are newer, and at least <paramref name="outcomesKept"/> newer requests exist. A copy of it that is
/// still in transit can then no longer take effect. All callers draw from one sequence, but each has its own session at the replicas. A throttled caller
/// therefore holds up no other. See reference/retries.md. Thread-safe.
/// </remarks>
internal sealed class ClientSession(ulong client, int outcomesKept, bool keepsOrder = false)
{
    /// <summary>The maximum number of a caller's requests since its oldest open one. The replicas keep at most 1024 unsettled outcomes in a session.</summary>
    public const int WindowMax = 1000;

    private readonly Lock _gate = new();
    private readonly Dictionary<CallerKey, CallerWindow> _windows = [];

    // Recent requests with an unknown outcome. Their callers need the stored outcome, so memory pressure does not release it.
    private readonly SortedSet<ulong> _unknown = [];

    // The callers of an ordered client wait in one queue.
    private readonly WriteProgress? _sharedProgress = keepsOrder ? new() : null;
    private ulong _last;
    private ulong _releasedUpTo;
    private SendSlot? _lastSlot;
    private long _resentCount;

    /// <summary>The number of requests that were resent to settle more outcomes.</summary>
    public long ResentCount => Interlocked.Read(ref _resentCount);

    private ulong OldestKept => _last - Math.Min(_last - 1, (ulong)outcomesKept);

    /// <summary>Begins a mutation, and waits while its caller's window is full, but not beyond the timeout.</summary>
    public ValueTask<RequestStamp> BeginAsync(CallerKey caller, QueueTimeout timeout, CancellationToken cancel)
    {
        TaskCompletionSource<RequestStamp> waiter;
        CallerWindow window;
        SendSlot? slot = null;
        lock (_gate)
        {
            if (keepsOrder) slot = _lastSlot = new(_lastSlot?.Passed ?? Task.CompletedTask);
            window = WindowOf(caller);
            if (window.Admits(_last + 1)) return new(Begin(caller, window) with { Slot = slot });
            (window.Waiting ??= []).Enqueue(waiter = new(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        return WaitAsync(caller, waiter, slot, window.Progress, timeout, cancel);
    }

    /// <summary>Marks an old request as open again before it is retried.</summary>
    public void Reopen(in RequestStamp request)
    {
        lock (_gate) WindowOf(request.Caller).Reopen(request.Id.Sequence);
    }

    /// <summary>Ends a request that was answered or abandoned.</summary>
    public void End(in RequestStamp request, bool isUnknown = false)
    {
        lock (_gate)
        {
            if (isUnknown && !request.Caller.IsKeyed) _unknown.Add(request.Id.Sequence);
            else _unknown.Remove(request.Id.Sequence);

            var window = _windows[request.Caller];
            window.End(request.Id.Sequence);
            while (window.Admits(_last + 1) && window.Waiting?.TryDequeue(out var waiter) is true)
            {
                if (!waiter.Task.IsCompleted) waiter.SetResult(Begin(request.Caller, window));
            }

            if (window.IsEmpty) _windows.Remove(request.Caller);
        }
    }

    /// <summary>Gives up the outcomes that callers have received. Returns an open request with all that it can settle now.</summary>
    public RequestStamp ReleaseOutcomes(in RequestStamp request)
    {
        lock (_gate)
        {
            _releasedUpTo = _last;
            return request.Caller.IsKeyed ? request : request with { Settled = SettledOf(_windows[request.Caller]) };
        }
    }

    /// <summary>Returns the stamp for resending a rejected request that settles more; null if it would then be applied after a later write.</summary>
    public RequestStamp? TryResend(in RequestStamp request)
    {
        lock (_gate)
        {
            if (request.Slot != _lastSlot) return null;
            if (_lastSlot is not null) _lastSlot = new(_lastSlot.Passed);
            Interlocked.Increment(ref _resentCount);
            return ReleaseOutcomes(request) with { Slot = _lastSlot };
        }
    }

    private async ValueTask<RequestStamp> WaitAsync(
        CallerKey caller, TaskCompletionSource<RequestStamp> waiter, SendSlot? slot, WriteProgress progress, QueueTimeout timeout, CancellationToken cancel)
    {
        await timeout.WaitAsync(waiter.Task, progress, cancel).ConfigureAwait(false);
        lock (_gate) waiter.TrySetCanceled(cancel);
        if (waiter.Task.IsCompletedSuccessfully) return waiter.Task.Result with { Slot = slot };
        if (cancel.IsCancellationRequested)
        {
            slot?.Pass();
            throw new TaskCanceledException(waiter.Task);
        }

        lock (_gate) return Begin(caller, WindowOf(caller)) with { Slot = slot, HasTimedOut = true };
    }

    private CallerWindow WindowOf(CallerKey caller) => CollectionsMarshal.GetValueRefOrAddDefault(_windows, caller, out _) ??= new(_sharedProgress ?? new());

    private RequestStamp Begin(CallerKey caller, CallerWindow window)
    {
        window.Begin(++_last);
        while (_unknown.Count > 0 && _unknown.Min < OldestKept) _unknown.Remove(_unknown.Min);
        return new(new(unchecked(client + caller.ClientOffset), _last), SettledOf(window)) { Caller = caller, Session = this, Progress = window.Progress };
    }

    private ulong? SettledOf(CallerWindow window)
    {
        var oldestUnreleased = Math.Min(_releasedUpTo + 1, _unknown.Count > 0 ? _unknown.Min : ulong.MaxValue);
        var oldestNeeded = Math.Min(window.Oldest, Math.Max(OldestKept, oldestUnreleased));
        return oldestNeeded > 1 ? oldestNeeded - 1 : null;
    }
}

/// <summary>The id of a mutation, and the requests that were settled when it began.</summary>
/// <param name="Id">The request id.</param>
/// <param name="Settled">The sequence number of the last settled request; null when no request is settled.</param>
internal readonly record struct RequestStamp(RequestId Id, ulong? Settled)
{
    /// <summary>The session that has issued the id.</summary>
    public required ClientSession Session { get; init; }

    /// <summary>The progress of the writes that this one waits behind.</summary>
    public required WriteProgress Progress { get; init; }

    public CallerKey Caller { get; init; }

    /// <summary>True if the window stayed full. The request must not be sent now, but has an id so that its caller can retry it like any other.</summary>
    public bool HasTimedOut { get; init; }

    /// <summary>The mutation's position in its client's send order; null when mutations may take effect in any order.</summary>
    public SendSlot? Slot { get; init; }

    /// <summary>True when a mutation with a token must not contain its time of issue.</summary>
    public bool OmitsTime { get; init; }
}
