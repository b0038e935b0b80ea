using Membership.Protocol.Answers;
using Membership.Replication.Raft;
using Membership.Replication.Transport;

namespace Membership.Replication.Requests;

/// <summary>
/// Sends proposals to the leader, which can be this replica. Retries under the same request id until there is an outcome or the time limit has passed.
/// </summary>
internal sealed class ProposalRouter(
    LeadershipLoop leadership, LeaderForwarder forwarder, LeaderTracker leaderTracker, StateQuarantine quarantine, Limits limits, TimeSpan limit,
    TimeProvider time, CancellationToken stopped)
    : IDisposable
{
    private readonly SharedRetryDelay _retryDelay = new(time);
    private readonly DeadlineQueue _deadlines = NewDeadlines(limit, time, stopped);

    /// <summary>Prepares the proposals that this router sends.</summary>
    public required ProposalChecks Checks { get; init; }

    /// <summary>Sends the first attempt of a call. The call is answered at once when no entry can hold it or when the replica has stopped.</summary>
    public void Send(CallerProposal call)
    {
        if (!Fits(call.Encoded))
        {
            call.TryAnswer(new(Code.InvalidArgument, 0));
            return;
        }

        var more = TransferTime.Of(call.Encoded.Length);
        call.Deadline = After(limit + more);
        if (TryBegin(call, more)) Dispatch(call);
    }

    /// <summary>Returns the moment that lies the given time ahead on the replica's clock.</summary>
    public Deadline After(TimeSpan wait) => Deadline.After(wait, time);

    /// <summary>Returns whether a log entry can hold the proposal.</summary>
    public bool Fits(ReadOnlyMemory<byte> encoded) => EntryFormat.Fits(1, encoded.Length, limits);

    /// <summary>
    /// Sends the first attempts of a group to one leadership, in order. After a failed entry, the leader writes none of the proposals that wait behind it.
    /// So if a proposal of the group is not decided, the later ones are not decided, either. A full queue that refuses a proposal also refuses the rest of
    /// the group.
    /// </summary>
    /// <returns>The moment at which the whole group expires.</returns>
    public Deadline Send(IReadOnlyList<PendingProposal> proposals)
    {
        var isInTime = true;
        var more = TransferTime.Of(proposals.Sum(static proposal => (long)proposal.Encoded.Length));
        var deadline = After(limit + more);
        foreach (var proposal in proposals) isInTime &= TryBegin(proposal, more);
        if (isInTime) Dispatch(proposals);
        return deadline;
    }

    /// <inheritdoc/>
    public void Dispose() => _deadlines.ExpireAll();

    /// <summary>Makes further attempts after an answer that was not final.</summary>
    /// <param name="first">The first attempt.</param>
    /// <param name="answer">The answer to the first attempt.</param>
    /// <param name="deadline">The moment at which the proposal expires.</param>
    /// <param name="token">Cancelled when the caller stops waiting.</param>
    public async Task<Outcome> TryAgainAsync(PendingProposal first, Outcome answer, Deadline deadline, CancellationToken token)
    {
        var attempts = Attempts.OfProposal.After(answer.Code);
        var isSent = false;
        using var end = new TimeLimit(deadline.Left, time, token, stopped);
        try
        {
            while (true)
            {
                isSent = false;
                await _retryDelay.WaitAsync(end.Token).ConfigureAwait(false);
                if (first.CanGoElsewhere && leaderTracker.HasNoLeader) return GiveUp(attempts);

                // The retry keeps the activity of the first attempt. The current activity may belong to another caller, because all proposals of a lane are
                // retried by the same task.
                var pending = new PendingProposal(first.Encoded) { Origin = first.Origin, CanGoElsewhere = first.CanGoElsewhere };
                isSent = true;
                Dispatch(pending);
                answer = await pending.Answer.WaitAsync(end.Token).ConfigureAwait(false);
                if (Conclude(answer, attempts) is { } outcome) return outcome;
                attempts = attempts.After(answer.Code);
            }
        }
        catch (OperationCanceledException)
        {
            if (isSent) attempts = attempts.After(Code.OutcomeUnknown);
            return GiveUp(attempts);
        }
    }

    private static Outcome GiveUp(Attempts attempts) => new(attempts.EndUnknown(Code.Unavailable) ? Code.OutcomeUnknown : Code.Unavailable, 0);

    // All proposals expire when the replica stops.
    private static DeadlineQueue NewDeadlines(TimeSpan limit, TimeProvider time, CancellationToken stopped)
    {
        var deadlines = new DeadlineQueue(limit, time);
        stopped.UnsafeRegister(_ => deadlines.ExpireAll(), null);
        return deadlines;
    }

    // Starts the time limit of a proposal. If the replica has stopped, answers the proposal and returns false. The caller must not send such a proposal.
    private bool TryBegin(PendingProposal proposal, TimeSpan more)
    {
        if (stopped.IsCancellationRequested)
        {
            proposal.TryAnswer(new(Code.Unavailable, 0));
            return false;
        }

        _deadlines.Add(proposal, more);
        if (stopped.IsCancellationRequested) _deadlines.ExpireAll();
        return true;
    }

    private void Dispatch(PendingProposal proposal)
    {
        if (quarantine.IsActive) proposal.TryAnswer(new(Code.Unavailable, 0));
        else if (leadership.Current is { } proposer) proposer.Enqueue(proposal);
        else forwarder.Forward([proposal]);
    }

    private void Dispatch(IReadOnlyList<PendingProposal> proposals)
    {
        if (quarantine.IsActive)
        {
            foreach (var proposal in proposals) proposal.TryAnswer(new(Code.Unavailable, 0));
        }
        else if (leadership.Current is { } proposer)
        {
            proposer.Enqueue(proposals);
        }
        else
        {
            forwarder.Forward(proposals);
        }
    }

    /// <summary>Returns the outcome if the answer is final; null when another attempt is needed.</summary>
    /// <param name="answer">The answer.</param>
    /// <param name="earlier">The attempts before this one.</param>
    public static Outcome? Conclude(in Outcome answer, Attempts earlier)
    {
        if (answer.Code is Code.NotLeader or Code.OutcomeUnknown) return null;
        if (!earlier.EndUnknown(answer.Code)) return answer;

        // A full queue passes, and a later attempt can then learn the outcome.
        if (answer.Code == Code.Overloaded) return null;
        return new(Code.OutcomeUnknown, 0);
    }
}
