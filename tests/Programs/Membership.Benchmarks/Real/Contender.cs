using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Load;

namespace Membership.Benchmarks.Real;

/// <summary>A system with its callers, which takes turns with other systems.</summary>
/// <param name="Name">The name in the report.</param>
/// <param name="Servers">The processes of the system. Their children count, too.</param>
/// <param name="Run">Performs one run.</param>
internal sealed record Contender(string Name, int[] Servers, Func<RealOrder, Task<LoadResult>> Run)
{
    /// <summary>The process of the callers; empty when they run in the servers.</summary>
    public int[] Callers { get; init; } = [];

    /// <summary>The processor time of the servers since their start.</summary>
    public double ServerSeconds => Servers.Sum(ProcessUsage.CpuSecondsOfTree);

    /// <summary>The processor time of the callers' own process since its start.</summary>
    public double CallerSeconds => Callers.Sum(ProcessUsage.CpuSecondsOfTree);

    /// <summary>The processor time of the running threads in which .NET optimizes code.</summary>
    public double CompilerSeconds => Servers.Concat(Callers).Sum(ProcessUsage.CompilerSecondsOf);
}
