using System.Threading.Channels;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Raft;

/// <summary>
/// Owns this replica's part in elections. One loop handles all events in order, and runs at most one attempt to become the leader. An attempt is a pre-vote,
/// and then a vote if the pre-vote is won.
/// </summary>
/// <remarks>Source: Raft dissertation, 3.4, 3.10 and 9.6. The Raft package still compares terms and logs, and counts the votes. Thread-safe.</remarks>
/// <param name="cluster">The Raft package's cluster.</param>
/// <param name="log">The log.</param>
/// <param name="options">The timeouts.</param>
/// <param name="logger">The logger.</param>
internal sealed class Elections(ReplicaCluster cluster, DurableLog log, MembershipReplicaOptions options, ILogger logger)
{
    // A replica that has lost its leadership waits this many longest timeouts more, because the cause may last. It still stands in the end, because it may be
    // the only voter that can win.
    private const int DeferredTimeouts = 3;

    // The delay falls to zero within this many timeouts. So of several former leaders, the last one waits longest.
    private const int RestTimeouts = 20;

    private readonly Channel<Event> _events = Channel.CreateUnbounded<Event>(new() { SingleReader = true });
    private readonly LogThrottle _lines = new(LogThrottle.AbsencePause, cluster.Clock);
    private readonly Dictionary<string, (PeerAnswer Answer, long At)> _polled = new(StringComparer.Ordinal);

    private volatile Rest? _afterLeading;
    private volatile Rest? _afterGivingWay;

    // Only the loop uses these fields.
    private Attempt? _attempt;
    private TimeSpan _timeout;

    private TimeSpan Deferral => (_afterLeading ?? _afterGivingWay) is { } rest
        ? double.Max(0, 1 - cluster.Clock.GetElapsedTime(rest.Since) / (RestTimeouts * rest.Timeout)) * DeferredTimeouts * rest.Timeout
        : TimeSpan.Zero;

    /// <summary>Called at each heartbeat of this replica.</summary>
    public void OnLeading() => _afterLeading = new(cluster.Clock.GetTimestamp(), cluster.LongestTimeout);

    /// <summary>Called when this replica gives way for lack of progress. It then defers to the others even after it has followed one of them.</summary>
    public void OnGivingWay() => _afterGivingWay = new(cluster.Clock.GetTimestamp(), cluster.LongestTimeout);

    /// <summary>Called when this replica has a successor. A leader that was only cut off must not delay the next failover.</summary>
    public void OnSucceeded() => _afterLeading = null;

    /// <summary>Adapts the delay of a former leader to the timeouts of the other voters, which may be much longer or shorter than its own.</summary>
    /// <remarks>Only one caller at a time may use this method.</remarks>
    /// <param name="answers">The latest answers of the other voters.</param>
    public void OnPolled(List<PeerAnswer> answers)
    {
        foreach (var answer in answers) _polled[answer.Status.ReplicaId] = (answer, cluster.Clock.GetTimestamp());

        // One failed poll does not show that a voter with long timeouts is gone.
        foreach (var (id, poll) in _polled)
        {
            if (cluster.Clock.GetElapsedTime(poll.At) >= Progress.PatienceMin) _polled.Remove(id);
        }

        if (_afterLeading is { } led) Interlocked.CompareExchange(ref _afterLeading, Adapt(led), led);
        if (_afterGivingWay is { } gaveWay) Interlocked.CompareExchange(ref _afterGivingWay, Adapt(gaveWay), gaveWay);
    }

    /// <summary>Handles events until the token is cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var timer = cluster.Clock.CreateTimer(_ => Post(new TimerEnded()), null, DrawTimeout(), Timeout.InfiniteTimeSpan);
        await using var disposal = timer.ConfigureAwait(false);
        cluster.Contact.Regained += () => Post(new LeaderHeard());
        try
        {
            await foreach (var next in _events.Reader.ReadAllAsync(stop).ConfigureAwait(false))
            {
                try
                {
                    await HandleAsync(next, timer, stop).ConfigureAwait(false);
                }
                catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException or LogFailedException)
                {
                    // The replica is stopping. LogMonitor reports a failed log.
                }
                finally
                {
                    (next as Request)?.Reply.TrySetResult(false);
                }
            }
        }
        finally
        {
            _events.Writer.Complete();
            while (_events.Reader.TryRead(out var left)) (left as Request)?.Reply.TrySetResult(false);
        }
    }

    /// <summary>Called when the leader names its successor. This replica stands for election, or votes for the successor.</summary>
    /// <returns>False when the notice is outdated, or when this replica cannot lead.</returns>
    public async Task<bool> OnHandOverAsync(HandOverNotice notice, CancellationToken token)
    {
        if (!cluster.IsVoter || cluster.AuditTrail.Term != notice.Term || cluster.IsLeading) return false;
        if (notice.Successor != options.ReplicaId)
        {
            cluster.AllowImmediateVotes();
            return true;
        }

        if (log.LastEntryIndex < notice.LastIndex) return false;
        logger.StandsForElection(notice.Term);
        await cluster.WaitForStoredVotersAsync(token).ConfigureAwait(false);
        return await SucceedAsync(notice.Term, token).ConfigureAwait(false);
    }

    /// <summary>Stands for election as the successor of the leader of a term.</summary>
    /// <returns>False when this replica must not lead. True when it stands, or when the term has ended.</returns>
    public Task<bool> SucceedAsync(long term, CancellationToken token) => AskAsync(new Stand(term), token);

    /// <summary>Stands for election as if the election timeout had passed.</summary>
    /// <returns>False when this replica must not lead, or when it is elected already.</returns>
    public Task<bool> StandAsync(CancellationToken token) => AskAsync(new Stand(Succeeds: null), token);

    /// <summary>Gives up leadership. Returns false when this replica is not elected.</summary>
    public Task<bool> StepDownAsync(CancellationToken token) => cluster.IsElected ? AskAsync(new StepDown(), token) : Task.FromResult(false);

    private Rest Adapt(Rest rest)
    {
        var able = _polled.Values.Select(poll => poll.Answer).Where(answer => answer.Status.CanVote);

        // Any majority can elect one of its own, so a slow voter beyond it does not matter.
        var voting = able.OrderBy(TimeoutOf).Take(cluster.Members.Count / 2 + 1).ToList();
        var forSilent = voting.Count < int.Max(1, cluster.Members.Count / 2) ? cluster.LongestTimeout : TimeSpan.Zero;
        var longest = voting.Select(TimeoutOf).Append(forSilent).Max();
        if (longest < rest.Timeout) return rest with { Timeout = longest };

        // The timeouts of a voter without a leader grow because of this very delay, so they must not extend it.
        var expecting = voting.Where(answer => answer.Status.Leader == options.ReplicaId);
        return rest with { Timeout = expecting.Select(TimeoutOf).Append(rest.Timeout).Max() };
    }

    private TimeSpan TimeoutOf(PeerAnswer answer) =>
        answer.Report.Vitals is { TimeoutMs: > 0 } vitals ? TimeSpan.FromMilliseconds(vitals.TimeoutMs) : cluster.LongestTimeout;

    private bool Post(Event next) => _events.Writer.TryWrite(next);

    private Task<bool> AskAsync(Request request, CancellationToken token) => Post(request) ? request.Reply.Task.WaitAsync(token) : Task.FromResult(false);

    private async Task HandleAsync(Event next, ITimer timer, CancellationToken stop)
    {
        switch (next)
        {
            case TimerEnded:
                timer.Change(OnTimer(stop), Timeout.InfiniteTimeSpan);
                break;
            case Stand stand:
                stand.Reply.SetResult(OnStand(stand.Succeeds, stop));
                break;
            case LeaderHeard when _attempt is { IsSuccession: false, IsVoting: false } && !cluster.Contact.IsLost:
                _attempt = null;
                break;
            case Answered answered when ReferenceEquals(answered.Attempt, _attempt):
                await OnAnsweredAsync(answered.Attempt, answered.Verdict, stop).ConfigureAwait(false);
                break;
            case StepDown stepDown:
                // A former leader must not stand for election before its successor does.
                cluster.Contact.RestartWait();
                stepDown.Reply.SetResult(await cluster.StepDownAsync(stop).ConfigureAwait(false));
                break;
        }
    }

    // Returns the time until the next check. The stretch may shrink meanwhile, so that time is never longer than the timeout without it.
    private TimeSpan OnTimer(CancellationToken stop)
    {
        var left = cluster.Stretch * _timeout - cluster.Contact.Waited;
        if (left <= TimeSpan.Zero)
        {
            if (cluster.IsVoter) cluster.Contact.Lose();
            left += Deferral;
        }

        if (left > TimeSpan.Zero) return left < _timeout ? TimeSpan.FromMilliseconds(Math.Ceiling(left.TotalMilliseconds)) : _timeout;
        if (Begin(isSuccession: false, stop) && _lines.IsDue("pre-vote")) logger.AsksForPreVotes(cluster.AuditTrail.Term);
        return DrawTimeout();
    }

    // A new attempt may replace a pre-vote, which changes nothing. It would waste the term of a running vote.
    private bool OnStand(long? succeeds, CancellationToken stop) =>
        cluster.AuditTrail.Term > succeeds || (succeeds is null && _attempt is { IsVoting: true }) || Begin(succeeds is not null, stop);

    private bool Begin(bool isSuccession, CancellationToken stop)
    {
        cluster.Contact.RestartWait();
        _attempt = null;
        if (!cluster.IsVoter || cluster.IsElected || !cluster.MayStand()) return false;
        cluster.Contact.Lose();
        var term = cluster.AuditTrail.Term;
        Follow(new(term, isSuccession, IsVoting: false), cluster.AskForPreVotesAsync(term, stop));
        return true;
    }

    private async Task OnAnsweredAsync(Attempt attempt, Verdict verdict, CancellationToken stop)
    {
        _attempt = null;
        if (attempt.IsVoting) return;

        if (verdict.Term > attempt.Term)
        {
            // Without the higher term, the replica with the longest log could be refused for its old term, while it refuses all others for their logs.
            await cluster.RaiseTermAsync(verdict.Term, stop).ConfigureAwait(false);

            // After another timeout, a voter that keeps failing its own campaigns could have a higher term again.
            if (!attempt.IsSuccession && cluster.Contact.IsLost) Begin(isSuccession: false, stop);
        }
        else if (verdict.IsWon && await cluster.BeginVoteAsync(attempt.Term, attempt.IsSuccession, stop).ConfigureAwait(false) is { } vote)
        {
            Follow(attempt with { IsVoting = true }, vote.Verdict);
        }
    }

    private void Follow(Attempt attempt, Task<Verdict> verdict)
    {
        _attempt = attempt;
        _ = PostAsync();

        async Task PostAsync() => Post(new Answered(attempt, await verdict.ConfigureAwait(false)));
    }

    private TimeSpan DrawTimeout() => _timeout = TimeSpan.FromMilliseconds(Random.Shared.NextInt64(options.ElectionTimeoutMinMs, options.ElectionTimeoutMaxMs + 1L));

    /// <param name="Term">The term in which the attempt began.</param>
    /// <param name="IsSuccession">Whether the leader has named this replica. The leader has stepped down, so its late requests do not end the attempt.</param>
    /// <param name="IsVoting">False during the pre-vote.</param>
    private sealed record Attempt(long Term, bool IsSuccession, bool IsVoting);

    /// <param name="Since">The timestamp at which the leadership ended.</param>
    /// <param name="Timeout">The longest timeout of the voters that go first.</param>
    private sealed record Rest(long Since, TimeSpan Timeout);

    private abstract record Event;

    private sealed record TimerEnded : Event;

    private sealed record LeaderHeard : Event;

    private sealed record Answered(Attempt Attempt, Verdict Verdict) : Event;

    private abstract record Request : Event
    {
        public TaskCompletionSource<bool> Reply { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed record Stand(long? Succeeds) : Request;

    private sealed record StepDown : Request;
}
