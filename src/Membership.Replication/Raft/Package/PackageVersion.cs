using System.Reflection;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Raft;

/// <summary>The version of DotNext on whose behaviour the library depends. A host can override the exact reference, and NuGet then only warns.</summary>
internal static class PackageVersion
{
    public const string Tested = "6.12.2";

    /// <summary>The version in this process.</summary>
    public static string Loaded { get; } =
        typeof(IRaftCluster).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+')[0] ?? Tested;

    /// <summary>Logs a version other than the tested one.</summary>
    public static void Report(string loaded, ILogger logger)
    {
        if (loaded != Tested) logger.RaftPackageIsUntested(loaded, Tested);
    }
}
