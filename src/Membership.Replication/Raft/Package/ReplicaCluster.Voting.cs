using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Transport;

namespace Membership.Replication.Raft;

// Asks for votes and answers candidates. The package compares terms and logs, and Elections decides when this replica stands.
internal sealed partial class ReplicaCluster
{
    // After the deciding answer, the other voters can still answer for a short time: the request timeout divided by this number.
    private const int GracePart = 10;

    private volatile Vote? _vote;
    private volatile Release? _release;
    private volatile bool _asksForPreVotes;
    private long _wonPreVoteAt = long.MinValue;
    private long _rivalAt = long.MinValue;

    /// <summary>Returns false while a known defect keeps this replica from leading.</summary>
    public Func<bool> IsEligible { get; set; } = static () => true;

    /// <summary>The time since a majority has granted a pre-vote of this replica; null when none has.</summary>
    public TimeSpan? SinceWonPreVote => Volatile.Read(ref _wonPreVoteAt) is var at and not long.MinValue ? Clock.GetElapsedTime(at) : null;

    private TimeSpan Grace => RequestTimeout / GracePart;

    // A candidate waits for a vote only as long as for any request.
    private bool CanStoreVote => _log.Flushes.Writing < RequestTimeout;

    // While a leader lives, no candidate gets a vote. So a replica with a broken link cannot end a leadership. Source: Raft dissertation, 4.2.3.
    private bool HasLivingLeader => AuditTrail.Term is var term
        && (Contact.HeardTerm == term || IsElected) && Silence < ShortestTimeout && !(_release is { Until.IsOver: false } release && release.Term == term);

    // The time that a rival needs from this replica's pre-vote until its request for the vote arrives.
    private TimeSpan RivalTime => 2 * Grace + _log.Flushes.Usual;

    private bool HasRival => Volatile.Read(ref _rivalAt) is var at and not long.MinValue && Clock.GetElapsedTime(at) < RivalTime;

    /// <summary>Returns whether this replica may ask for votes now.</summary>
    public bool MayStand() => IsEligible() && CanStoreVote && !MissesConfiguration();

    /// <summary>Lets this replica vote although the leader of the present term lives, for as long as a transfer of leadership can take.</summary>
    public void AllowImmediateVotes()
    {
        Contact.RestartWait();
        _release = new(AuditTrail.Term, Deadline.After(LongestTimeout, Clock));
    }

    /// <summary>Asks the voters whether they would elect this replica in the term after the given one. No replica stores anything.</summary>
    public async Task<Verdict> AskForPreVotesAsync(long term, CancellationToken token)
    {
        var voters = Members;
        var ballot = new Ballot(term, voters.Count, Grace, Clock);
        var question = new RaftRequest(RaftRequestKind.PreVote, Id, term, _log.ReadLastEntry());
        _asksForPreVotes = true;
        foreach (var voter in voters) _ = ballot.AskAsync(giveUp => voter.AskAsync(question, giveUp, token));
        var verdict = await ballot.Verdict.ConfigureAwait(false);
        if (verdict.IsWon) Volatile.Write(ref _wonPreVoteAt, Clock.GetTimestamp());

        // Two candidates would each vote for themselves, and possibly neither would win. So the later one waits, and votes for the other one meanwhile.
        if (verdict.IsWon && HasRival) await Task.Delay(RivalTime, Clock, CancellationToken.None).ConfigureAwait(false);
        _asksForPreVotes = false;
        return verdict;
    }

    /// <summary>Makes the package begin the next term and ask for votes. The caller has won a pre-vote in the given term.</summary>
    /// <param name="term">The term of the pre-vote.</param>
    /// <param name="ignoresLeader">Whether the vote begins even if this replica has answered a leader or granted a vote since the pre-vote began.</param>
    /// <param name="token">Cancelled when the replica stops.</param>
    /// <returns>The ballot of the vote; null when the pre-vote is outdated.</returns>
    public async Task<Ballot?> BeginVoteAsync(long term, bool ignoresLeader, CancellationToken token)
    {
        await _turn.WaitAsync(token).ConfigureAwait(false);
        try
        {
            var termEnded = _log.TermEnded;
            if (AuditTrail.Term != term || IsElected || !(ignoresLeader || Contact.IsLost)) return null;
            var vote = _vote = new(new(term + 1, Members.Count, Grace, Clock));
            if (!await TimeOutAsync(vote, token).ConfigureAwait(false)) return null;

            // The package continues on a task of its own, and a request of another replica would make it give up. So requests wait until the term is stored.
            using var stored = new TimeLimit(RequestTimeout, Clock, termEnded, token);
            await Task.Delay(Timeout.InfiniteTimeSpan, Clock, stored.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return vote.Ballot;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Answers the pre-vote that the package holds before each vote. <see cref="AskForPreVotesAsync"/> has asked the voters already.</summary>
    public async Task<bool> HasWonPreVoteAsync(long term) => _vote is { } vote && vote.Ballot.Term == term + 1 && await vote.MayBegin.Task.ConfigureAwait(false);

    /// <summary>Called for each voter when the package asks for its vote.</summary>
    public Task<RaftAnswer> AskForVoteAsync(Voter voter, RaftRequest question, CancellationToken token)
    {
        Contact.RestartWait();
        var refusal = Task.FromResult(new RaftAnswer(question.Term, RaftAnswer.Refused));
        return _vote?.Ballot is { } ballot && ballot.Term == question.Term
            ? ballot.AskAsync(giveUp => MayStand() ? voter.AskAsync(question, giveUp, token) : refusal)
            : refusal;
    }

    // Only a new follower state reads the timeout, and the way to one leads through the standby state. The package reads the timeout again after its
    // pre-vote, so the pre-vote is answered only after the reset.
    private async Task<bool> TimeOutAsync(Vote vote, CancellationToken token)
    {
        var hasTimedOut = false;
        try
        {
            if (!Standby && !await EnableStandbyModeAsync(token).ConfigureAwait(false)) return false;
            PackageTimers.SetExpired(this, true);
            return hasTimedOut = await RevertToNormalModeAsync(token).ConfigureAwait(false);
        }
        finally
        {
            PackageTimers.SetExpired(this, false);
            vote.MayBegin.SetResult(hasTimedOut);
        }
    }

    private async ValueTask<RaftAnswer?> AnswerCandidateAsync(string candidate, RaftRequest request, CancellationToken token)
    {
        var (kind, sender, term, (index, indexTerm)) = request;
        if (HasLivingLeader) return new(AuditTrail.Term, RaftAnswer.Refused);
        if (kind == RaftRequestKind.PreVote)
        {
            var opinion = await PreVoteAsync(sender, term + 1, index, indexTerm, RaftFormat.MachineVersion, token).ConfigureAwait(false);
            if (opinion.Value != PreVoteResult.Accepted || !CanStoreVote) return new(opinion.Term, RaftAnswer.Refused);

            // Of two simultaneous candidates, the one with the lower id counts as the later one.
            if (!_asksForPreVotes || string.CompareOrdinal(candidate, _options.ReplicaId) > 0) Volatile.Write(ref _rivalAt, Clock.GetTimestamp());
            return new(opinion.Term, RaftAnswer.Granted);
        }

        await _turn.WaitAsync(token).ConfigureAwait(false);
        try
        {
            var vote = await VoteAsync(sender, term, index, indexTerm, RaftFormat.MachineVersion, token).ConfigureAwait(false);
            if (vote.Value) Contact.OnVoted();
            return new(vote.Term, vote.Value ? RaftAnswer.Granted : RaftAnswer.Refused);
        }
        finally
        {
            _turn.Release();
        }
    }

    private sealed record Vote(Ballot Ballot)
    {
        public TaskCompletionSource<bool> MayBegin { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>The leader of a term needs no protection until a deadline.</summary>
    private sealed record Release(long Term, Deadline Until);
}
