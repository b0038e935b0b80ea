using Membership.Replication.Overload;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Raft;

/// <summary>Lets the timeouts of Raft grow for failed elections, slow disks and pauses, and shrink when answers come in time again.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class StretchMonitor(ReplicaCluster cluster, DurableLog log, Progress progress, MembershipReplicaOptions options, ILogger logger)
{
    // A disk is much slower than those of a majority if its writes take this many times as long. Otherwise commits are about as slow with any leader.
    private const int SlowerDiskFactor = 4;

    private readonly StretchRule _rule = new(options);
    private TimeSpan? _paused;

    /// <summary>The usual time of a write if it is too long for the timeouts, and much longer than on a majority; otherwise null.</summary>
    public long? SlowWriteMs { get; private set; }

    /// <summary>As <see cref="SlowWriteMs"/>, but for the time that even the fastest of the recent writes has taken.</summary>
    public long? SustainedSlowWriteMs { get; private set; }

    /// <summary>Called once in each <see cref="Progress.Period"/> with the latest answers of the other voters.</summary>
    public void Look(List<PeerAnswer> answers)
    {
        if (options.Reader) return;

        // The limit for the age must not grow with the timeouts. Otherwise an old answer would count in every second look, and lower them again.
        var disks = answers.Where(answer => AgeOf(answer) <= Progress.PatienceMin && answer.Report.Vitals is not null)
            .Select(answer => (Id: answer.Status.ReplicaId, Vitals: answer.Report.Vitals!)).ToList();

        // While the other voters may be a majority without the slow disks, this leader must not stay in office by waiting for those.
        var isReplaceable = cluster.IsElected && cluster.Members.Count - 1 - disks.Count(disk => NeedsStretch(disk.Vitals)) > cluster.Members.Count / 2;
        var unreported = isReplaceable ? AssumeUnreportedDisks(disks.Select(disk => disk.Id)) : [];
        var own = progress.Own;
        var flush = FindMajorityFlush([own, .. disks.Select(disk => disk.Vitals), .. unreported]);
        progress.SlowVoters = isReplaceable ? [.. disks.Where(disk => FindSlowWriteMs(FlushOf(disk.Vitals), flush) is not null).Select(disk => disk.Id)] : [];

        // An idle replica would not notice that its disk has recovered.
        if (NeedsStretch(own) && log.Flushes.IsOutdated) log.MeasureDisk();
        SlowWriteMs = FindSlowWriteMs(log.Flushes.Usual, flush);
        SustainedSlowWriteMs = FindSlowWriteMs(log.Flushes.Sustained, flush);

        // Longer timeouts do not help a replica that may not stand for election.
        var hasLeader = cluster.LeaderEndPoint is not null || !cluster.IsVoter || !cluster.IsEligible();
        if (hasLeader) _rule.LookWithLeader(Progress.Period, cluster.Silence);
        else _rule.LookWithoutLeader(Progress.Period, cluster.SinceWonPreVote <= progress.Patience || CouldElect(answers));
        var forDisks = _rule.ForDisks;
        _rule.LookAtDisks(Progress.Period, flush, hasLeader);
        var pause = TakePause();
        _rule.LookAtPauses(Progress.Period, pause);
        progress.ShareWithoutPauses = _rule.ShareWithoutPauses;

        // The factor rises in many small steps during a slow write. Those that pass a power of two are logged, even if failed elections raised it first.
        if (int.Log2(_rule.ForDisks) > int.Log2(forDisks)) logger.TimeoutsFollowDisks((long)flush.TotalMilliseconds, _rule.Stretch);
        if (_rule.Stretch == cluster.Stretch) return;
        if (_rule.Stretch < cluster.Stretch) logger.TimeoutsShrink(_rule.Stretch);
        else if (_rule.Stretch == _rule.ForPauses) logger.TimeoutsFollowPauses((long)pause.TotalMilliseconds, _rule.Stretch);
        else if (_rule.Stretch > _rule.ForDisks) logger.TimeoutsGrow(_rule.Stretch, (long)ThreadPoolMonitor.Shared.Delay.TotalMilliseconds);
        cluster.Stretch = _rule.Stretch;
    }

    private static TimeSpan FlushOf(Vitals disk) => TimeSpan.FromMilliseconds(disk.FlushMs);

    private bool NeedsStretch(Vitals disk) => _rule.NeededFor(FlushOf(disk)) > 1;

    // A voter that responds to Raft in time does not delay commits, even if its reports are lost.
    private IEnumerable<Vitals> AssumeUnreportedDisks(IEnumerable<string> reported) =>
        progress.FindResponsive(TimeSpan.FromMilliseconds(options.ElectionTimeoutMinMs)).Except(reported).Select(_ => new Vitals(0, 0));

    // Returns the pauses since the last look. They take no time on another clock than the system's.
    private TimeSpan TakePause()
    {
        var total = GC.GetTotalPauseDuration();
        var before = _paused ?? total;
        _paused = total;
        return cluster.Clock == TimeProvider.System ? total - before : TimeSpan.Zero;
    }

    private long? FindSlowWriteMs(TimeSpan own, TimeSpan ofMajority) =>
        _rule.NeededFor(own) > cluster.Stretch && own >= SlowerDiskFactor * ofMajority ? (long)own.TotalMilliseconds : null;

    // Longer timeouts do not help a replica that is cut off, whose own link to a living leader is broken, or whose peers cannot vote.
    private bool CouldElect(List<PeerAnswer> answers) => answers.TrueForAll(answer => !IsRecent(answer) || answer.Status.Leader is null)
        && answers.Count(answer => IsRecent(answer) && answer.Status.CanVote) >= cluster.Members.Count / 2;

    private bool IsRecent(PeerAnswer answer) => AgeOf(answer) <= progress.Patience;

    private TimeSpan AgeOf(PeerAnswer answer) => cluster.Clock.GetElapsedTime(answer.ArrivedAt);

    // Returns the usual time of a write on the slowest disk of the fastest majority. Without a majority, the fastest known disk counts. A disk that hangs
    // still reports the time of its old writes, so it comes last.
    private TimeSpan FindMajorityFlush(List<Vitals> all)
    {
        var majority = cluster.Members.Count / 2 + 1;
        var fastest = all.OrderBy(vitals => long.Max(vitals.FlushMs, vitals.WritingMs)).Take(all.Count < majority ? 1 : majority);
        return TimeSpan.FromMilliseconds(fastest.Max(vitals => vitals.FlushMs));
    }
}
