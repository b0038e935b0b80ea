namespace Membership.Benchmarks.Load;

/// <summary>The settings of one run of a load.</summary>
/// <param name="Operation">The operation of the clients.</param>
/// <param name="Clients">The number of clients.</param>
/// <param name="Seconds">The length of the run.</param>
/// <param name="FirstNode">The node of the first client. The others use the following ids.</param>
/// <param name="Networks">The number of networks that the clients use, with ids from 1.</param>
/// <param name="Port">The port at which the replica serves clients. Unused within the replica's process.</param>
internal sealed record LoadOrder(Operation Operation, int Clients, double Seconds, uint FirstNode, int Networks, int Port = 0);

/// <summary>The operation of the clients of a load.</summary>
internal enum Operation
{
    /// <summary>Joins, leaves and changes of tags that all succeed and change something.</summary>
    Mutations,

    /// <summary>Linearizable reads of one member.</summary>
    Reads,

    /// <summary>Reads of one member from the replica's current state.</summary>
    StaleReads,

    /// <summary>Nine linearizable reads per mutation.</summary>
    Mix,
}

/// <summary>The result of one run of a load.</summary>
/// <param name="Done">The number of operations that succeeded during the run.</param>
/// <param name="Failed">The number of failed operations.</param>
/// <param name="PerSecond">The number of successes per second.</param>
/// <param name="P50Ms">The median latency of successes in ms.</param>
/// <param name="P99Ms">The 99th percentile of the latency in ms.</param>
/// <param name="FirstFailure">The message of the first failure, or null.</param>
internal sealed record LoadResult(long Done, long Failed, double PerSecond, double P50Ms, double P99Ms, string? FirstFailure)
{
    /// <summary>Returns <see cref="PerSecond"/>.</summary>
    /// <exception cref="InvalidOperationException">An operation has failed.</exception>
    public double RateWithoutFailures() => Failed == 0 ? PerSecond : throw new InvalidOperationException(FirstFailure);
}
