using Membership.Protocol.Requests;

namespace Membership.Client;

/// <summary>The consistency that a query requires. The default is linearizable.</summary>
public record QueryOptions
{
    /// <summary>Reads the replica's local state. This works without a leader, but may miss recent writes.</summary>
    public static QueryOptions Stale { get; } = new() { Consistency = Consistency.Stale };

    /// <summary>Reads the replica's local state, but fails with <c>unavailable</c> if that state is older than the given age.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The age is negative, or above 49 days.</exception>
    public static QueryOptions NotOlderThan(TimeSpan age)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(age, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(age, TimeSpan.FromMilliseconds(uint.MaxValue));
        return new() { Consistency = Consistency.Stale, MaxLagMs = (uint)age.TotalMilliseconds };
    }

    /// <summary>
    /// The consistency level. With the default, <see cref="Consistency.Linearizable"/>, the result reflects every write acknowledged before the query.
    /// </summary>
    public Consistency Consistency { get; init; }

    /// <summary>With <see cref="Consistency.Stale"/>: the maximum age of the state in milliseconds; null for any age.</summary>
    public uint? MaxLagMs { get; init; }

    /// <summary>With <see cref="Consistency.Stale"/>: the minimum revision of the state; null for any revision.</summary>
    public ulong? MinRevision { get; init; }

    /// <summary>
    /// The revision of a state that the replica keeps for several queries; 0 makes the replica keep its current state.
    /// </summary>
    internal ulong? AtRevision { get; init; }
}
