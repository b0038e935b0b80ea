using Membership.Protocol.Requests;

namespace Membership.Client;

/// <summary>The consistency that a query requires. The default is linearizable.</summary>
public record QueryOptions
{
    /// <summary>Default <see cref="Consistency.Linearizable"/>: the answer includes every change that was acknowledged before the query.</summary>
    public Consistency Consistency { get; init; }

    /// <summary>With <see cref="Consistency.Stale"/>: the maximum age of the state in milliseconds; null for any age.</summary>
    public uint? MaxLagMs { get; init; }

    /// <summary>With <see cref="Consistency.Stale"/>: the minimum revision of the state; null for any revision.</summary>
    public ulong? MinRevision { get; init; }

    /// <summary>
    /// The revision of a state that the replica keeps for several queries; 0 makes the replica keep its present state. Older replicas ignore this field.
    /// </summary>
    internal ulong? AtRevision { get; init; }
}
