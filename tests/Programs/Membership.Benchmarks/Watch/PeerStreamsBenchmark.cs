using System.Diagnostics;
using Membership.Benchmarks.Etcd;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Load;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.Watch;

/// <summary>Measures 5 000 streams of peers: their cost for other changes, their latency and their memory.</summary>
internal static class PeerStreamsBenchmark
{
    private const int Streams = 5_000;
    private const int NetworkSize = 50;
    private const int Callers = 256;
    private const int Rate = 100;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(25);

    // Each stream gets an empty page within this time, so a run includes that cost.
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(10);

    public static async Task<int> RunAsync(Options options)
    {
        if (options.Wants("unrelated")) await MeasureUnrelatedAsync(options);
        if (options.Wants("related")) await MeasureRelatedAsync(options);
        if (options.Wants("crowd")) await MeasureCrowdAsync(options);
        var mesh = options.Wants("large") ? await MeasureLargeAsync(options) : null;
        var teams = options.Wants("teams") ? await MeasureTeamsAsync(options) : null;
        if (mesh is null || teams is null) return 0;
        new Figure("peer_teams_rare_cpu_vs_mesh", "x", "<=1").Print(teams.Rare / mesh.Rare);
        new Figure("peer_teams_cpu_vs_mesh", "x", "<=1").Print(teams.Frequent / mesh.Frequent);
        new Figure("peer_teams_kick_cpu_vs_mesh", "x", "<=1").Print(teams.Kick / mesh.Kick);
        return 0;
    }

    // Each run with streams is compared with the runs before and after it.
    private static async Task MeasureUnrelatedAsync(Options options)
    {
        await using var cluster = await LoadedCluster.StartAsync(options);
        await using var crowd = new PeerCrowd(cluster.WirePorts, await cluster.LeaderPortAsync());
        await crowd.AddNetworksAsync(Streams / NetworkSize, NetworkSize);
        await RunAsync(WarmUp);
        var (shares, before) = (new List<double>(), await RunAsync(Round));
        for (var round = 0; round < options.Rounds(full: 5, quick: 2); round++)
        {
            await crowd.OpenAsync();
            var (with, lists) = (await RunAsync(Round), crowd.NewLists);
            crowd.Close();
            var after = await RunAsync(Round);
            Console.WriteLine($"writes per second: {Describe(before)} before, {Describe(with)} with streams, {Describe(after)} after; {lists} new lists");
            shares.Add(2 * with.PerSecond / (before.PerSecond + after.PerSecond));
            before = after;
        }

        new Figure("peer_streams_share", "x", "0.9").Print(new Spread(shares));

        async Task<LoadResult> RunAsync(TimeSpan length) => (await cluster.RunAsync(Callers, length)).Load;

        static string Describe(LoadResult run) => $"{run.PerSecond:N0} (p99 {run.P99Ms:N0} ms)";
    }

    private static async Task MeasureRelatedAsync(Options options)
    {
        await using var replicas = await ReplicaGroup.StartAsync(options);
        await using var crowd = await CrowdAtAsync(replicas);
        await crowd.AddNetworksAsync(Streams / NetworkSize / 10, NetworkSize);
        await crowd.OpenAsync();
        await crowd.ChangeAsync(Rate, WarmUp, CpuOf(replicas));
        var few = await MeasureAsync(Streams / 10);

        await crowd.AddNetworksAsync(Streams / NetworkSize * 9 / 10, NetworkSize);
        var heap = await HeapBytesAsync(replicas);
        await crowd.OpenAsync();
        new Figure("peer_stream_memory", "KiB").Print((await HeapBytesAsync(replicas) - heap) / 1024.0 / (Streams * 9 / 10));
        var many = await MeasureAsync(Streams);

        new Figure("peer_streams_p99", "ms", "<=50").Print(many.P99);
        new Figure("peer_streams_tenfold_latency", "x", "<=1.2").Print(many.Median.Median / few.Median.Median);
        new Figure("peer_streams_tenfold_cpu", "x", "<=1.2").Print(many.Cpu.Median / few.Cpu.Median);

        async Task<(Spread Median, Spread P99, Spread Cpu)> MeasureAsync(int streams)
        {
            var rounds = new List<(double Median, double P99, double WholeMedian, double WholeP99, double Cpu)>();
            for (var round = 0; round < options.Rounds(full: 5, quick: 2); round++)
            {
                var (_, delays, whole, cpuMs) = await crowd.ChangeAsync(Rate, Round, CpuOf(replicas));
                rounds.Add((delays.Median, delays.Percentile(99), whole.Median, whole.Percentile(99), cpuMs));
            }

            var (median, p99, cpu) = (new Spread(rounds.Select(one => one.WholeMedian)), new Spread(rounds.Select(one => one.P99)), new Spread(rounds.Select(one => one.Cpu)));
            Console.WriteLine($"{streams} streams, ms from the acknowledgement: median {new Spread(rounds.Select(one => one.Median)).ToText("0.0")}, p99 {p99.ToText("0.0")}");
            Console.WriteLine($"{streams} streams, ms from the request: median {median.ToText("0.0")}, p99 {new Spread(rounds.Select(one => one.WholeP99)).ToText("0.0")}");
            Console.WriteLine($"{streams} streams, ms of the replicas' CPU for a change: {cpu.ToText("0.0")}");
            return (median, p99, cpu);
        }
    }

    // All streams of one network connect at the same moment: first to new replicas, and then again after all have lost their connections.
    private static async Task MeasureCrowdAsync(Options options)
    {
        var size = options.Clients(Streams);
        await using var replicas = await ReplicaGroup.StartAsync(options);
        await using var crowd = await CrowdAtAsync(replicas);
        await crowd.AddNetworksAsync(1, size);
        var term = await crowd.ReadTermAsync();
        List<double> seconds = [];
        while (seconds.Count <= options.Rounds(full: 5, quick: 1))
        {
            var clock = Stopwatch.StartNew();
            await crowd.OpenAsync(atOnce: size, retriesMax: 10);
            seconds.Add(clock.Elapsed.TotalSeconds);
            crowd.Close();
        }

        new Figure("peer_crowd_first_lists", "s").Print(seconds[0]);
        new Figure("peer_crowd_lists", "s").Print(new Spread(seconds.Skip(1)));
        new Figure("peer_crowd_elections", "terms", "<=0").Print(await crowd.ReadTermAsync() - term);
    }

    private static async Task<Costs> MeasureLargeAsync(Options options)
    {
        var size = options.Clients(Streams);
        await using var replicas = await ReplicaGroup.StartAsync(options);
        await using var crowd = await CrowdAtAsync(replicas);
        await crowd.AddNetworksAsync(1, size);
        var (term, heap) = (await crowd.ReadTermAsync(), await HeapBytesAsync(replicas));
        await crowd.OpenAsync();
        new Figure("peer_large_memory", "KiB").Print((await HeapBytesAsync(replicas) - heap) / 1024.0 / size);
        var rare = PrintCost("peer_large_rare", await crowd.ChangeAsync(1, Round, CpuOf(replicas)));

        // The two systems take turns. Both keep their streams open meanwhile.
        await using var etcd = await EtcdGroup.StartAsync(options, keys: size);
        using var watchers = new EtcdCrowd(etcd, await etcd.ConnectAsync());
        await watchers.OpenAsync(size);
        await crowd.ChangeAsync(Rate, Round, CpuOf(replicas));
        List<FanOut> own = [], others = [];
        for (var round = 0; round < options.Rounds(full: 5, quick: 2); round++)
        {
            own.Add(await crowd.ChangeAsync(Rate, Round, CpuOf(replicas)));
            others.Add(await watchers.ChangeAsync(Rate, Round));
            Console.WriteLine($"round {round + 1}: ms of CPU for a change: {own[^1].CpuMs:0.0}; etcd: {others[^1].CpuMs:0.0}");
        }

        var frequent = Print("peer_large", own);
        var kick = PrintCost("peer_large_kick", await KickAsync(crowd, size, replicas));
        new Figure("peer_large_elections", "terms").Print(await crowd.ReadTermAsync() - term);
        new Figure("peer_large_new_lists", "lists").Print(crowd.NewLists);
        crowd.Close();
        Print("etcd_large", others);
        new Figure("peer_large_cpu_vs_etcd", "x").Print(new Spread(own.Zip(others, (one, other) => one.CpuMs / other.CpuMs)));
        return new(rare, frequent, kick);
    }

    private static async Task<Costs> MeasureTeamsAsync(Options options)
    {
        var size = options.Clients(Streams);
        await using var replicas = await ReplicaGroup.StartAsync(options);
        await using var crowd = await CrowdAtAsync(replicas);
        await crowd.AddNetworksAsync(1, size);
        await crowd.FormTeamsAsync();
        var term = await crowd.ReadTermAsync();
        await crowd.OpenAsync();
        await crowd.ChangeAsync(Rate, Round, CpuOf(replicas));

        // The changes of the rules come first, because their lists let the processes compile their code, as the first lists of the mesh do.
        await ChangeRulesAsync("to_mesh", TeamRules.Mesh);
        await ChangeRulesAsync("from_mesh", TeamRules.Apart);
        await ChangeRulesAsync("to_pairs", TeamRules.InPairs);
        await ChangeRulesAsync("from_pairs", TeamRules.Apart);
        var lists = crowd.NewLists;

        var rare = PrintCost("peer_teams_rare", await crowd.ChangeAsync(1, Round, CpuOf(replicas)));
        var rounds = new List<FanOut>();
        for (var round = 0; round < options.Rounds(full: 5, quick: 2); round++) rounds.Add(await crowd.ChangeAsync(Rate, Round, CpuOf(replicas)));
        var frequent = Print("peer_teams", rounds);
        new Figure("peer_teams_new_lists", "lists").Print(crowd.NewLists - lists);
        var kick = PrintCost("peer_teams_kick", await KickAsync(crowd, size, replicas));
        new Figure("peer_teams_elections", "terms", "<=0").Print(await crowd.ReadTermAsync() - term);
        crowd.Close();
        return new(rare, frequent, kick);

        async Task ChangeRulesAsync(string name, TeamRules rules) =>
            new Figure($"peer_teams_rules_{name}", "s").Print((await crowd.ChangeRulesAsync(rules, CpuOf(replicas))).FromRequest.Median / 1000);
    }

    // The kicks take 2 % of the members, so the network keeps nearly its size.
    private static Task<FanOut> KickAsync(PeerCrowd crowd, int size, ReplicaGroup replicas) => crowd.KickAsync(Math.Max(1, size / 500), Round, CpuOf(replicas));

    // Returns the processor time for a change.
    private static double Print(string name, List<FanOut> rounds)
    {
        var cpu = new Spread(rounds.Select(one => one.CpuMs));
        new Figure($"{name}_p99", "ms").Print(new Spread(rounds.Select(one => one.FromRequest.Percentile(99))));
        new Figure($"{name}_acknowledgement", "ms").Print(new Spread(rounds.Select(one => one.Answer.Median)));
        new Figure($"{name}_refused", "changes").Print(rounds.Sum(one => one.Refused));
        new Figure($"{name}_cpu", "ms").Print(cpu);
        return cpu.Median;
    }

    private static double PrintCost(string name, FanOut run)
    {
        new Figure($"{name}_median", "ms").Print(run.FromAnswer.Median);
        new Figure($"{name}_cpu", "ms").Print(run.CpuMs);
        return run.CpuMs;
    }

    private static Func<double> CpuOf(ReplicaGroup replicas) => () => replicas.Processes.Sum(process => process.CpuSeconds());

    private static async Task<PeerCrowd> CrowdAtAsync(ReplicaGroup replicas) =>
        new([.. Enumerable.Range(0, replicas.Count).Select(replicas.WirePortOf)], replicas.WirePortOf(await replicas.LeaderAsync()));

    // A forced collection stops its replica. On shared processors, three at once would take longer than an election timeout.
    private static async Task<long> HeapBytesAsync(ReplicaGroup replicas)
    {
        var bytes = 0L;
        foreach (var process in replicas.Processes) bytes += await process.AskAsync<long>("heap");
        await replicas.LeaderAsync();
        return bytes;
    }

    /// <summary>The milliseconds of the replicas' processor time for a rare new endpoint, a frequent one, and a kick.</summary>
    private sealed record Costs(double Rare, double Frequent, double Kick);
}
