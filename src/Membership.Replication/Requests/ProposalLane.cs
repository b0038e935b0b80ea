using System.Diagnostics;
using Membership.Protocol.Answers;
using Membership.Replication.Requests;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;

namespace Membership.Replication;

/// <summary>
/// Proposes changes in order. The caller can propose the next change before it has the outcome of the previous one, and the cluster still decides the
/// changes in the order of the calls. Proposals that arrive while others are in flight are sent together afterwards and share a log entry.
/// </summary>
/// <remarks>
/// Thread-safe. <see cref="MembershipReplica.OpenLane"/> creates a lane. A lane needs no disposal. The order also holds when the leader changes: proposals
/// that the former leader did not decide are retried one at a time, before any later ones. The order is not guaranteed for a change with the outcome
/// <see cref="Code.OutcomeUnknown"/>, because that change may still happen after later changes. When a full queue rejects a proposal with
/// <see cref="Code.Overloaded"/>, the lane rejects all later proposals until <see cref="Resume"/> is called. This keeps the order even if the caller sent
/// later proposals before it received the rejection.
/// </remarks>
public sealed class ProposalLane
{
    private static readonly Outcome Refused = new(Code.Overloaded, 0);
    private static readonly Outcome SentAway = new(Code.Unavailable, 0);

    // A client's proposal that has waited for this time is refused. The replica was probably paused, and the client has used another replica.
    private static readonly TimeSpan ClientWaitMax = TimeSpan.FromSeconds(40);

    private readonly ProposalRouter _router;
    private readonly OwnSessions _sessions;
    private readonly Lock _sync = new();
    private readonly Queue<Place> _waiting = [];
    private bool _isRunning;
    private Outcome? _refusal;

    internal ProposalLane(ProposalRouter router, OwnSessions sessions)
    {
        _router = router;
        _sessions = sessions;
    }

    /// <summary>
    /// True when the lane serves a remote client. The server's continuations then run on the thread that completes the outcomes, which is safe because they
    /// never block. The outcomes of a group complete from the last to the first, so the server can send all answers together when the first outcome
    /// completes. A remote client can also ask other replicas, so its requests fail at once while this replica knows no leader. After such a failure, all
    /// later requests are refused until <see cref="Resume"/> is called.
    /// </summary>
    internal bool IsOfClient { get; init; }

    /// <summary>
    /// Proposes a change after all earlier proposals of this lane. Apart from the order, the method works as
    /// <see cref="MembershipReplica.ProposeAsync(Mutation, Actor, CancellationToken)"/>.
    /// </summary>
    /// <param name="mutation">The change.</param>
    /// <param name="actor">The author of the change, as authenticated by the caller.</param>
    /// <param name="token">Cancels the wait. The change may still happen.</param>
    public Task<Outcome> ProposeAsync(Mutation mutation, Actor actor, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(mutation);
        return _sessions.ProposeAsync(mutation, actor, proposal => ProposeAsync(proposal, canGoElsewhere: false, token));
    }

    /// <summary>
    /// Proposes a change after all earlier proposals of this lane. Apart from the order, the method works as
    /// <see cref="MembershipReplica.ProposeAsync(Proposal, CancellationToken)"/>.
    /// </summary>
    /// <param name="proposal">The change, its author and its request id.</param>
    /// <param name="token">Cancels the wait. The change may still happen.</param>
    public Task<Outcome> ProposeAsync(Proposal proposal, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(proposal);
        if (proposal.CheckShape() is { } shape) return Task.FromResult(shape.ToOutcome());
        return proposal.Fingerprint == default ? ProposeWithFingerprintAsync(proposal, token) : ProposeAsync(proposal, canGoElsewhere: IsOfClient, token);
    }

    /// <summary>Accepts proposals again after a rejection. Call this method once you know which proposals were rejected.</summary>
    public void Resume()
    {
        lock (_sync) _refusal = null;
    }

    private Task<Outcome> ProposeWithFingerprintAsync(Proposal proposal, CancellationToken token) =>
        _router.Checks.Keyed.SendAsync(proposal, sent => ProposeAsync(sent, canGoElsewhere: IsOfClient, token), token);

    private Task<Outcome> ProposeAsync(Proposal proposal, bool canGoElsewhere, CancellationToken token)
    {
        if (proposal.CheckShape() is { } shape) return Task.FromResult(shape.ToOutcome());
        return MembershipTelemetry.IsTraced ? ProposeTracedAsync(proposal, canGoElsewhere, token) : EnqueueAsync(proposal, canGoElsewhere, token);
    }

    private async Task<Outcome> ProposeTracedAsync(Proposal proposal, bool canGoElsewhere, CancellationToken token)
    {
        using var trace = ProposalTrace.Propose(proposal.Mutation.Kind);
        return await EnqueueAsync(proposal, canGoElsewhere, token).ConfigureAwait(false);
    }

    private Task<Outcome> EnqueueAsync(Proposal proposal, bool canGoElsewhere, CancellationToken token)
    {
        var encoded = _router.Checks.Prepare(proposal).Encode();
        if (!_router.Fits(encoded)) return Task.FromResult(new Outcome(Code.InvalidArgument, 0));
        var place = new Place(encoded, IsOfClient)
        {
            CanGoElsewhere = canGoElsewhere,
            Expiry = IsOfClient ? _router.After(ClientWaitMax) : null,
            SinceVersion = _router.Checks.VersionFor(proposal.Mutation),
        };
        place.GiveUpWith(token);
        lock (_sync)
        {
            if (_refusal is not { } refusal)
            {
                _waiting.Enqueue(place);
                if (_isRunning) return place.Task;
                _isRunning = true;
            }
            else
            {
                place.End(refusal);
                return place.Task;
            }
        }

        _ = RunAsync();
        return place.Task;
    }

    private async Task RunAsync()
    {
        while (Take() is { Length: > 0 } group)
        {
            try
            {
                var version = group.Max(static place => place.SinceVersion);
                if (!_router.Checks.HasVersion(version)) await _router.Checks.WaitForVersionAsync(version, IsOfClient, CancellationToken.None).ConfigureAwait(false);
                if (group[0].Expiry is { IsOver: true }) Refuse(SentAway, group);
                else await SeeThroughAsync(group).ConfigureAwait(false);
            }
            catch (Exception e)
            {
                foreach (var place in group) place.TrySetException(e);
            }
        }
    }

    // Takes as many proposals from the queue as fit into one batch for the leader. The leader receives the proposals of a batch in order.
    private Place[] Take()
    {
        lock (_sync)
        {
            var count = 0;
            var bytes = 0L;
            foreach (var next in _waiting)
            {
                bytes += next.Encoded.Length;
                if (count > 0 && !ProposalBatch.Fits(count + 1, bytes)) break;
                count++;
            }

            var group = count > 0 ? new Place[count] : [];
            for (var i = 0; i < count; i++) group[i] = _waiting.Dequeue();
            _isRunning = count > 0;
            return group;
        }
    }

    // Waits for the outcomes in order. The retries of a proposal end before the retries of later proposals begin.
    private async Task SeeThroughAsync(Place[] group)
    {
        var attempts = Array.ConvertAll(
            group, static place => new PendingProposal(place.Encoded) { Origin = place.Origin, CanGoElsewhere = place.CanGoElsewhere });
        var deadline = _router.Send(attempts);
        Outcome? refusal = null;
        var isSentAway = false;
        var completed = 0;
        for (var i = 0; i < group.Length; i++)
        {
            if (!attempts[i].Answer.IsCompleted) Complete(group, ref completed, i);
            var answer = await attempts[i].Answer.ConfigureAwait(false);
            var last = ProposalRouter.Conclude(answer, Attempts.OfProposal);
            if (answer.Code == Code.NotLeader) last = refusal;

            // When the outcome of a client's request is not known, the client repeats the request at another replica. The client's later requests are not
            // retried here, because they must be decided after the repeated one.
            if (isSentAway && group[i].CanGoElsewhere) last ??= new(Code.OutcomeUnknown, 0);
            if (last is null) Complete(group, ref completed, i);
            var outcome = last ?? await _router.TryAgainAsync(attempts[i], answer, deadline, CancellationToken.None).ConfigureAwait(false);
            group[i].Outcome = outcome;
            var hasFailedAgain = last is null && outcome.Code is Code.Unavailable or Code.OutcomeUnknown;
            if (hasFailedAgain && IsOfClient) isSentAway = true;
            if (refusal is not null) continue;
            if (isSentAway) refusal = SentAway;
            else if (outcome == Refused) refusal = Refused;
            if (refusal is { } first) Refuse(first);
        }

        Complete(group, ref completed, group.Length);
    }

    // Completes the tasks before the index 'to'. Their outcomes are all known. The last task completes first, so a server that sends answers in order finds
    // all of them ready when the first task completes.
    private static void Complete(Place[] group, ref int from, int to)
    {
        for (var i = to - 1; i >= from; i--) group[i].End(group[i].Outcome);
        from = to;
    }

    private void Refuse(in Outcome refusal, params Place[] taken)
    {
        Place[] refused;
        lock (_sync)
        {
            _refusal = refusal;
            refused = [.. taken, .. _waiting];
            _waiting.Clear();
        }

        foreach (var place in refused) place.End(refusal);
    }

    /// <summary>A proposal in the lane, and the task for its outcome.</summary>
    private sealed class Place(ReadOnlyMemory<byte> encoded, bool handsOverAtOnce)
        : TaskCompletionSource<Outcome>(handsOverAtOnce ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously)
    {
        private CancellationTokenRegistration _giveUp;

        public ReadOnlyMemory<byte> Encoded => encoded;

        public Activity? Origin { get; } = MembershipTelemetry.CurrentActivity;

        public bool CanGoElsewhere { get; init; }

        public Deadline? Expiry { get; init; }

        public uint SinceVersion { get; init; }

        /// <summary>The outcome, kept here until the caller receives it.</summary>
        public Outcome Outcome { get; set; }

        /// <summary>Lets the token end the caller's wait. The change may still happen. Must be called before the object is shared.</summary>
        public void GiveUpWith(CancellationToken token)
        {
            if (token.CanBeCanceled) _giveUp = token.UnsafeRegister(static self => ((Place)self!).TrySetResult(new(Code.OutcomeUnknown, 0)), this);
        }

        /// <summary>Completes the task, unless the caller has stopped waiting.</summary>
        public void End(in Outcome outcome)
        {
            _giveUp.Unregister();
            TrySetResult(outcome);
        }
    }
}
