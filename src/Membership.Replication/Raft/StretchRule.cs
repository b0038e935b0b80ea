using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Raft;

/// <summary>
/// Calculates the factor by which the timeouts between replicas are multiplied. On an overloaded machine or network, answers arrive late. With the
/// configured timeouts, elections could then fail again and again. The same holds for slow disks, because a replica writes before it answers.
/// </summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class StretchRule(MembershipReplicaOptions options)
{
    /// <summary>The greatest factor that failed elections can cause.</summary>
    public const int Max = 16;

    /// <summary>The greatest factor that slow disks can cause.</summary>
    public const int ForDisksMax = 64;

    /// <summary>The time for which one leader must lead before the timeouts shrink.</summary>
    public static readonly TimeSpan CalmMin = TimeSpan.FromSeconds(5);

    // Elections count as failed when there was no leader for the longest election timeout multiplied by this number. A normal election after the loss of a
    // leader takes less time.
    private const int TimeoutsWithoutLeaderMax = 3;

    // An election counts as successful when its leader has led for the longest election timeout multiplied by this number.
    private const double LeaderHoldMin = 1.5;

    // A timeout must be long enough for this many answers. An election consists of two rounds of questions and one write to the disk. The rest of the time
    // makes it unlikely that two replicas stand for election at the same moment.
    private const int AnswersPerTimeout = 5;

    // A timeout must be long enough for this many writes. A voter stores the term and then the vote, and a write may be in progress when the request arrives.
    private const int WritesPerTimeout = 3;

    // The factor for slow disks has this reserve, so that it does not change with each measurement.
    private const double DiskReserve = 1.2;

    // The factor grows by at most this number in one step, because two answer times may both come from a process that has just started.
    private const int StepMax = 4;

    // While the process is paused, it does not observe the other replicas. So at most this time counts between two observations.
    private static readonly TimeSpan LookMax = TimeSpan.FromSeconds(1);

    private TimeSpan? _firstAnswerTime;
    private int _forElections = 1;
    private int _forSlowAnswers = 1;
    private TimeSpan _withFasterDisks;
    private TimeSpan _without;
    private TimeSpan _with;
    private TimeSpan _longestSilence;

    /// <summary>The present factor.</summary>
    public int Stretch => int.Max(_forElections, ForDisks);

    /// <summary>The factor that the disks need.</summary>
    public int ForDisks { get; private set; } = 1;

    /// <summary>True when elections have failed for so long that the timeouts must grow.</summary>
    public bool IsTooShort => Stretch < Max && _without >= FailingMin;

    /// <summary>True when slow answers have raised the factor, and there is no leader. Fast answers can then lower it: see <see cref="OnProbed"/>.</summary>
    public bool MayShrinkWithoutLeader => _forSlowAnswers > 1 && _forElections > 1 && _with == TimeSpan.Zero;

    private TimeSpan LongestTimeout => TimeSpan.FromMilliseconds((double)Stretch * options.ElectionTimeoutMaxMs);

    private TimeSpan FailingMin => TimeoutsWithoutLeaderMax * LongestTimeout;

    /// <summary>Records what was observed since the last call.</summary>
    /// <param name="passed">The time since the last call.</param>
    /// <param name="hasLeader">Whether a leader is known.</param>
    /// <param name="silence">The time since the leader's last message or, on the leader, since a majority answered.</param>
    public void Look(TimeSpan passed, bool hasLeader, TimeSpan silence)
    {
        if (passed > LookMax) passed = LookMax;
        if (!hasLeader)
        {
            _without += passed;
            _with = TimeSpan.Zero;
            _longestSilence = TimeSpan.Zero;
            return;
        }

        _with += passed;
        if (silence > _longestSilence) _longestSilence = silence;

        // A leader without answers gives up after the longest timeout. So an election counts as successful only after its leader has led for longer than
        // that.
        if (_with >= LeaderHoldMin * LongestTimeout || _with >= CalmMin) Reset();
        if (_with < CalmMin) return;
        while (_forElections > 1 && _longestSilence <= SilenceMax(_forElections / 2)) _forElections /= 2;
        _forSlowAnswers = Math.Min(_forSlowAnswers, _forElections);
        _with = TimeSpan.Zero;
        _longestSilence = TimeSpan.Zero;
    }

    /// <summary>Raises the factor at once when the disks need it. Lowers it when they have needed at most half of it for <see cref="CalmMin"/>.</summary>
    /// <param name="passed">The time since the last call.</param>
    /// <param name="flush">The time of a write on the slowest disk that a majority needs.</param>
    public void LookAtDisks(TimeSpan passed, TimeSpan flush)
    {
        var needed = WritesPerTimeout * (flush / options.RequestTimeout);
        _withFasterDisks = ForDisks > 1 && needed <= ForDisks / 2.0 ? _withFasterDisks + passed : TimeSpan.Zero;
        if (needed <= ForDisks && _withFasterDisks < CalmMin) return;
        ForDisks = (int)Math.Clamp(Math.Ceiling(DiskReserve * needed), 1, ForDisksMax);
        _withFasterDisks = TimeSpan.Zero;
    }

    /// <summary>
    /// Called when elections have failed although a majority answers, and none of the answering replicas knows a leader. The first call gives the replicas
    /// time for one more election. If that election fails as well, the second call at least doubles the factor.
    /// </summary>
    /// <remarks>The shorter answer time of the two calls counts, because the longer one may include the wait for a broken link.</remarks>
    /// <param name="answerTime">The time until a majority had answered.</param>
    public void OnAnswered(TimeSpan answerTime)
    {
        if (_firstAnswerTime is not { } first)
        {
            _firstAnswerTime = answerTime;
            Wait();
            return;
        }

        if (first < answerTime) answerTime = first;
        var needed = StretchFor(answerTime);
        _forElections = Math.Min(Math.Clamp(needed, 2 * Stretch, StepMax * Stretch), Max);
        _forSlowAnswers = Math.Min(needed, _forElections);
        Reset();
    }

    /// <summary>
    /// Halves the factor if the answers are faster than those that raised it. A factor that grew despite fast answers stays, because elections fail for
    /// another reason, such as a slow disk.
    /// </summary>
    public void OnProbed(TimeSpan answerTime)
    {
        if (!MayShrinkWithoutLeader || StretchFor(answerTime) >= _forSlowAnswers) return;
        _forSlowAnswers /= 2;
        _forElections /= 2;
    }

    /// <summary>Lets one more election timeout pass before <see cref="IsTooShort"/> is true again.</summary>
    public void Wait() => _without = FailingMin - LongestTimeout;

    /// <summary>
    /// Sets the measured time without a leader to zero. Called when there is a leader, or when this replica is cut off and longer timeouts would not help.
    /// </summary>
    public void Reset()
    {
        _without = TimeSpan.Zero;
        _firstAnswerTime = null;
    }

    private int StretchFor(TimeSpan answerTime)
    {
        var stretch = 1;
        while (stretch < Max && stretch * options.ElectionTimeoutMinMs < AnswersPerTimeout * answerTime.TotalMilliseconds) stretch *= 2;
        return stretch;
    }

    // The longest silence of the leader at which the timeouts may shrink to this factor. It lies halfway between the heartbeat interval and the shortest
    // timeout.
    private TimeSpan SilenceMax(int stretch) => TimeSpan.FromMilliseconds(options.ElectionTimeoutMinMs * (options.HeartbeatThreshold + stretch) / 2);
}
