using Membership.Benchmarks.Etcd;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.Real;

/// <summary>Compares the builds of the server with each other and with etcd: at rest, under the sustained load of real use, and at rest again.</summary>
internal static class ServersBenchmark
{
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(5);

    public static async Task<int> RunAsync(Options options)
    {
        if (EtcdGroup.Version is not { } version) throw new InvalidOperationException("etcd is not installed (Debian package etcd-server).");
        Console.WriteLine($"compared with {version}. Each line has min / median / max of the rounds.");
        var folder = options.MakeFolder();
        List<(string Name, RealSystem System)> all = [];
        try
        {
            var setup = RealSystem.Secure(options, folder);
            foreach (var build in ServerBuild.All) all.Add((build.Name, await RealSystem.StartServersAsync(options, setup, build)));
            all.Add(("etcd", await RealSystem.StartEtcdAsync(options, setup)));
            if (options.Wants("idle")) await RestAsync(options, all, "idle");
            if (options.Wants("mix")) await LoadAsync(options, all);
            if (options.Wants("mix") && options.Wants("idle")) await RestAsync(options, all, "idle_after_load");
            return 0;
        }
        finally
        {
            foreach (var (_, system) in all) await system.DisposeAsync();
            folder.Delete(recursive: true);
        }
    }

    private static async Task RestAsync(Options options, List<(string Name, RealSystem System)> all, string name)
    {
        await Task.Delay(Settling);
        List<double[]> cpu = [], memory = [];
        while (cpu.Count < options.Rounds(full: 5, quick: 3))
        {
            var before = all.ConvertAll(one => one.System.CpuSeconds);
            await Task.Delay(IdleTime);
            cpu.Add([.. all.Select((one, i) => 100 * (one.System.CpuSeconds - before[i]) / IdleTime.TotalSeconds)]);
            memory.Add([.. all.Select(one => one.System.ResidentBytes / 1e6)]);
        }

        Print(all, $"{name}_rss", "MB", "<=1", memory);
        Print(all, $"{name}_cpu", "%", "<=0.7", cpu);
    }

    // The first round shows a server that has just started. The JIT compiler then gets the time that it needs.
    private static async Task LoadAsync(Options options, List<(string Name, RealSystem System)> all)
    {
        Print(all, "first_mix", "1/s", aim: null, [await RoundAsync(options.Run.TotalSeconds)]);
        foreach (var (name, system) in all) await system.RunAsync(new(RealOperation.Mix, name is "native" or "etcd" ? 5 : options.IsQuick ? 20 : 45));
        List<double[]> rounds = [];
        while (rounds.Count < options.Rounds(full: 5, quick: 3)) rounds.Add(await RoundAsync(2 * options.Run.TotalSeconds));
        Print(all, "sustained_mix", "1/s", "2.5", rounds);

        async Task<double[]> RoundAsync(double seconds)
        {
            List<double> rates = [];
            foreach (var (_, system) in all) rates.Add((await system.RunAsync(new(RealOperation.Mix, seconds))).Load.RateWithoutFailures());
            return [.. rates];
        }
    }

    // Each round has one result for each system, and etcd is the last.
    private static void Print(List<(string Name, RealSystem System)> all, string figure, string unit, string? aim, List<double[]> rounds)
    {
        foreach (var (i, (name, _)) in all.Index())
        {
            new Figure($"{figure}_{name}", unit).Print(new Spread(rounds.Select(round => round[i])));
            if (i == all.Count - 1) return;
            new Figure($"{figure}_{name}_vs_etcd", "x", name == "native" ? aim : null).Print(new Spread(rounds.Select(round => round[i] / round[^1])));
        }
    }
}
