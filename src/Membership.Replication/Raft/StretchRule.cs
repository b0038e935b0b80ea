using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Raft;

/// <summary>
/// Calculates the factor by which the timeouts between replicas are multiplied. On an overloaded machine or network, answers arrive late. With the
/// configured timeouts, elections could then fail again and again. The same holds for slow disks, because a replica writes before it answers, and
/// for long pauses of the garbage collector.
/// </summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class StretchRule(MembershipReplicaOptions options)
{
    /// <summary>The greatest factor that failed elections can cause.</summary>
    public const int Max = 16;

    /// <summary>The greatest factor that slow disks can cause.</summary>
    public const int ForDisksMax = 64;

    /// <summary>The greatest factor that pauses of the garbage collector can cause.</summary>
    public const int ForPausesMax = 4;

    /// <summary>The time for which one leader must lead before the timeouts shrink.</summary>
    public static readonly TimeSpan CalmMin = TimeSpan.FromSeconds(5);

    /// <summary>The time for which a long pause counts. It must exceed the time between two collections, which is up to 15 s in a reconnect storm.</summary>
    public static readonly TimeSpan PauseMemory = TimeSpan.FromSeconds(30);

    // Elections count as failed when there was no leader for the longest election timeout multiplied by this number. A normal election after the loss of a
    // leader takes less time.
    private const int TimeoutsWithoutLeaderMax = 3;

    // An election counts as successful when its leader has led for the longest election timeout multiplied by this number.
    private const double LeaderHoldMin = 1.5;

    // A timeout must be long enough for this many writes. A voter stores the term and then the vote, and a write may be in progress when the request arrives.
    private const int WritesPerTimeout = 3;

    // The factor for slow disks has this reserve, so that it does not change with each measurement.
    private const double DiskReserve = 1.2;

    // The pauses of a growing heap get longer from one to the next.
    private const int PausesPerTimeout = 3;

    private int _forElections = 1;
    private int _forShorterPauses = 1;
    private TimeSpan _withFasterDisks;
    private TimeSpan _withShorterPauses;
    private TimeSpan _without;
    private TimeSpan _with;
    private TimeSpan _longestSilence;

    /// <summary>The present factor.</summary>
    public int Stretch => int.Max(_forElections, int.Max(ForDisks, ForPauses));

    /// <summary>The factor that the disks need.</summary>
    public int ForDisks { get; private set; } = 1;

    /// <summary>The factor that the pauses of this process need.</summary>
    public int ForPauses { get; private set; } = 1;

    /// <summary>The part of <see cref="Stretch"/> that failed elections and slow disks need, up to 1.</summary>
    public double ShareWithoutPauses => (double)int.Max(_forElections, ForDisks) / Stretch;

    private TimeSpan LongestTimeout => TimeSpan.FromMilliseconds((double)Stretch * options.ElectionTimeoutMaxMs);

    /// <summary>Doubles the factor when elections have failed for too long.</summary>
    /// <param name="passed">The time since the last look.</param>
    /// <param name="couldElect">Whether a majority answers, and none of it knows a leader. Otherwise at most one timeout counts.</param>
    public void LookWithoutLeader(TimeSpan passed, bool couldElect)
    {
        (_without, _with, _longestSilence) = (_without + passed, TimeSpan.Zero, TimeSpan.Zero);
        if (!couldElect && _without > LongestTimeout) _without = LongestTimeout;
        if (_without <= TimeoutsWithoutLeaderMax * LongestTimeout || Stretch >= Max) return;
        (_forElections, _without) = (int.Min(2 * int.Max(_forElections, ForDisks), Max), TimeSpan.Zero);
    }

    /// <summary>Lowers the factor after <see cref="CalmMin"/>, as far as the leader's messages arrive in time.</summary>
    /// <param name="passed">The time since the last look.</param>
    /// <param name="silence">The time since the leader's last message or, on the leader, since a majority answered.</param>
    public void LookWithLeader(TimeSpan passed, TimeSpan silence)
    {
        _with += passed;
        if (silence > _longestSilence) _longestSilence = silence;

        // A leader without answers gives up after the longest timeout. So an election counts as successful only after its leader has led for longer than
        // that.
        if (_with >= LeaderHoldMin * LongestTimeout || _with >= CalmMin) _without = TimeSpan.Zero;
        if (_with < CalmMin) return;
        while (_forElections > 1 && _longestSilence <= SilenceMax(_forElections / 2)) _forElections /= 2;
        (_with, _longestSilence) = (TimeSpan.Zero, TimeSpan.Zero);
    }

    /// <summary>Raises the factor at once when the disks need it. Lowers it when they need at most half of it.</summary>
    /// <param name="passed">The time since the last look.</param>
    /// <param name="flush">The time of a write on the slowest disk that a majority needs.</param>
    /// <param name="hasLeader">Whether a leader is known. The factor then falls only after <see cref="CalmMin"/>, because no caller waits for it.</param>
    public void LookAtDisks(TimeSpan passed, TimeSpan flush, bool hasLeader)
    {
        var needed = NeededFor(flush);
        _withFasterDisks = ForDisks > 1 && needed <= ForDisks / 2.0 ? _withFasterDisks + (hasLeader ? passed : CalmMin) : TimeSpan.Zero;
        if (needed <= ForDisks && _withFasterDisks < CalmMin) return;
        ForDisks = (int)Math.Clamp(Math.Ceiling(DiskReserve * needed), 1, ForDisksMax);
        _withFasterDisks = TimeSpan.Zero;
    }

    /// <summary>Raises the factor at once after a long pause. After <see cref="PauseMemory"/> without one, lowers it to what the later pauses need.</summary>
    /// <param name="passed">The time since the last look.</param>
    /// <param name="paused">The time for which the garbage collector has stopped this process since the last look.</param>
    public void LookAtPauses(TimeSpan passed, TimeSpan paused)
    {
        var needed = (int)Math.Clamp(Math.Ceiling(PausesPerTimeout * (paused / options.RequestTimeout)), 1, ForPausesMax);
        _withShorterPauses += passed;
        _forShorterPauses = int.Max(_forShorterPauses, needed);
        if (needed < ForPauses && _withShorterPauses < PauseMemory) return;
        (ForPauses, _forShorterPauses, _withShorterPauses) = (_forShorterPauses, 1, TimeSpan.Zero);
    }

    /// <summary>Returns the factor that writes of this length need.</summary>
    public double NeededFor(TimeSpan flush) => WritesPerTimeout * (flush / options.RequestTimeout);

    // The longest silence of the leader at which the timeouts may shrink to this factor. It lies halfway between the heartbeat interval and the shortest
    // timeout.
    private TimeSpan SilenceMax(int stretch) => TimeSpan.FromMilliseconds(options.ElectionTimeoutMinMs * (options.HeartbeatThreshold + stretch) / 2);
}
