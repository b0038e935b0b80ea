using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Raft;

/// <summary>
/// Compares this replica's clock with those of the others in each exchange. A replica whose clock differs too much from a majority's does not lead and
/// does not stand for election. So one wrong clock cannot move cluster time.
/// </summary>
/// <remarks>
/// Source: reference/time.md. Raft and this comparison use separate connections, so a replica can be elected although no other replica has
/// reported its time. Therefore a leadership begins only when a majority agrees on the time. It ends only when a difference is known, and not when answers
/// are missing. All clocks can be wrong at the start and be corrected later. After such a correction, the leader follows its wall clock if a majority
/// agrees with that clock.
/// </remarks>
internal sealed class ClockAgreement(
    ReplicaCluster cluster, PeerSet peers, PeerExchange exchange, Func<string, bool> isVoter, ElectionEligibility eligibility, MembershipReplicaOptions options,
    TimeProvider time, ILogger logger)
{
    // A clock that is wrong for a shorter time has no effect.
    private static readonly TimeSpan LastingMin = TimeSpan.FromSeconds(2);

    private volatile EpochClock? _leading;
    private Deadline? _followAt;
    private volatile bool _hasSkew;
    private double _skewMs;

    /// <summary>True when this clock is known to differ too much from those of a majority.</summary>
    public bool HasSkew => _hasSkew;

    /// <summary>True when this clock is so far off that the other replicas might reject a signature with its time.</summary>
    public bool IsWrong => ErrorMs > long.Max(options.ClockSkewMaxMs, Limits.Production.FreshnessAheadMs - options.ClockSkewMaxMs);

    // A reader compares its clock only with the leader's, with which a majority has agreed.
    private double ErrorMs => options.Reader
        ? exchange.Latest.Where(answer => answer.Status.IsLeader).Select(answer => answer.ClockDifferenceMs).DefaultIfEmpty().Max()
        : Volatile.Read(ref _skewMs);

    /// <summary>
    /// Returns whether a leadership may begin with this clock. A majority, which includes this replica, must agree with the clock at this moment. If there
    /// is no such majority, this replica gives up leadership. The result of the last periodic comparison is not enough, because the clock may have been set
    /// since.
    /// </summary>
    public async Task<bool> MayLeadAsync(EpochClock clock, CancellationToken token)
    {
        var agrees = await CompareAsync(() => clock.NowMs, token).ConfigureAwait(false);
        _leading = clock;
        if (agrees) return true;
        await eligibility.RefuseAsync(IneligibilityReason.Clock, token).ConfigureAwait(false);
        return false;
    }

    /// <summary>Compares the wall clock once.</summary>
    public Task CompareAsync(CancellationToken token) => CompareAsync(() => time.GetUtcNow().ToUnixTimeMilliseconds(), token);

    /// <summary>Compares the clocks of the latest answers, and keeps a replica with a wrong clock from leading.</summary>
    public async Task CheckAsync(CancellationToken stop)
    {
        // An answer says nothing about this replica's clock if that clock has jumped since.
        var answers = exchange.Latest.Where(answer => isVoter(answer.Status.ReplicaId) && Math.Abs(answer.OwnClock.WallClockLeadMs) <= options.ClockSkewMaxMs);
        var agrees = Conclude([.. answers.Select(answer => answer.ClockDifferenceMs)]);
        FollowWallClock(agrees);
        if (_hasSkew) await eligibility.RefuseAsync(IneligibilityReason.Clock, stop).ConfigureAwait(false);
        else if (agrees) eligibility.Allow(IneligibilityReason.Clock);
    }

    /// <summary>Returns the smallest possible difference between two clocks. The peer has read its clock at an unknown moment of the round trip.</summary>
    public static double DifferenceMs(long ours, long theirs, TimeSpan roundTrip) =>
        Math.Max(0, Math.Abs(ours - roundTrip.TotalMilliseconds / 2 - theirs) - roundTrip.TotalMilliseconds / 2);

    // Sets the leader's time to that of its wall clock when the two have differed too much in several checks in a row. This also applies to a sole voter,
    // which has no other clock to compare with.
    private void FollowWallClock(bool agrees)
    {
        if (!agrees || _leading is not { WallClockLeadMs: var lead } clock || Math.Abs(lead) <= options.ClockSkewMaxMs) _followAt = null;
        else if ((_followAt ??= Deadline.After(LastingMin, cluster.Clock)).IsOver)
        {
            clock.FollowWallClock();
            _followAt = null;
        }
    }

    // Returns whether a majority agrees. Comparisons can overlap, so the fields may already hold the result of another one.
    private async Task<bool> CompareAsync(Func<long> clock, CancellationToken token)
    {
        var differences = await peers.AskAllAsync(
            isVoter,
            async (peer, t) =>
            {
                var asked = time.GetTimestamp();
                var theirs = await peer.GetClockAsync(t).ConfigureAwait(false);
                return DifferenceMs(clock(), theirs, time.GetElapsedTime(asked));
            },
            token,
            isEnough: Agree,
            options.Peers.CallTimeout).ConfigureAwait(false);
        return Conclude(differences);
    }

    private bool Conclude(IReadOnlyList<double> differences)
    {
        var agrees = Agree(differences);

        // Missing answers do not show whether the clock is right. So a clock that was wrong counts as wrong until a majority agrees with it again.
        var hadSkew = _hasSkew;
        var tooLarge = differences.Where(difference => difference > options.ClockSkewMaxMs).ToList();
        var hasSkew = !agrees && (tooLarge.Count > 0 || hadSkew);
        if (hasSkew && !hadSkew) logger.ClockIsOff(tooLarge.Min());
        if (!hasSkew && hadSkew) logger.ClockAgrees();
        if (!hasSkew) Volatile.Write(ref _skewMs, 0);
        else if (tooLarge.Count > 0) Volatile.Write(ref _skewMs, tooLarge.Min());
        _hasSkew = hasSkew;
        return agrees;
    }

    // This replica counts as a part of the majority. The comparison does not wait for silent replicas, because that wait would also delay callers that wait
    // for a new leader.
    private bool Agree(IReadOnlyList<double> differences) =>
        1 + differences.Count(difference => difference <= options.ClockSkewMaxMs) > cluster.Members.Count / 2;
}
