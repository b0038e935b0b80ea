using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Load;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.MachineLimits;

/// <summary>
/// Measures the limits of the disk, the loopback interface and the Raft package, and the share of the package's throughput that a replica reaches.
/// </summary>
internal static class LimitsBenchmark
{
    private const int Callers = 256;

    private static readonly Figure Share = new("share_of_bare_package", "%");
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(5);

    public static async Task<int> RunAsync(Options options)
    {
        var rounds = options.Rounds(full: 5, quick: 3);
        if (options.Wants("disk")) MeasureDisk(options, rounds);
        if (options.Wants("loopback")) await MeasureLoopbackAsync(options, rounds);
        if (options.Wants("package")) await MeasurePackageAsync(options, rounds);
        return 0;
    }

    private static void MeasureDisk(Options options, int rounds)
    {
        var folder = options.MakeFolder();
        try
        {
            var rates = Enumerable.Range(0, rounds).Select(_ => DiskLimit.Run(folder, options.Run)).ToList();
            Console.WriteLine($"4 KiB appended with fdatasync: {new Spread(rates).ToText()} per second");
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task MeasureLoopbackAsync(Options options, int rounds)
    {
        await using var process = Echo.Start();
        var port = await process.ReadyAsync<int>();
        await RunAsync(16, WarmUp);
        foreach (var connections in new[] { 1, 16 })
        {
            var rates = new List<double>();
            for (var round = 0; round < rounds; round++) rates.Add((await RunAsync(connections, options.Run)).PerSecond);
            Console.WriteLine($"loopback round trips on {connections} connection(s): {new Spread(rates).ToText()} per second");
        }

        async Task<LoadResult> RunAsync(int connections, TimeSpan length)
        {
            var echoes = await Task.WhenAll(Enumerable.Range(0, connections).Select(_ => Echo.ConnectAsync(port)));
            var result = await ClosedLoop.RunAsync([.. echoes.Select(echo => (Func<ValueTask<string?>>)echo.CallAsync)], length);
            foreach (var echo in echoes) await echo.DisposeAsync();
            return result;
        }
    }

    private static async Task MeasurePackageAsync(Options options, int rounds)
    {
        await using var bare = new ReplicaGroup(options, count: 3) { Mode = BareRaftProcess.Mode };
        await bare.FoundAsync();
        await using var ours = await LoadedCluster.StartAsync(options);
        await BareRaftProcess.LoadAsync(bare, Callers, WarmUp);
        await ours.RunAsync(Operation.Mutations, Callers, WarmUp, isThroughWire: false);
        var (bareRates, ourRates) = (new List<double>(), new List<double>());
        for (var round = 0; round < rounds; round++)
        {
            bareRates.Add((await BareRaftProcess.LoadAsync(bare, Callers, options.Run)).PerSecond);
            ourRates.Add((await ours.RunAsync(Operation.Mutations, Callers, options.Run, isThroughWire: false)).Load.PerSecond);
        }

        Console.WriteLine($"bare package, {Callers} callers, commands of 100 bytes: {new Spread(bareRates).ToText()} per second");
        Console.WriteLine($"replicas, {Callers} callers, mutations: {new Spread(ourRates).ToText()} per second");
        Share.Print(new Spread(ourRates.Zip(bareRates, (mine, theirs) => 100 * mine / theirs)));
    }
}
