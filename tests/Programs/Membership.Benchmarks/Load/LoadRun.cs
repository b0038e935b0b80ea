namespace Membership.Benchmarks.Load;

/// <summary>The settings of one run of a load.</summary>
/// <param name="Clients">The number of clients.</param>
/// <param name="Seconds">The length of the run.</param>
/// <param name="FirstNode">The node of the first client. The others use the following ids.</param>
/// <param name="Networks">The number of networks that the clients use, with ids from 1.</param>
/// <param name="Port">The port at which the replica serves clients.</param>
internal sealed record LoadOrder(int Clients, double Seconds, uint FirstNode, int Networks, int Port);

/// <summary>The result of one run of a load.</summary>
/// <param name="Done">The number of operations that succeeded during the run.</param>
/// <param name="Failed">The number of failed operations.</param>
/// <param name="PerSecond">The number of successes per second.</param>
/// <param name="P50Ms">The median latency of successes in ms.</param>
/// <param name="P99Ms">The 99th percentile of the latency in ms.</param>
/// <param name="FirstFailure">The message of the first failure, or null.</param>
internal sealed record LoadResult(long Done, long Failed, double PerSecond, double P50Ms, double P99Ms, string? FirstFailure)
{
    /// <summary>Returns the result of runs at the same time. Its latencies are the greatest ones.</summary>
    public static LoadResult Sum(LoadResult[] parts) => new(
        parts.Sum(part => part.Done),
        parts.Sum(part => part.Failed),
        parts.Sum(part => part.PerSecond),
        parts.Max(part => part.P50Ms),
        parts.Max(part => part.P99Ms),
        parts.FirstOrDefault(part => part.Failed > 0)?.FirstFailure);

    /// <summary>Returns <see cref="PerSecond"/>.</summary>
    /// <exception cref="InvalidOperationException">An operation has failed.</exception>
    public double RateWithoutFailures() => Failed == 0 ? PerSecond : throw new InvalidOperationException(FirstFailure);
}
