using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Load;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.Cluster;

/// <summary>Measures the latency of one network while another one sends the costliest requests that the default limits permit.</summary>
internal static class NeighbourBenchmark
{
    private const int ChangesPerSecond = 200;
    private const int Callers = 16;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(20);

    public static async Task<int> RunAsync(Options options)
    {
        await using var replicas = await ReplicaGroup.StartAsync(options, new(LimitsCallers: true));
        var leader = await replicas.LeaderAsync();
        await replicas.Processes[leader].AskAsync<bool>("seed", new SeedOrder([], BusyNetwork.Invites, Networks: 1));
        await using var admin = LoadProcess.Connect(replicas.WirePortOf(leader));
        var quiet = new ClientTarget(admin);
        await MeasureAsync(quiet, WarmUp);

        // A run is long enough for several requests of the busy network. Only the deletions are rarer.
        var (length, worst) = (5 * options.Run, 0.0);
        foreach (var kind in BusyNetwork.Kinds.Where(options.Wants))
        {
            using var busy = await BusyNetwork.CreateAsync(admin, kind, replicas.WirePortOf(leader));
            await busy.SendWhileAsync(() => MeasureAsync(quiet, WarmUp));
            List<double> ratios = [];
            var before = await MeasureAsync(quiet, length);
            while (ratios.Count < options.Rounds(full: 7, quick: 3))
            {
                var (beside, answers) = await busy.SendWhileAsync(() => MeasureAsync(quiet, length));
                var after = await MeasureAsync(quiet, length);
                Console.WriteLine($"{kind}: p99 {beside:0.0} ms, alone {before:0.0} and {after:0.0} ms; the busy network got {answers}");
                ratios.Add(2 * beside / (before + after));
                before = after;
            }

            new Figure($"neighbour_p99_{kind}", "x").Print(new Spread(ratios));
            worst = Math.Max(worst, new Spread(ratios).Median);
        }

        new Figure("neighbour_p99_vs_alone", "x", "<=2", "<=1.5").Print(worst);
        return 0;
    }

    private static async Task<double> MeasureAsync(ClientTarget quiet, TimeSpan length)
    {
        var tag = 0;
        var result = await OpenLoop.RunAsync(Enumerable.Repeat(ChangeAsync, Callers), ChangesPerSecond, length);
        return result.Failed == 0 ? result.P99Ms : throw new InvalidOperationException(result.FirstFailure);

        ValueTask<string?> ChangeAsync() => quiet.SetTagsAsync(new(1), new(1), $"t{Interlocked.Increment(ref tag)}");
    }
}
