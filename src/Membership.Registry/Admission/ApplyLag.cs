using Membership.Replication.Overload;

namespace Membership.Registry.Admission;

/// <summary>Decides when new connections pause, so that an overloaded replica can apply the entries that it has committed.</summary>
/// <param name="readLog">Returns the indexes of the last applied and the last committed entry.</param>
/// <param name="overload">Without overload, the replica has the CPU time that it needs.</param>
/// <param name="time">The clock.</param>
/// <remarks>
/// One thread applies the entries, and shares the CPU with all threads that serve connections. A replica that has fallen behind would stay behind for the
/// whole storm, while its requests time out. The queues would not notice, because a request that waits for an entry is in none of them. Not thread-safe.
/// </remarks>
internal sealed class ApplyLag(Func<(long Applied, long Committed)> readLog, OverloadSignal overload, TimeProvider time)
{
    private static readonly TimeSpan LagMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(3);

    private (long Applied, long Committed) _earlier;
    private long _earlierAt;

    public bool NeedsPause()
    {
        if (!overload.IsRaised) return false;
        var now = readLog();
        var age = time.GetElapsedTime(_earlierAt);
        if (now.Applied >= _earlier.Committed || age > LagMax + PauseMax)
        {
            (_earlier, _earlierAt) = (now, time.GetTimestamp());
            return false;
        }

        // A pause would not help a replica that applies nothing, and its machines must learn soon that they need another host.
        return age > LagMax && now.Applied > _earlier.Applied;
    }
}
