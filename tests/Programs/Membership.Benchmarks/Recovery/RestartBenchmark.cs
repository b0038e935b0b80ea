using System.Diagnostics;
using Membership.Benchmarks.Etcd;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;
using Membership.Benchmarks.State;
using Membership.Client;
using Membership.Replication.Storage;

namespace Membership.Benchmarks.Recovery;

/// <summary>
/// Measures the time from the start of a killed server with a million memberships to its first linearizable read. It is a sole voter, so the time includes
/// no election with others. The builds of the server take turns with a sole member of etcd that has a million keys.
/// </summary>
internal static class RestartBenchmark
{
    private const int Mutations = 100_000;
    private const int Keys = 1_000_000;
    private const int StepsMax = 1_000;

    private static readonly string[] NoSnapshots = ["--snapshot-bytes", $"{1L << 40}"];

    public static async Task<int> RunAsync(Options options)
    {
        await using var etcd = EtcdGroup.Version is null ? null : await EtcdGroup.StartAsync(options, members: 1, keys: Keys);
        if (options.Wants("snapshot")) await MeasureAsync(options, etcd, "restart", PrepareSnapshotAsync, NoSnapshots);
        if (options.Wants("log")) await MeasureAsync(options, etcd, "restart_after_transactions", JoinInTransactionsAsync, []);
        return 0;
    }

    private static async Task MeasureAsync(Options options, EtcdGroup? etcd, string name, Func<ServerGroup, Task> prepare, string[] settings)
    {
        await using var group = new ServerGroup(options, count: 1);
        await group.StartAsync(ServerBuild.All[0], ["--bootstrap", .. settings]);
        await group.LeaderAsync();
        await prepare(group);
        await group.StopAllAsync();
        List<(ServerBuild Build, double Seconds, double CpuSeconds, double? Ratio)> runs = [];
        for (var round = 0; round < options.Rounds(full: 5, quick: 3); round++)
        {
            var theirs = etcd is null ? default(double?) : await RestartAsync(etcd);
            foreach (var build in ServerBuild.All)
            {
                var (seconds, cpu) = await RestartAsync(group, build, settings);
                runs.Add((build, seconds, cpu, seconds / theirs));
            }
        }

        foreach (var ofBuild in runs.GroupBy(run => run.Build.Name))
        {
            new Figure($"{name}_{ofBuild.Key}_s", "s").Print(new Spread(ofBuild.Select(run => run.Seconds)));
            new Figure($"{name}_{ofBuild.Key}_cpu_s", "s").Print(new Spread(ofBuild.Select(run => run.CpuSeconds)));
            if (etcd is not null) new Figure($"{name}_{ofBuild.Key}_vs_etcd", "x", "<=0.5").Print(new Spread(ofBuild.Select(run => run.Ratio!.Value)));
        }
    }

    // The log begins at the snapshot before the newest, so the folder gets two.
    private static async Task PrepareSnapshotAsync(ServerGroup group)
    {
        await group.StopAllAsync();
        var sample = Memberships.Make().Sample;
        using (var snapshots = new SnapshotStore(Path.Combine(group.DataOf(group.Ids[0]), "snapshots"), ReplicaPlan.ClusterId))
        {
            await snapshots.WriteAsync(sample.State);
            sample.Register(1);
            await snapshots.WriteAsync(sample.State);
        }

        await group.StartAsync(ServerBuild.All[0], NoSnapshots);
        await using var client = group.Connect();
        await new SeedOrder([], Mutations, 0).RunAsync(client);
    }

    // The server takes its own snapshots, at random distances.
    private static async Task JoinInTransactionsAsync(ServerGroup group)
    {
        await using var client = group.Connect();
        await new SeedOrder([], Memberships.NodeCount, Memberships.NetworkCount).RunAsync(client);
        var joins =
            from network in Enumerable.Range(1, Memberships.NetworkCount)
            from node in Enumerable.Range(2, Memberships.NodeCount - 1)
            select (Node: new NodeId((uint)node), Network: new NetworkId((ushort)network));
        foreach (var steps in joins.Chunk(StepsMax))
            (await client.RunTransactionAsync(steps.Aggregate(new Transaction(), (all, step) => all.JoinNetwork(step.Node, step.Network)))).Require();
    }

    private static async Task<(double Seconds, double CpuSeconds)> RestartAsync(ServerGroup group, ServerBuild build, string[] settings)
    {
        var clock = Stopwatch.StartNew();
        await group.StartAsync(build, settings);
        await using var client = group.Connect();
        (await client.GetMemberRoleAsync(new(Memberships.NetworkCount), new(Memberships.NodeCount))).Require();
        var result = (clock.Elapsed.TotalSeconds, ProcessUsage.Of(group.ProcessIds[0]).CpuSeconds);
        await group.StopAllAsync();
        return result;
    }

    private static async Task<double> RestartAsync(EtcdGroup etcd)
    {
        await etcd.StopAllAsync();
        var clock = Stopwatch.StartNew();
        await etcd.StartMembersAsync();
        using var client = await etcd.ConnectAsync();
        if (await client.GetAsync(Keys - 1) is { } failure) throw new InvalidOperationException(failure);
        var seconds = clock.Elapsed.TotalSeconds;
        Console.WriteLine($"{EtcdGroup.Version}: {seconds:0.00} s");
        await etcd.StopAllAsync();
        return seconds;
    }
}
