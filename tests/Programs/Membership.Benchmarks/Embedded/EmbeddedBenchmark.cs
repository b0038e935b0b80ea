using Membership.Benchmarks.Etcd;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Real;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.Embedded;

/// <summary>Measures what a host gets from <c>IMembership</c>, with the default settings of the runtime.</summary>
internal static class EmbeddedBenchmark
{
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(5);

    private static readonly (string Part, EmbeddedWork Work, int Callers, int WarmUpRounds, Figure Figure)[] Comparisons =
    [
        ("changes", EmbeddedWork.Changes, 256, 12, new("embedded_changes_vs_replica", "x")),
        ("reads", EmbeddedWork.RoleCheck, 64, 3, new("embedded_role_vs_replica", "x")),
        ("stale", EmbeddedWork.StaleRoleCheck, 1, 2, new("embedded_stale_role_vs_replica", "x")),
        ("stale", EmbeddedWork.BoundedRoleCheck, 1, 2, new("embedded_bounded_role_vs_replica", "x")),
        ("list", EmbeddedWork.StaleList, 1, 2, new("embedded_list_vs_replica", "x")),
    ];

    public static async Task<int> RunAsync(Options options)
    {
        if (Array.Exists(Comparisons, comparison => options.Wants(comparison.Part))) await CompareApisAsync(options);
        if (!options.Wants("mix") && !options.Wants("idle")) return 0;
        if (EtcdGroup.Version is { } version) await CompareWithEtcdAsync(options, version);
        else Console.WriteLine("etcd is not installed (Debian package etcd-server), so there is no comparison.");
        return 0;
    }

    private static async Task CompareApisAsync(Options options)
    {
        await using var hosts = await ReplicaGroup.StartAsync(options, new(HasRuntimeDefaults: true));
        var leader = hosts.Processes[await hosts.LeaderAsync()];
        foreach (var (_, work, callers, warmUpRounds, figure) in Comparisons.Where(comparison => options.Wants(comparison.Part)))
        {
            List<(EmbeddedRate Typed, EmbeddedRate Direct)> rounds = [];
            var order = new EmbeddedOrder(work, IsDirect: false, callers, Seconds: 1);
            while (rounds.Count < warmUpRounds + options.Rounds(full: 9, quick: 5))
                rounds.Add((await leader.AskAsync<EmbeddedRate>("embedded", order), await leader.AskAsync<EmbeddedRate>("embedded", order with { IsDirect = true })));
            rounds.RemoveRange(0, warmUpRounds);
            Console.WriteLine($"{work}: IMembership {Describe(rounds.Select(round => round.Typed))}; MembershipReplica {Describe(rounds.Select(round => round.Direct))}");
            figure.Print(new Spread(rounds.Select(round => round.Typed.PerSecond / round.Direct.PerSecond)));
        }

        static string Describe(IEnumerable<EmbeddedRate> rates) =>
            $"{new Spread(rates.Select(rate => rate.PerSecond)).Median:N0} a second, {new Spread(rates.Select(rate => rate.Bytes)).Median:N0} bytes";
    }

    private static async Task CompareWithEtcdAsync(Options options, string version)
    {
        var folder = options.MakeFolder();
        try
        {
            var setup = RealSystem.Secure(options, folder) with { HasRuntimeDefaults = true };
            await using var hosts = await RealSystem.SeedReplicasAsync(options, setup);
            await using var etcd = await RealSystem.StartEtcdAsync(options, setup, sharesConnections: true);
            await HostMix.RunAsync(hosts, new(RealOperation.Mix, options.IsQuick ? 15 : 45));
            await etcd.RunAsync(new(RealOperation.Mix, 3));
            var order = new RealOrder(RealOperation.Mix, options.Run.TotalSeconds);
            List<(double Ours, double Etcd)> rounds = [];
            while (options.Wants("mix") && rounds.Count < options.Rounds(full: 5, quick: 3))
                rounds.Add((await HostMix.RunAsync(hosts, order), (await etcd.RunAsync(order)).Load.RateWithoutFailures()));
            Print($"requests a second, beside {version}", "N0", new("embedded_mix_vs_etcd", "x", "10"), rounds);

            // The JIT compiler first finishes the code of the load.
            List<(double Ours, double Etcd)> idle = [];
            if (options.Wants("idle")) await Task.Delay(Settling);
            while (options.Wants("idle") && idle.Count < options.Rounds(full: 5, quick: 3))
            {
                var before = (Ours: CpuSeconds(hosts), Etcd: etcd.CpuSeconds);
                await Task.Delay(IdleTime);
                idle.Add((100 * (CpuSeconds(hosts) - before.Ours) / IdleTime.TotalSeconds, 100 * (etcd.CpuSeconds - before.Etcd) / IdleTime.TotalSeconds));
            }

            Print("% of a core for all idle members", "0.0", new("idle_cpu_vs_etcd", "x", "<=2"), idle);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static void Print(string what, string format, Figure figure, List<(double Ours, double Etcd)> rounds)
    {
        if (rounds.Count == 0) return;
        Console.WriteLine($"{what}: Membership {new Spread(rounds.Select(round => round.Ours)).ToText(format)}, etcd {new Spread(rounds.Select(round => round.Etcd)).ToText(format)}");
        figure.Print(new Spread(rounds.Select(round => round.Ours / round.Etcd)));
    }

    private static double CpuSeconds(ReplicaGroup hosts) => hosts.Processes.Sum(host => host.Usage().CpuSeconds);
}
