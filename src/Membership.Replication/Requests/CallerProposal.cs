using Membership.Protocol.Answers;

namespace Membership.Replication.Requests;

/// <summary>
/// Combines a call that needs no order and its first attempt in one object. The first attempt nearly always gives the final outcome, so the common case needs
/// no further allocation.
/// </summary>
internal sealed class CallerProposal : PendingProposal, IThreadPoolWorkItem
{
    private readonly ProposalRouter _router;
    private readonly OwnSessions.Request? _request;
    private readonly CancellationToken _token;
    private CancellationTokenRegistration _giveUp;
    private Outcome _outcome;
    private Exception? _failure;
    private ContinuationTracker? _continuations;
    private int _isOver;

    // The continuations run inside Execute, which the thread pool calls.
    private CallerProposal(ProposalRouter router, OwnSessions.Request? request, ReadOnlyMemory<byte> encoded, CancellationToken token)
        : base(encoded, TaskCreationOptions.None)
    {
        _router = router;
        _request = request;
        _token = token;
    }

    /// <summary>The moment at which the proposal expires.</summary>
    public Deadline Deadline { get; set; }

    /// <summary>Proposes under the caller's request id.</summary>
    /// <param name="router">Sends the proposal to the leader.</param>
    /// <param name="encoded">The bytes of <see cref="Proposal.Encode"/>.</param>
    /// <param name="canGoElsewhere">See <see cref="PendingProposal.CanGoElsewhere"/>.</param>
    /// <param name="token">Ends the wait. The change may still happen.</param>
    /// <returns>
    /// The outcome. Its code is <see cref="Code.InvalidArgument"/>, with revision 0, when no entry can hold the proposal. The code is
    /// <see cref="Code.Overloaded"/> or <see cref="Code.Unavailable"/> when nothing happened, and <see cref="Code.OutcomeUnknown"/> when the change may have
    /// happened.
    /// </returns>
    public static Task<Outcome> RunAsync(ProposalRouter router, ReadOnlyMemory<byte> encoded, bool canGoElsewhere, CancellationToken token) =>
        new CallerProposal(router, null, encoded, token) { CanGoElsewhere = canGoElsewhere }.RunAsync();

    /// <summary>
    /// Proposes under a request id that the replica itself provides. The id is settled after the last attempt, because no caller needs its outcome any
    /// more.
    /// </summary>
    public static Task<Outcome> RunAsync(ProposalRouter router, OwnSessions sessions, Mutation mutation, Actor actor, CancellationToken token)
    {
        // The request needs no fingerprint, because the replica never uses an id for two different changes.
        var request = sessions.Begin();
        var proposal = new Proposal(request.Id, default, actor, mutation) { Settled = request.Settled };
        if (proposal.CheckShape() is not { } shape) return new CallerProposal(router, request, router.Checks.Prepare(proposal).Encode(), token).RunAsync();
        request.Settle();
        return System.Threading.Tasks.Task.FromResult(shape.ToOutcome());
    }

    /// <summary>Completes the caller's task. The thread pool calls this method, so the caller continues on a thread of the pool.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        _continuations?.ContinuationStarted();
        if (_failure is not null) SetException(_failure);
        else SetResult(_outcome);
    }

    /// <inheritdoc/>
    protected override void OnAnswered(in Outcome outcome, ContinuationTracker? continuations)
    {
        if (ProposalRouter.Conclude(outcome, Attempts.OfProposal) is { } last) End(last, continuations);
        else _ = SeeThroughAsync(outcome);
    }

    private Task<Outcome> RunAsync()
    {
        if (_token.CanBeCanceled) _giveUp = _token.UnsafeRegister(static call => ((CallerProposal)call!).End(new(Code.OutcomeUnknown, 0), null), this);
        if (Volatile.Read(ref _isOver) == 0) _router.Send(this);
        return Task;
    }

    private async Task SeeThroughAsync(Outcome answer)
    {
        try
        {
            End(await _router.TryAgainAsync(this, answer, Deadline, _token).ConfigureAwait(false), null);
        }
        catch (Exception e)
        {
            End(default, null, e);
        }
    }

    // Ends the caller's wait. Only the first invocation has an effect.
    private void End(in Outcome outcome, ContinuationTracker? continuations, Exception? failure = null)
    {
        if (Interlocked.Exchange(ref _isOver, 1) != 0) return;
        _giveUp.Unregister();
        _request?.Settle();
        continuations?.Add();
        _outcome = outcome;
        _continuations = continuations;
        _failure = failure;
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }
}
