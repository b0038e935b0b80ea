using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Transport;

namespace Membership.Replication.Raft;

// Asks for votes and answers candidates. The package compares terms and logs. This part decides when it may do so.
internal sealed partial class ReplicaCluster
{
    // After the deciding answer, the other voters can still answer for a short time: the request timeout divided by this number.
    private const int GracePart = 10;

    private readonly Lock _voting = new();
    private readonly SemaphoreSlim _standing = new(1, 1);
    private Ballot? _ballot;
    private Deadline _immediateVotes;
    private Deadline _rival;
    private long _succeedsTerm = -1;
    private long _heardAt;
    private long _waitsSince;
    private volatile bool _protectsLeader;

    /// <summary>Returns whether this replica may become the leader. Otherwise it refuses its own questions before it sends them.</summary>
    public Func<bool> IsEligible { get; set; } = static () => true;

    /// <summary>The time since this replica has received a message of a leader, has led, has granted a vote or has asked for votes.</summary>
    public TimeSpan Waited => Clock.GetElapsedTime(Volatile.Read(ref _waitsSince));

    private TimeSpan ElectionTimeoutMin => TimeSpan.FromMilliseconds((double)_stretch * _options.ElectionTimeoutMinMs);

    private TimeSpan Grace => RequestTimeout / GracePart;

    // While a leader lives, no candidate gets a vote. So a replica with a broken link cannot end a leadership. Source: Raft dissertation, 4.2.3.
    private bool HasLivingLeader
    {
        get
        {
            lock (_voting) return (_protectsLeader || IsElected) && Silence < ElectionTimeoutMin && _immediateVotes.IsOver;
        }
    }

    /// <summary>Lets this replica vote as if its election timeout had passed, until the next message of a leader.</summary>
    public void EndElectionTimeout() => _protectsLeader = false;

    /// <summary>Lets this replica vote for half an election timeout, even if a message of the leader arrives meanwhile.</summary>
    public void AllowImmediateVotes()
    {
        lock (_voting) _immediateVotes = Deadline.After(ElectionTimeoutMin / 2, Clock);
    }

    /// <summary>Sets <see cref="Waited"/> to zero.</summary>
    public void RestartWait() => Volatile.Write(ref _waitsSince, Clock.GetTimestamp());

    /// <summary>Starts a pre-vote now, and a vote if the pre-vote succeeds. Returns false when this replica has no vote or is elected already.</summary>
    public Task<bool> StandAsync(CancellationToken token) => StandAsync(onlyInTerm: null, token);

    /// <summary>Stands for election at the request of the leader of a term, and again after each late request of that leader.</summary>
    /// <returns>False when no election has begun.</returns>
    /// <remarks>The package drops a pre-vote when a request of the leader arrives meanwhile. The leader has stepped down, so the request is only a late one.</remarks>
    public async Task<bool> SucceedAsync(long term, CancellationToken token)
    {
        Volatile.Write(ref _succeedsTerm, term);
        return await StandAsync(term, token) || AuditTrail.Term > term;
    }

    /// <summary>Called for each voter when the package asks for its vote or pre-vote.</summary>
    public async Task<RaftAnswer> AskAsync(Voter voter, RaftRequest question, CancellationToken token)
    {
        // The package may ask before StandAsync has reset the timeout, and reads the timeout again after the pre-vote. A reset here could cancel a later call
        // of StandAsync, which has already replaced this pre-vote.
        if (question.Kind == RaftRequestKind.PreVote)
        {
            await _standing.WaitAsync(CancellationToken.None);
            _standing.Release();
        }

        if (!IsEligible() || MissesConfiguration()) return new(question.Term, RaftAnswer.Refused);
        var answer = await BallotFor(voter, question).AskAsync(giveUp => voter.AskAsync(question, giveUp, token));

        // Two simultaneous candidates would each vote for themselves, and possibly neither would win. So the one with the lower id waits, and votes for
        // the other one meanwhile.
        if (question.Kind == RaftRequestKind.PreVote && HasRival()) await Task.Delay(2 * Grace, Clock, CancellationToken.None);
        return answer;
    }

    private async Task<bool> StandAsync(long? onlyInTerm, CancellationToken token)
    {
        await _standing.WaitAsync(token);
        try
        {
            // An earlier call may begin the vote at any moment. A new pre-vote would end that vote.
            var termEnded = _log.TermEnded;
            if (AuditTrail.Term > onlyInTerm) return false;
            RestartWait();

            // Only a new follower state reads the timeout, and the way to one leads through the standby state.
            if (!IsVoter || IsElected || !(Standby || await TryStandbyAsync(termEnded, token))) return false;
            PackageTimers.SetExpired(this, true);
            return await RevertToNormalModeAsync(token);
        }
        finally
        {
            PackageTimers.SetExpired(this, false);
            _standing.Release();
        }
    }

    // The package reads its state before it checks the token. So it cannot replace a candidate's state of the next term.
    private async Task<bool> TryStandbyAsync(CancellationToken termEnded, CancellationToken token)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(termEnded, token);
        try
        {
            return await EnableStandbyModeAsync(either.Token);
        }
        catch (OperationCanceledException) when (termEnded.IsCancellationRequested)
        {
            return false;
        }
    }

    private bool HasRival()
    {
        lock (_voting) return !_rival.IsOver;
    }

    private Ballot BallotFor(Voter voter, RaftRequest question)
    {
        lock (_voting)
        {
            while (_ballot?.TryEnter(voter.EndPoint, question) is not true)
            {
                _ballot = new(question, Members.Count, Grace, Clock);
                RestartWait();
            }

            return _ballot;
        }
    }

    private async ValueTask<RaftAnswer?> AnswerCandidateAsync(string candidate, RaftRequest request, CancellationToken token)
    {
        var (kind, sender, term, (index, indexTerm)) = request;
        if (HasLivingLeader) return new(AuditTrail.Term, RaftAnswer.Refused);
        if (string.CompareOrdinal(candidate, _options.ReplicaId) > 0)
        {
            lock (_voting) _rival = Deadline.After(2 * Grace, Clock);
        }

        if (kind == RaftRequestKind.PreVote)
        {
            var opinion = await PreVoteAsync(sender, term + 1, index, indexTerm, RaftFormat.MachineVersion, token);
            return new(opinion.Term, opinion.Value == PreVoteResult.Accepted ? RaftAnswer.Granted : RaftAnswer.Refused);
        }

        var vote = await VoteAsync(sender, term, index, indexTerm, RaftFormat.MachineVersion, token);
        if (vote.Value) RestartWait();
        return new(vote.Term, vote.Value ? RaftAnswer.Granted : RaftAnswer.Refused);
    }

    private void StandAgainAfter(long term)
    {
        if (term == Volatile.Read(ref _succeedsTerm)) _ = StandAsync(term, CancellationToken.None);
    }

    private void OnLeaderHeard()
    {
        RestartWait();
        Volatile.Write(ref _heardAt, Clock.GetTimestamp());
        _protectsLeader = true;
    }
}
