using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.Real;

/// <summary>Compares the builds of the server with etcd, with the small fleet: at rest, and under the load of remote nodes.</summary>
internal static class ServersBenchmark
{
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(10);

    public static async Task<int> RunAsync(Options options)
    {
        await using var stage = new Stage(options);
        List<Contender> builds = [];
        foreach (var build in ServerBuild.All) builds.Add(await stage.StartServersAsync(Fleet.Small, build));
        var (_, etcd) = await stage.StartEtcdAsync(Fleet.Small);
        if (options.Wants("idle")) await RestAsync(options, builds, etcd);
        if (!options.Wants("mix")) return 0;
        var turns = await Turns.TakeAsync(options, "remote nodes, 90 % reads", new(RealOperation.Mix), [.. builds, etcd]);
        foreach (var build in builds) new Figure($"sustained_mix_{build.Name}_vs_etcd", "x").Print(turns.Ratio(build, etcd));
        return 0;
    }

    private static async Task RestAsync(Options options, List<Contender> builds, Contender etcd)
    {
        await Task.Delay(Settling);
        var cpu = builds.Append(etcd).ToDictionary(system => system, _ => new List<double>());
        for (var round = 0; round < options.Rounds(full: 5, quick: 3); round++)
        {
            var before = cpu.Keys.ToDictionary(system => system, system => system.ServerSeconds);
            await Task.Delay(options.Run);
            foreach (var (system, shares) in cpu) shares.Add(100 * (system.ServerSeconds - before[system]) / options.Run.TotalSeconds);
        }

        foreach (var (system, shares) in cpu)
            Console.WriteLine($"idle {system.Name}: {MegabytesOf(system):0} MB for a member, {new Spread(shares).ToText("0.0")} % of a core for all");
        foreach (var build in builds)
        {
            new Figure($"idle_rss_{build.Name}_vs_etcd", "x").Print(MegabytesOf(build) / MegabytesOf(etcd));
            new Figure($"idle_cpu_{build.Name}_vs_etcd", "x").Print(new Spread(cpu[build].Zip(cpu[etcd], (ours, theirs) => ours / theirs)));
        }
    }

    private static double MegabytesOf(Contender system) => new Spread(system.Servers.Select(id => ProcessUsage.ResidentBytesOf(id) / 1e6)).Median;
}
