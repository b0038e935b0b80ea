using System.Diagnostics;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.Real;

/// <summary>Restarts a web host with the main fleet in each build, and measures how soon it enrols machines. Each build starts from the same data.</summary>
internal static class WarmUpBenchmark
{
    private const int Machines = 10_000;
    private const int WarmUpBatches = 2;
    private const double MiB = 1 << 20;

    public static async Task<int> RunAsync(Options options)
    {
        var starts = FindBuilds().Where(build => options.Wants(build.Name)).ToDictionary(build => build, _ => new List<Start>());
        if (starts.Count == 0) throw new FormatException("No build of the sample WebApplication is published. Use compare.sh --only warmup.");
        var folder = options.MakeFolder();
        using var host = new WebHost(folder.FullName);
        try
        {
            await SeedAsync(host, starts.Keys.Last());
            for (var round = 0; round < options.Rounds(full: 3, quick: 3); round++)
            {
                foreach (var (build, runs) in starts) runs.Add(await RestartAsync(host, build));
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        var (baseline, itsRuns) = starts.First();
        foreach (var ((name, _, _), runs) in starts)
        {
            new Figure($"first_response_{name}", "s").Print(new Spread(runs.Select(run => run.FirstResponse)));
            new Figure($"enrolled_10000_{name}", "s").Print(new Spread(runs.Select(run => run.Enrolled)));
            new Figure($"enrolled_10000_{name}_vs_{baseline.Name}", "x").Print(new Spread(runs.Zip(itsRuns, (run, other) => run.Enrolled / other.Enrolled)));
            new Figure($"enrolled_10000_cpu_{name}", "s").Print(new Spread(runs.Select(run => run.CpuSeconds)));
            new Figure($"warm_{name}", "1/s").Print(new Spread(runs.Select(run => run.WarmRate)));
            new Figure($"resident_{name}", "MiB").Print(new Spread(runs.Select(run => run.ResidentBytes / MiB)));
        }

        return 0;
    }

    // The runtime reads its variables as hexadecimal, so "A" is 10 ms.
    private static IEnumerable<Build> FindBuilds()
    {
        if (Environment.GetEnvironmentVariable("MEMBERSHIP_WEB_HOST") is { } plain) yield return new("defaults", plain, []);
        if (Environment.GetEnvironmentVariable("MEMBERSHIP_PRECOMPILED_WEB_HOST") is { } precompiled)
        {
            yield return new("precompiled", precompiled, []);
            yield return new("tiering_delay", precompiled, new() { ["DOTNET_TC_CallCountingDelayMs"] = "A" });
        }

        if (Environment.GetEnvironmentVariable("MEMBERSHIP_NATIVE_WEB_HOST") is { } native)
        {
            yield return new("native", native, []);
            yield return new("native_workstation", native, new() { ["DOTNET_gcServer"] = "0" });
        }
    }

    // The first restart only warms up this process.
    private static async Task SeedAsync(WebHost host, Build build)
    {
        await using (host.Start(build.Program, build.Variables)) await host.SeedAsync(Fleet.Main);
        Directory.Move(host.Data, $"{host.Data}.seeded");
        await RestartAsync(host, build);
    }

    private static async Task<Start> RestartAsync(WebHost host, Build build)
    {
        await ChildProcess.RunAsync("cp", "-a", $"{host.Data}.seeded", host.Data);
        await ChildProcess.RunAsync("sync");
        var requests = host.Prepare(Machines);
        var clock = Stopwatch.StartNew();
        await using var process = host.Start(build.Program, build.Variables);
        await host.EnrolFirstAsync(process, requests[0]);
        var firstResponse = clock.Elapsed.TotalSeconds;
        await host.EnrolAsync(requests[1..]);
        var cold = new Start(firstResponse, clock.Elapsed.TotalSeconds, ProcessUsage.CpuSecondsOf(process.Id), ProcessUsage.ResidentBytesOf(process.Id));

        for (var batch = 0; batch < WarmUpBatches; batch++) await host.EnrolAsync(host.Prepare(Machines));
        requests = host.Prepare(Machines);
        clock.Restart();
        await host.EnrolAsync(requests);
        var warmRate = Machines / clock.Elapsed.TotalSeconds;
        await process.KillAsync();
        Directory.Delete(host.Data, recursive: true);
        return cold with { WarmRate = warmRate };
    }

    private sealed record Build(string Name, string Program, Dictionary<string, string> Variables);

    /// <summary>The seconds from the start until the first and the last cold enrolment, and the host's usage by then.</summary>
    private sealed record Start(double FirstResponse, double Enrolled, double CpuSeconds, long ResidentBytes, double WarmRate = 0);
}
