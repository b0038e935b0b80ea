using System.Diagnostics;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.Real;

/// <summary>Restarts all hosts with the main fleet, and compares their first 10 s with their steady rate. Each build starts from the same data.</summary>
internal static class WarmUpBenchmark
{
    private static readonly RealOrder Mix = new(RealOperation.Mix);

    private static readonly Dictionary<string, string> NoProfile = new() { ["System.Runtime.TieredPGO"] = "false" };

    public static async Task<int> RunAsync(Options options)
    {
        await using var stage = new Stage(options);
        var hosts = await stage.StartReplicasAsync(Fleet.Main, HostBuild.Plain with { Settings = NoProfile });
        await hosts.StopAllAsync();
        foreach (var data in hosts.Ids.Select(hosts.DataOf)) Directory.Move(data, $"{data}.seeded");
        var starts = FindBuilds(options).ToDictionary(build => build, _ => new List<Start>());
        for (var round = 0; round < options.Rounds(full: 3, quick: 1); round++)
        {
            foreach (var ((name, build), runs) in starts) runs.Add(await RestartAsync(options, hosts, name, build));
        }

        foreach (var ((name, _), runs) in starts)
        {
            new Figure($"first_answer_{name}", "s").Print(new Spread(runs.Select(run => run.Seconds)));
            new Figure($"first_10_s_{name}", "1/s").Print(new Spread(runs.Select(run => run.First)));
            new Figure($"steady_{name}", "1/s").Print(new Spread(runs.Select(run => run.Steady)));
            new Figure($"first_10_s_p99_{name}", "ms").Print(new Spread(runs.Select(run => run.FirstP99Ms)));
            new Figure($"steady_p99_{name}", "ms").Print(new Spread(runs.Select(run => run.SteadyP99Ms)));
            new Figure($"first_10_s_vs_steady_{name}", "x").Print(new Spread(runs.Select(run => run.First / run.Steady)));
        }

        return 0;
    }

    // A quick run leaves out the two halves of the manual's settings.
    private static IEnumerable<(string Name, HostBuild Build)> FindBuilds(Options options)
    {
        var precompiled = Environment.GetEnvironmentVariable("MEMBERSHIP_PRECOMPILED_HOST");
        var native = HostBuild.Native;
        List<(string Name, HostBuild Build)> builds = [("defaults", HostBuild.Plain)];
        var wantsHalves = !options.IsQuick || options.HasSelection;
        if (wantsHalves) builds.Add(("no_pgo", HostBuild.Plain with { Settings = NoProfile }));
        if (wantsHalves && precompiled is not null) builds.Add(("precompiled", HostBuild.Plain with { Program = precompiled }));
        if (precompiled is not null) builds.Add(("manual", new(precompiled, NoProfile)));
        if (native is not null) builds.Add(("native", native));
        return builds.Where(build => options.Wants(build.Name));
    }

    private static async Task<Start> RestartAsync(Options options, ReplicaGroup hosts, string name, HostBuild build)
    {
        foreach (var data in hosts.Ids.Select(hosts.DataOf)) await ChildProcess.RunAsync("cp", "-a", $"{data}.seeded", data);
        await ChildProcess.RunAsync("sync");
        hosts.Build = build;
        var clock = Stopwatch.StartNew();
        await hosts.FoundAsync();
        await Task.WhenAll(hosts.Processes.Select(host => host.AskAsync<bool>("read")));
        var seconds = clock.Elapsed.TotalSeconds;
        var callers = Stage.CallersIn(name, hosts, Fleet.Main);
        var first = await callers.Run(Mix with { Seconds = 10 });
        await Turns.WarmUpAsync(callers, Mix);
        var steady = await callers.Run(Mix with { Seconds = options.Run.TotalSeconds });
        await hosts.StopAllAsync();
        foreach (var id in hosts.Ids) hosts.Wipe(id);
        return new(seconds, first.RateWithoutFailures(), steady.RateWithoutFailures(), first.P99Ms, steady.P99Ms);
    }

    /// <summary>The seconds until all hosts answer a linearizable read, and the rates afterwards.</summary>
    private sealed record Start(double Seconds, double First, double Steady, double FirstP99Ms, double SteadyP99Ms);
}
