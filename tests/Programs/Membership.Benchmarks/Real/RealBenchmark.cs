using Membership.Benchmarks.Etcd;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.Real;

/// <summary>Compares the replicas with etcd as nodes use a registry: with TLS, with their own credentials, and at all replicas.</summary>
internal sealed class RealBenchmark(Options options, GroupSetup setup, RealSystem ours, RealSystem etcd)
{
    private const int WarmUpRounds = 2;

    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(10);

    private double Seconds => options.Run.TotalSeconds;

    public static async Task<int> RunAsync(Options options)
    {
        if (EtcdGroup.Version is not { } version)
        {
            Console.WriteLine("etcd is not installed (Debian package etcd-server), so there is no comparison.");
            return 0;
        }

        Console.WriteLine($"compared with {version}. Each cell has min / median / max of the rounds. CPU: µs per operation.");
        Console.WriteLine();
        Console.WriteLine("| load | system | ops/s | p50 ms | p99 ms | CPU servers | CPU clients | failed |");
        Console.WriteLine("|---|---|---:|---:|---:|---:|---:|---:|");
        var folder = options.MakeFolder();
        try
        {
            var (near, results) = (RealSystem.Secure(options, folder), new List<Action>());
            if (Array.Exists(["idle", "mix", "open", "follower", "event", "echo"], options.Wants)) await RunAsync(options, near, real => real.MeasureNearAsync(results));
            if (options.Wants("distant")) await RunAsync(options, near with { RoundTrip = RoundTrip }, real => real.MeasureDistantAsync(results));
            Console.WriteLine();
            results.ForEach(print => print());
            return 0;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task RunAsync(Options options, GroupSetup setup, Func<RealBenchmark, Task> measure)
    {
        await using var ours = await RealSystem.StartReplicasAsync(options, setup);
        await using var etcd = await RealSystem.StartEtcdAsync(options, setup);
        await measure(new(options, setup, ours, etcd));
    }

    private static Spread Worse(Spread one, Spread other) => one.Median > other.Median ? one : other;

    private async Task MeasureNearAsync(List<Action> results)
    {
        if (options.Wants("idle")) results.Add(await MeasureIdleAsync());

        await WarmUpAsync();
        if (options.Wants("mix") || options.Wants("open"))
        {
            var mix = await CompareAsync("mix, closed loop", new(RealOperation.Mix, Seconds));
            results.Add(() => new Figure("real_mix_vs_etcd", "x", "2.5").Print(mix.Ratio(run => run.PerSecond)));
            if (options.Wants("open"))
            {
                var greatest = new Spread(mix.Etcd.Select(run => run.Load.PerSecond)).Median;
                var low = await CompareAsync("mix at 10 % of etcd's throughput", new(RealOperation.Mix, Seconds, 0.1 * greatest));
                var high = await CompareAsync("mix at 80 % of etcd's throughput", new(RealOperation.Mix, Seconds, 0.8 * greatest));
                results.Add(() => new Figure("open_p99_vs_etcd", "x", "<=0.3").Print(Worse(low.Ratio(run => run.P99Ms), high.Ratio(run => run.P99Ms))));
            }
        }

        if (options.Wants("follower"))
        {
            var follower = await CompareAsync("change and read at a follower", new(RealOperation.ChangeAndRead, Seconds));
            results.Add(() => new Figure("follower_p50_vs_etcd", "x", "<=0.5").Print(follower.Ratio(run => run.P50Ms)));
        }

        if (options.Wants("event"))
        {
            var events = await CompareAsync("change to event at a follower", new(RealOperation.Event, Seconds, PauseMsMax: 8));
            results.Add(() => new Figure("event_p99_vs_etcd", "x", "<=0.5").Print(events.Ratio(run => run.P99Ms)));
        }

        if (options.Wants("echo"))
        {
            await using var echo = await RealSystem.StartEchoAsync(options, setup);
            await echo.RunAsync(new(RealOperation.Mix, Settling.TotalSeconds));
            var limit = await CompareAsync("mix, closed loop", new(RealOperation.Mix, Seconds), echo);
            results.Add(() => new Figure("tls_echo_vs_etcd", "x").Print(limit.Ratio(run => run.PerSecond)));
        }
    }

    // A change after a pause can meet a heartbeat or another request without an entry.
    private async Task MeasureDistantAsync(List<Action> results)
    {
        await WarmUpAsync();
        var steady = await CompareAsync("20 ms round trip: changes at the leader", new(RealOperation.Change, Seconds));
        var paused = await CompareAsync("20 ms round trip: the same with pauses", new(RealOperation.Change, Seconds, PauseMsMax: 60));
        await CompareAsync("20 ms round trip: change and read at a follower", new(RealOperation.ChangeAndRead, Seconds));
        results.Add(() => new Figure("distant_p50_rtt", "x", "<=1.1").Print(Worse(RoundTrips(steady), RoundTrips(paused))));

        static Spread RoundTrips(Comparison runs) => new(runs.Ours.Select(run => run.Load.P50Ms / RoundTrip.TotalMilliseconds));
    }

    // The JIT compiler needs this time, because it shares the processor with the load.
    private Task<RealRun> WarmUpAsync() => ours.RunAsync(new(RealOperation.Mix, options.IsQuick ? 15 : 45));

    private async Task<Action> MeasureIdleAsync()
    {
        await Task.Delay(Settling);
        var before = (Ours: ours.CpuSeconds, Etcd: etcd.CpuSeconds);
        await Task.Delay(IdleTime);
        var cpu = (Ours: (ours.CpuSeconds - before.Ours) / IdleTime.TotalSeconds, Etcd: (etcd.CpuSeconds - before.Etcd) / IdleTime.TotalSeconds);
        var bytes = (Ours: ours.ResidentBytes, Etcd: etcd.ResidentBytes);
        return () =>
        {
            Console.WriteLine($"idle: a replica has {bytes.Ours / 1e6:0} MB, and a member of etcd {bytes.Etcd / 1e6:0} MB");
            Console.WriteLine($"idle: all replicas use {100 * cpu.Ours:0.0} % of a core, and all members of etcd {100 * cpu.Etcd:0.0} %");
            new Figure("idle_rss_vs_etcd", "x", "<=2").Print(bytes.Ours / bytes.Etcd);
        };
    }

    // The systems take turns, so that other work on the machine affects both. Each load has code of its own to compile, so the first rounds do not count.
    private async Task<Comparison> CompareAsync(string name, RealOrder order, RealSystem? echo = null)
    {
        var runs = new Comparison([], []);
        for (var round = -WarmUpRounds; round < options.Rounds(full: 5, quick: 3); round++)
        {
            var (mine, theirs) = (await (echo ?? ours).RunAsync(order), await etcd.RunAsync(order));
            if (round < 0) continue;
            runs.Ours.Add(mine);
            runs.Etcd.Add(theirs);
        }

        Print(echo is null ? "Membership" : "echo", runs.Ours);
        Print("etcd", runs.Etcd);
        return runs;

        void Print(string system, List<RealRun> rounds)
        {
            Console.WriteLine(
                $"| {name} | {system} | {Of(run => run.Load.PerSecond).ToText()} | {Of(run => run.Load.P50Ms).ToText("0.00")} | {Of(run => run.Load.P99Ms).ToText("0.00")} "
                + $"| {Of(run => run.ServersCpu).Median:0} | {Of(run => run.ClientsCpu).Median:0} "
                + $"| {rounds.Sum(run => run.Load.Failed)} {rounds.Find(run => run.Load.Failed > 0)?.Load.FirstFailure} |");

            Spread Of(Func<RealRun, double> of) => new(rounds.Select(of));
        }
    }

    private sealed record Comparison(List<RealRun> Ours, List<RealRun> Etcd)
    {
        public Spread Ratio(Func<Load.LoadResult, double> of) => new(Ours.Zip(Etcd, (mine, theirs) => of(mine.Load) / of(theirs.Load)));
    }
}
