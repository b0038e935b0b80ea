namespace Membership.Replication.Requests;

/// <summary>
/// Answers proposals whose time limit has passed. Nearly all proposals have the same limit, so they expire in the order of their arrival and can share one
/// timer. A separate timer for each proposal would make proposals about 10 % more expensive. Large proposals have a longer limit and are kept in a separate
/// list.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ProposalDeadlines : IDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(50);

    // The greatest number of answered proposals that are removed from the queue whenever a proposal is added. The removal keeps the queue short.
    private const int ForgottenAtOnceMax = 4;

    private readonly Queue<(Deadline Deadline, PendingProposal Proposal)> _due = new();
    private readonly List<(Deadline Deadline, PendingProposal Proposal)> _large = [];
    private readonly Lock _sync = new();
    private readonly TimeSpan _limit;
    private readonly TimeProvider _time;
    private readonly CancellationToken _stopped;
    private readonly CancellationTokenRegistration _stopRegistration;
    private readonly ITimer _timer;

    /// <param name="limit">The time limit of a proposal of normal size.</param>
    /// <param name="time">The clock.</param>
    /// <param name="stopped">Cancelled when the replica stops. All proposals then expire.</param>
    public ProposalDeadlines(TimeSpan limit, TimeProvider time, CancellationToken stopped)
    {
        _limit = limit;
        _time = time;
        _stopped = stopped;
        _timer = time.CreateTimer(static self => ((ProposalDeadlines)self!).OnTimer(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(Period, Timeout.InfiniteTimeSpan);
        _stopRegistration = stopped.UnsafeRegister(static self => ((ProposalDeadlines)self!).Sweep(), this);
    }

    /// <summary>
    /// Starts the time limit of a proposal. When the limit has passed, the proposal is answered with <see cref="Code.OutcomeUnknown"/>. If the replica has
    /// stopped, the method answers the proposal with <see cref="Code.Unavailable"/> and returns false. The caller must not send such a proposal.
    /// </summary>
    /// <param name="proposal">The proposal.</param>
    /// <param name="more">The additional time for a large proposal or group.</param>
    /// <param name="deadline">The moment at which the proposal expires.</param>
    public bool TryBegin(PendingProposal proposal, TimeSpan more, out Deadline deadline)
    {
        deadline = Deadline.After(_limit + more, _time);
        if (_stopped.IsCancellationRequested)
        {
            proposal.TryAnswer(new(Code.Unavailable, 0));
            return false;
        }

        lock (_sync)
        {
            for (var i = 0; i < ForgottenAtOnceMax && _due.TryPeek(out var oldest) && oldest.Proposal.IsAnswered; i++) _due.Dequeue();
            if (more == TimeSpan.Zero) _due.Enqueue((deadline, proposal));
            else _large.Add((deadline, proposal));
        }

        if (_stopped.IsCancellationRequested) Sweep();
        return true;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _stopRegistration.Dispose();
        _timer.Dispose();
    }

    // The timer is not periodic, see Ticker.
    private void OnTimer()
    {
        Sweep();
        _timer.Change(Period, Timeout.InfiniteTimeSpan);
    }

    private void Sweep()
    {
        lock (_sync)
        {
            while (_due.TryPeek(out var next) && TryEnd(next)) _due.Dequeue();
            _large.RemoveAll(TryEnd);
        }
    }

    // Answers the proposal if it has expired. Returns false while the proposal is unanswered and has time left.
    private bool TryEnd((Deadline Deadline, PendingProposal Proposal) due)
    {
        if (!due.Proposal.IsAnswered && !due.Deadline.IsOver && !_stopped.IsCancellationRequested) return false;
        due.Proposal.TryAnswer(new(Code.OutcomeUnknown, 0));
        return true;
    }
}
