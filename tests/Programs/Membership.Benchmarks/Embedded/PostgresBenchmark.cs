using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Postgres;
using Membership.Benchmarks.Real;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.Embedded;

/// <summary>Compares embedded callers and remote nodes with an application on PostgreSQL. Each load of PostgreSQL uses its best size of pool.</summary>
internal static class PostgresBenchmark
{
    private static readonly int[] PoolSizes = [8, 16, 32, 64, 128];
    private static readonly RealOperation[] Loads = [RealOperation.Changes, RealOperation.Mix];

    public static async Task<int> RunAsync(Options options)
    {
        var folder = options.MakeFolder();
        try
        {
            var setup = RealSystem.Secure(options, folder);
            await using var group = await PostgresGroup.StartAsync(options, setup.Tls!, RealLoad.Clients + 1, LoadedCluster.Networks);
            Console.WriteLine($"compared with {group.Version}. Each line has min / median / max of the rounds.");
            var theirs = new Peer(options, group, setup, await FindBestPoolsAsync(options, group, setup));
            if (options.Wants("embedded"))
            {
                await using var hosts = await RealSystem.SeedReplicasAsync(options, setup with { HasRuntimeDefaults = true });
                await theirs.CompareAsync("embedded", order => HostMix.RunAsync(hosts, order));
            }

            if (options.Wants("remote"))
            {
                await using var servers = await RealSystem.StartServersAsync(options, setup, ServerBuild.All[0]);
                await theirs.CompareAsync("remote", order => RateAsync(servers, order));
            }

            return 0;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<double> RateAsync(RealSystem system, RealOrder order) => (await system.RunAsync(order)).Load.RateWithoutFailures();

    private static async Task<Dictionary<RealOperation, int>> FindBestPoolsAsync(Options options, PostgresGroup group, GroupSetup setup)
    {
        List<(RealOperation Load, int Size, double Rate)> trials = [];
        foreach (var size in PoolSizes)
        {
            await using var clients = RealSystem.Connect(group, setup, size);
            await clients.RunAsync(new(RealOperation.Mix, 4));
            foreach (var load in Loads) trials.Add((load, size, await RateAsync(clients, new(load, Math.Max(2, options.Run.TotalSeconds)))));
        }

        foreach (var load in trials.GroupBy(one => one.Load))
            Console.WriteLine($"{load.Key} by size of pool: {string.Join(", ", load.Select(one => $"{one.Size}: {one.Rate:N0}"))}");
        return Loads.ToDictionary(load => load, load => trials.Where(one => one.Load == load).MaxBy(one => one.Rate).Size);
    }

    private sealed class Peer(Options options, PostgresGroup group, GroupSetup setup, Dictionary<RealOperation, int> pools)
    {
        // The clients of both systems first run until the JIT compiler has finished.
        public async Task CompareAsync(string name, Func<RealOrder, Task<double>> ours)
        {
            foreach (var load in Loads)
            {
                await using var clients = RealSystem.Connect(group, setup, pools[load]);
                var order = new RealOrder(load, options.Run.TotalSeconds);
                await ours(order with { Seconds = options.IsQuick ? 10 : 25 });
                await clients.RunAsync(order with { Seconds = options.IsQuick ? 8 : 15 });
                List<(double Ours, double Theirs)> rounds = [];
                while (rounds.Count < options.Rounds(full: 5, quick: 3)) rounds.Add((await ours(order), await RateAsync(clients, order)));
                Console.WriteLine(
                    $"{name}, {load} a second: Membership {new Spread(rounds.Select(round => round.Ours)).ToText()}, "
                    + $"PostgreSQL with {pools[load]} connections {new Spread(rounds.Select(round => round.Theirs)).ToText()}");
                var figure = new Figure($"{name}_{(load == RealOperation.Mix ? "mix" : "changes")}_vs_postgres", "x");
                figure.Print(new Spread(rounds.Select(round => round.Ours / round.Theirs)));
            }
        }
    }
}
