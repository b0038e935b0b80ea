using Membership.Replication.Storage;
using Membership.Replication.Transport;

namespace Membership.Replication.Raft;

/// <summary>A reason why another voter should lead.</summary>
/// <param name="Cause">The reason, for the log.</param>
/// <param name="Better">A voter without this problem; null when this replica can call too few voters to know one.</param>
internal sealed record Hindrance(string Cause, string? Better);

/// <summary>
/// Judges whether this replica could serve as the leader, and whether another voter would do better. A replica gives way only to a better one, so a problem
/// that all voters share causes no elections.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class Fitness(ReplicaCluster cluster, DurableLog log, VoterWatch watch, MembershipReplicaOptions options)
{
    // A disk is much worse than those of a majority if its writes take this many times as long. Otherwise each commit needs a slow disk with any leader.
    private const int WorseDiskFactor = 4;

    // A write does no harm while it takes less than the configured request timeout divided by this number.
    private const int HarmlessFlushPart = 3;

    // A leader that has given way defers to the others for this many looks, even if the cause ends. They take ten election timeouts.
    private const int RestLooks = 20;

    // A voter has missed writes when it has not written for this many looks, and lacks a term or an entry that another voter had before them.
    private const int StaleLooks = 4;

    private readonly Queue<(long Term, long Index)> _newest = [];
    private volatile int _looksWithoutApplying;
    private volatile int _restLooks;
    private long _applied;

    /// <summary>The vitals of this replica.</summary>
    public Vitals Own => Measure(
        cluster.IsVoter && cluster.IsEligible() && _restLooks == 0 && !StandsStill && watch.IsCalledByMajority && watch.CallsMajority
        && log.Flushes.Writing < cluster.RequestTimeout);

    /// <summary>True when committed entries wait, and this replica has applied none of them for too long.</summary>
    public bool StandsStill => _looksWithoutApplying * watch.Period > watch.Patience;

    /// <summary>True when this replica should let the others stand for election first.</summary>
    public bool Defers => _restLooks > 0 || FindHindrance() is { Better: not null };

    /// <summary>The usual time of a write on the slowest disk of the fastest majority. While no majority answers, it is that of the fastest known disk.</summary>
    public TimeSpan MajorityFlush { get; private set; }

    /// <summary>Returns whether another voter has reported that it could serve as the leader.</summary>
    public bool IsFit(string? replicaId) => watch.Answers.Any(answer => answer.Id == replicaId && answer.Vitals.IsFit);

    /// <summary>Returns whether another voter has reported that it could not serve as the leader.</summary>
    public bool IsUnfit(string? replicaId) => watch.Answers.Any(answer => answer.Id == replicaId && !answer.Vitals.IsFit);

    /// <summary>Updates the measurements. Only one caller at a time may use this method, once in each <see cref="VoterWatch.Period"/>.</summary>
    public void Look()
    {
        List<Vitals> all = [Measure(isFit: false), .. watch.Answers.Select(answer => answer.Vitals)];
        var applied = all[0].AppliedIndex;
        _looksWithoutApplying = applied == _applied && applied < all.Max(vitals => vitals.CommitIndex) ? _looksWithoutApplying + 1 : 0;
        _applied = applied;
        if (_restLooks > 0) _restLooks--;
        MajorityFlush = TimeSpan.FromMilliseconds(FindMajorityFlushMs(all));
    }

    /// <summary>Called when this replica gives up leadership because of a hindrance.</summary>
    public void OnGivingWay() => _restLooks = RestLooks;

    /// <summary>Returns null when no other voter would be a better leader, as far as this replica knows.</summary>
    public Hindrance? FindHindrance()
    {
        var own = Measure(isFit: false);
        if (!watch.IsCalledByMajority && Best(static _ => true) is var called && (called is not null || !watch.CallsMajority))
            return new("no majority of the voters can call it", called);
        if (StandsStill && Best(other => other.AppliedIndex > own.AppliedIndex) is { } applying)
            return new($"it has stopped applying entries at index {own.AppliedIndex}", applying);
        var isSlow = HarmlessFlushPart * own.FlushMs > options.RequestTimeout.TotalMilliseconds && own.FlushMs >= WorseDiskFactor * MajorityFlush.TotalMilliseconds;
        return isSlow && Best(other => WorseDiskFactor * other.FlushMs <= own.FlushMs) is { } faster
            ? new($"its writes take {own.FlushMs} ms, and a majority has much faster disks", faster)
            : null;
    }

    // A voter that the entries do not reach still reports the time of its old writes. A disk that hangs does so, too. So both come last.
    private long FindMajorityFlushMs(List<Vitals> all)
    {
        _newest.Enqueue(all.Max(vitals => (vitals.Term, vitals.LastIndex)));
        var known = _newest.Count > StaleLooks ? _newest.Dequeue() : default;
        bool HasMissedWrites(Vitals vitals) => vitals.IdleMs > StaleLooks * watch.Period.TotalMilliseconds && (vitals.Term, vitals.LastIndex).CompareTo(known) < 0;

        var majority = cluster.Members.Count / 2 + 1;
        return all.OrderBy(HasMissedWrites).ThenBy(vitals => long.Max(vitals.FlushMs, vitals.WritingMs))
            .Take(all.Count < majority ? 1 : majority).Max(vitals => vitals.FlushMs);
    }

    // Of the better voters, the one that knows the most commits has the best link to the leader.
    private string? Best(Func<Vitals, bool> isBetter) => watch.Answers.Where(answer => answer.Vitals.IsFit && isBetter(answer.Vitals))
        .OrderByDescending(answer => answer.Vitals.CommitIndex).Select(answer => answer.Id).FirstOrDefault();

    private Vitals Measure(bool isFit) => new(
        isFit, log.LastCommittedEntryIndex, log.LastAppliedIndex,
        (long)log.Flushes.Usual.TotalMilliseconds, (long)log.Flushes.Writing.TotalMilliseconds, (long)log.Flushes.Idle.TotalMilliseconds,
        cluster.AuditTrail.Term, log.LastEntryIndex);
}
