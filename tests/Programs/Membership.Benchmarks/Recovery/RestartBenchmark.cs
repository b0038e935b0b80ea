using System.Diagnostics;
using Membership.Benchmarks.Etcd;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;
using Membership.Benchmarks.State;
using Membership.State;

namespace Membership.Benchmarks.Recovery;

/// <summary>
/// Measures how long a killed replica takes to serve again after the start of its process. Its snapshot has a million memberships, and the log after
/// it has 100 000 mutations. It is a sole voter, so the time includes no election with others. A sole member of etcd with a million keys takes turns
/// with it.
/// </summary>
internal static class RestartBenchmark
{
    private const int Mutations = 100_000;
    private const int Keys = 1_000_000;
    private const long NeverBytes = 1L << 40;

    private static readonly Figure Result = new("restart_s", "s");
    private static readonly Figure Ratio = new("restart_vs_etcd", "x", "<=1", "<=0.3");

    public static async Task<int> RunAsync(Options options)
    {
        await using var group = new ReplicaGroup(options, count: 1) { SnapshotBytes = NeverBytes };
        await PreparedReplica.PrepareAsync(group, States());
        var (times, ratios) = (new List<double>(), new List<double>());
        await using var etcd = EtcdGroup.Version is null ? null : await EtcdGroup.StartAsync(options, members: 1, keys: Keys);
        var process = await PreparedReplica.StartAsync(group, revision: 1);
        await process.AskAsync<bool>("seed", new SeedOrder([], Mutations, 0));
        var revision = (await process.AskAsync<ReplicaReport>("status")).Revision;
        for (var round = 0; round < options.Rounds(full: 5, quick: 3); round++)
        {
            await group.KillAsync(group.Ids);
            var clock = Stopwatch.StartNew();
            process = await PreparedReplica.StartAsync(group, revision);
            times.Add(clock.Elapsed.TotalSeconds);
            Console.WriteLine($"round {round + 1}: {times[^1]:0.00} s, {process.Usage().CpuSeconds:0.00} s of CPU");
            if (etcd is not null) ratios.Add(times[^1] / await RestartAsync(etcd));
        }

        Result.Print(new Spread(times));
        if (etcd is not null) Ratio.Print(new Spread(ratios));
        return 0;
    }

    private static async Task<double> RestartAsync(EtcdGroup etcd)
    {
        await etcd.StopAllAsync();
        var clock = Stopwatch.StartNew();
        await etcd.StartMembersAsync();
        using var client = await etcd.ConnectAsync();
        if (await client.GetAsync(Keys - 1) is { } failure) throw new InvalidOperationException(failure);
        Console.WriteLine($"{EtcdGroup.Version}: {clock.Elapsed.TotalSeconds:0.00} s");
        return clock.Elapsed.TotalSeconds;
    }

    private static IEnumerable<MembershipState> States()
    {
        var memberships = Memberships.Make();
        yield return memberships.Sample.State;
        memberships.Sample.Register(1);
        yield return memberships.Sample.State;
    }
}
