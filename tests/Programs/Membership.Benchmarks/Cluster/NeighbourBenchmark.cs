using System.Diagnostics;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Load;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.Cluster;

/// <summary>Reports the latency of one network while another one sends the costliest requests, and the processor time that these requests cost.</summary>
internal static class NeighbourBenchmark
{
    private const int ChangesPerSecond = 200;
    private const int Callers = 16;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(20);

    public static async Task<int> RunAsync(Options options)
    {
        await using var replicas = await ReplicaGroup.StartAsync(options, new(LimitsCallers: true));
        var leader = await replicas.LeaderAsync();
        await replicas.Processes[leader].AskAsync<bool>("seed", new SeedOrder(BusyNetwork.Invites, Networks: 1));
        await using var admin = LoadProcess.Connect(replicas.WirePortOf(leader));
        var quiet = new ClientTarget(admin);
        await MeasureAsync(quiet, WarmUp);

        // A run is long enough for several requests of the busy network. Only the deletions are rarer.
        var length = options.Run;
        foreach (var kind in options.IsQuick && !options.HasSelection ? BusyNetwork.Costliest : BusyNetwork.Kinds.Where(options.Wants))
        {
            using var busy = await BusyNetwork.CreateAsync(admin, kind, replicas.WirePortOf(leader));
            await busy.SendWhileAsync(() => MeasureAsync(quiet, WarmUp));
            List<double> ratios = [], cores = [];
            var before = await RunAsync(null);
            while (ratios.Count < options.Rounds(full: 7, quick: 3))
            {
                var (beside, after) = (await RunAsync(busy), await RunAsync(null));
                Console.WriteLine($"{kind}: p99 {beside.P99:0.0} ms, alone {before.P99:0.0} and {after.P99:0.0} ms; the busy network got {beside.Answers}");
                ratios.Add(2 * beside.P99 / (before.P99 + after.P99));
                cores.Add(100 * (beside.Cores - ((before.Cores + after.Cores) / 2)) / BusyNetwork.Callers);
                before = after;
            }

            new Figure($"neighbour_p99_{kind}", "x").Print(new Spread(ratios));
            new Figure($"neighbour_cpu_{kind}", "%").Print(new Spread(cores));
        }

        return 0;

        async Task<(double P99, double Cores, string Answers)> RunAsync(BusyNetwork? busy)
        {
            var (cpu, began) = (replicas.Processes[leader].CpuSeconds(), Stopwatch.GetTimestamp());
            var (p99, answers) = busy is null ? (await MeasureAsync(quiet, length), "") : await busy.SendWhileAsync(() => MeasureAsync(quiet, length));
            return (p99, (replicas.Processes[leader].CpuSeconds() - cpu) / Stopwatch.GetElapsedTime(began).TotalSeconds, answers);
        }
    }

    private static async Task<double> MeasureAsync(ClientTarget quiet, TimeSpan length)
    {
        var tag = 0;
        var result = await OpenLoop.RunAsync(Enumerable.Repeat(ChangeAsync, Callers), ChangesPerSecond, length);
        return result.Failed == 0 ? result.P99Ms : throw new InvalidOperationException(result.FirstFailure);

        ValueTask<string?> ChangeAsync() => quiet.SetTagsAsync(new(1), new(1), $"t{Interlocked.Increment(ref tag)}");
    }
}
