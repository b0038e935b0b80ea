using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Load;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.Watch;

/// <summary>Measures the effect of thousands of watchers on the throughput of mutations.</summary>
internal static class WatchBenchmark
{
    private const int Watchers = 5_000;
    private const int Callers = 256;

    private static readonly Figure Share = new("watch_5000_share", "x", "0.9");
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(5);

    public static async Task<int> RunAsync(Options options)
    {
        if (options.Wants("crowd")) await MeasureCrowdAsync(options);
        if (options.Wants("present")) await LateWatcher.MeasureAsync(options);
        return 0;
    }

    // Runs with and without watchers alternate. The speed of a shared machine changes, so each run with watchers is compared with the runs before and
    // after it.
    private static async Task MeasureCrowdAsync(Options options)
    {
        await using var cluster = await LoadedCluster.StartAsync(options);
        await RunAsync(WarmUp);
        var (with, without) = (new List<ClusterRun>(), new List<ClusterRun> { await RunTurnAsync() });
        for (var turn = 0; turn < options.Rounds(full: 5, quick: 2); turn++)
        {
            await using (var watchers = HiddenMode.Start(WatchProcess.Mode, new()))
            {
                await watchers.ReadyAsync<bool>();
                await watchers.AskAsync<bool>("open", new WatchOrder(Watchers, cluster.WirePorts, LoadedCluster.Networks, await cluster.RevisionAsync() + 1));
                with.Add(await RunTurnAsync());
                var report = await watchers.AskAsync<WatchReport>("report");
                Console.WriteLine(
                    $"{Watchers} watchers received {report.Pages:N0} pages of {report.Bytes / Math.Max(1, report.Pages):N0} bytes; events were gone {report.Gaps:N0} times; "
                    + $"{report.Failures:N0} ended {report.FirstFailure}");
                await watchers.KillAsync();
            }

            without.Add(await RunTurnAsync());
        }

        Console.WriteLine($"with watchers: {Describe(with)}");
        Console.WriteLine($"without watchers: {Describe(without)}");
        var shares = new Spread(with.Select((run, turn) => 2 * PerSecond(run) / (PerSecond(without[turn]) + PerSecond(without[turn + 1]))));
        Console.WriteLine($"ratio in each round: {shares.ToText("0.00")}");
        Share.Print(shares.Median);

        async Task<ClusterRun> RunTurnAsync()
        {
            await RunAsync(Settling);
            return await RunAsync(options.Run);
        }

        Task<ClusterRun> RunAsync(TimeSpan length) => cluster.RunAsync(Callers, length);
    }

    private static double PerSecond(ClusterRun turn) => turn.Load.PerSecond;

    private static string Describe(IReadOnlyCollection<ClusterRun> turns)
    {
        var cpu = turns.Sum(run => run.CpuSeconds) / turns.Sum(run => run.Load.Done);
        var p99 = new Spread(turns.Select(run => run.Load.P99Ms));
        return $"{new Spread(turns.Select(PerSecond)).ToText()} writes per second, p99 {p99.ToText()} ms; the replicas need {1e6 * cpu:0} µs of CPU for each";
    }
}
