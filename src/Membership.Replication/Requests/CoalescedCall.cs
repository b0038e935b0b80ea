namespace Membership.Replication.Requests;

/// <summary>
/// Makes one call for all callers that wait for the same answer. A caller that arrives during a call waits for the next call, because the running call may
/// have missed recent changes.
/// </summary>
/// <param name="call">Makes the call and returns the answer.</param>
/// <param name="limit">The longest time for a call, and for a caller's wait.</param>
/// <param name="time">The clock.</param>
/// <param name="stop">Cancels the running call and all later ones.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class CoalescedCall<T>(Func<CancellationToken, ValueTask<T>> call, TimeSpan limit, TimeProvider time, CancellationToken stop)
{
    private readonly Lock _sync = new();
    private readonly DeadlineQueue _deadlines = new(limit, time);
    private List<Caller> _waiting = [];
    private List<Caller> _served = [];
    private bool _isRunning;

    /// <summary>Returns the answer of a call that starts after this method was called.</summary>
    /// <param name="token">Ends the wait of this caller. The call itself continues.</param>
    /// <exception cref="OperationCanceledException">There was no answer in time, or the token was cancelled.</exception>
    public Task<T> CallAsync(CancellationToken token)
    {
        var caller = new Caller();
        caller.GiveUpWith(token);
        _deadlines.Add(caller);
        lock (_sync)
        {
            _waiting.Add(caller);
            if (_isRunning) return caller.Task;
            _isRunning = true;
        }

        ThreadPool.UnsafeQueueUserWorkItem(static self => _ = self.RunAsync(), this, preferLocal: false);
        return caller.Task;
    }

    private async Task RunAsync()
    {
        while (TakeWaiting())
        {
            using var end = new TimeLimit(limit, time, stop);
            var answer = BeginAsync(end.Token);
            await ((Task)answer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            var continuations = new ContinuationTracker();
            foreach (var caller in _served) caller.End(answer, continuations);
            continuations.Close();
            _served.Clear();

            // Callers often ask again at once. Wait a moment for their new requests, so that the next call answers these, too.
            await continuations.WaitAsync(ContinuationTracker.WaitMax, time, stop).ConfigureAwait(false);
        }
    }

    // Makes the call. An exception that the call throws becomes a failed task.
    private async Task<T> BeginAsync(CancellationToken token) => await call(token).ConfigureAwait(false);

    private bool TakeWaiting()
    {
        lock (_sync)
        {
            (_waiting, _served) = (_served, _waiting);
            _served.RemoveAll(static caller => !caller.IsWaiting);
            return _isRunning = _served.Count > 0;
        }
    }

    // Each caller continues in a work item of its own, so a caller that blocks does not delay the others.
    private sealed class Caller : TaskCompletionSource<T>, IExpiring, IThreadPoolWorkItem
    {
        private CancellationTokenRegistration _giveUp;
        private ContinuationTracker? _continuations;
        private Task<T>? _answer;
        private int _isOver;

        /// <summary>False when the caller has an answer or has stopped waiting.</summary>
        public bool IsWaiting => Volatile.Read(ref _isOver) == 0;

        /// <summary>Lets the token end the caller's wait. Must be called before the object is shared.</summary>
        public void GiveUpWith(CancellationToken token)
        {
            if (!token.CanBeCanceled) return;
            _giveUp = token.UnsafeRegister(static (self, token) => ((Caller)self!).End(System.Threading.Tasks.Task.FromCanceled<T>(token), null), this);
        }

        /// <summary>Completes the caller's task. The caller continues in the thread pool. Only the first call counts.</summary>
        public void End(Task<T> answer, ContinuationTracker? continuations)
        {
            if (Interlocked.Exchange(ref _isOver, 1) != 0) return;
            _giveUp.Unregister();
            continuations?.Add();
            _answer = answer;
            _continuations = continuations;
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }

        // The call continues for the other callers.
        void IExpiring.Expire() => End(System.Threading.Tasks.Task.FromCanceled<T>(new(canceled: true)), null);

        void IThreadPoolWorkItem.Execute()
        {
            _continuations?.ContinuationStarted();
            SetFromTask(_answer!);
        }
    }
}
