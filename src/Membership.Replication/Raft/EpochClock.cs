using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Raft;

/// <summary>The leader's time within one leadership. It starts with the wall clock and continues with the monotonic clock.</summary>
/// <remarks>
/// Source: reference/time.md. A short change of the wall clock has no effect. After a lasting difference, <see cref="ClockAgreement"/> makes
/// this clock follow the wall clock, because the monotonic clock stops while a machine is suspended. Thread-safe.
/// </remarks>
internal sealed class EpochClock(TimeProvider time)
{
    private volatile Beginning _beginning = new(time);

    /// <summary>The present time in Unix ms.</summary>
    public long NowMs => _beginning.ToMs(time.GetTimestamp());

    /// <summary>The time in ms by which the wall clock is ahead of this clock. Negative when it is behind.</summary>
    public long WallClockLeadMs => time.GetUtcNow().ToUnixTimeMilliseconds() - NowMs;

    /// <summary>Continues from the present time of the wall clock.</summary>
    public void FollowWallClock() => _beginning = new(time);

    private sealed class Beginning(TimeProvider time)
    {
        private readonly long _ms = time.GetUtcNow().ToUnixTimeMilliseconds();
        private readonly long _timestamp = time.GetTimestamp();

        public long ToMs(long timestamp) => _ms + (long)time.GetElapsedTime(_timestamp, timestamp).TotalMilliseconds;
    }
}
