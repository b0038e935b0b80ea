using BenchmarkDotNet.Columns;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Diagnosers;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Loggers;
using BenchmarkDotNet.Running;
using BenchmarkDotNet.Toolchains.InProcess.NoEmit;
using Membership.Benchmarks.Infrastructure;

namespace Membership.Benchmarks.Micro;

/// <summary>Measures the steps of a mutation and of a snapshot separately.</summary>
internal static class MicroBenchmarks
{
    public static int Run(Options options)
    {
        var rounds = options.Rounds(full: 15, quick: 3);
        // Runs in this process, so that each benchmark creates the million memberships only once.
        var job = Job.Default.WithToolchain(InProcessNoEmitToolchain.Instance).WithLaunchCount(1).WithWarmupCount(3).WithIterationCount(rounds);
        var config = ManualConfig.CreateEmpty()
            .AddJob(job)
            .AddLogger(ConsoleLogger.Default)
            .AddColumnProvider(DefaultColumnProviders.Instance)
            .AddDiagnoser(MemoryDiagnoser.Default)
            .WithArtifactsPath(Path.Combine(Path.GetTempPath(), "membership-micro"))
            .WithOptions(ConfigOptions.DisableLogFile);
        BenchmarkRunner.Run<FormatBenchmarks>(config);
        BenchmarkRunner.Run<ApplyBenchmarks>(config);
        BenchmarkRunner.Run<SnapshotBenchmarks>(config);
        return 0;
    }
}
