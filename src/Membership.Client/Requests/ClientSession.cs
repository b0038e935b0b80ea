namespace Membership.Client;

/// <summary>Creates request ids, and determines which requests are settled. The replicas can delete the outcomes of settled requests.</summary>
/// <remarks>
/// A request is settled when all open requests are newer, and at least <paramref name="outcomesKept"/> newer requests exist. A request with an unknown
/// outcome is settled in the same way. A copy of it that is still in transit can then no longer take effect. All identities of a client share one session.
/// This is correct, because a request that is settled for all identities together is also settled for its own identity. See reference/retries.md.
/// Thread-safe.
/// </remarks>
internal sealed class ClientSession(ulong client, int outcomesKept, bool keepsOrder = false)
{
    /// <summary>
    /// The maximum distance from the oldest open request to the newest. The replicas keep at most 1024 outcomes of requests that are not settled.
    /// </summary>
    public const int WindowMax = 1000;

    private readonly Lock _gate = new();
    private readonly HashSet<ulong> _open = [];
    private readonly Queue<TaskCompletionSource<RequestStamp>> _waiting = [];
    private ulong _last;

    // The oldest open request, or the next request when none is open.
    private ulong _oldest = 1;
    private SendTurn? _lastTurn;

    /// <summary>The part that all request ids of this client have in common.</summary>
    public ulong Client => client;

    private bool HasRoom => _last + 1 - _oldest < WindowMax;

    /// <summary>
    /// Begins a mutation. Waits while the distance from the oldest open request is <see cref="WindowMax"/>. Callers get their ids in the order of their calls.
    /// </summary>
    public ValueTask<RequestStamp> BeginAsync(CancellationToken cancel)
    {
        TaskCompletionSource<RequestStamp> waiter;
        lock (_gate)
        {
            if (_waiting.Count == 0 && HasRoom) return new(Begin());
            _waiting.Enqueue(waiter = new(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        return WaitAsync(waiter, cancel);
    }

    /// <summary>Marks an old request as open again before it is repeated.</summary>
    public void Reopen(RequestId id)
    {
        lock (_gate)
        {
            _open.Add(id.Sequence);
            _oldest = Math.Min(_oldest, id.Sequence);
        }
    }

    /// <summary>Ends a request that was answered or abandoned.</summary>
    public void End(RequestId id)
    {
        lock (_gate)
        {
            _open.Remove(id.Sequence);

            // A repeated request can be far older than all others.
            if (_last + 1 - _oldest > WindowMax) _oldest = _open.Append(_last + 1).Min();
            while (_oldest <= _last && !_open.Contains(_oldest)) _oldest++;
            while (HasRoom && _waiting.TryDequeue(out var waiter))
            {
                if (!waiter.Task.IsCompleted) waiter.SetResult(Begin());
            }
        }
    }

    private async ValueTask<RequestStamp> WaitAsync(TaskCompletionSource<RequestStamp> waiter, CancellationToken cancel)
    {
        await using var giveUp = cancel.Register(() =>
        {
            lock (_gate) waiter.TrySetCanceled(cancel);
        }).ConfigureAwait(false);
        return await waiter.Task.ConfigureAwait(false);
    }

    private RequestStamp Begin()
    {
        var sequence = ++_last;
        _open.Add(sequence);
        var oldestKept = sequence - Math.Min(sequence - 1, (ulong)outcomesKept);
        var settled = Math.Min(_oldest, oldestKept) - 1;
        if (keepsOrder) _lastTurn = new(_lastTurn?.Passed ?? Task.CompletedTask);
        return new(new(client, sequence), settled > 0 ? settled : null) { Turn = _lastTurn };
    }
}

/// <summary>The id of a mutation, and the requests that were settled when it began.</summary>
/// <param name="Id">The request id.</param>
/// <param name="Settled">The sequence number of the last settled request; null when no request is settled.</param>
internal readonly record struct RequestStamp(RequestId Id, ulong? Settled)
{
    /// <summary>The place of the mutation among those of its client; null when they may take effect in any order.</summary>
    public SendTurn? Turn { get; init; }

    /// <summary>True when a mutation with a token must not contain its time of issue.</summary>
    public bool OmitsTime { get; init; }
}
