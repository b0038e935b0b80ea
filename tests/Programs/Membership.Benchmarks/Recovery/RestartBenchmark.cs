using System.Diagnostics;
using Membership.Benchmarks.Etcd;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;
using Membership.Benchmarks.State;
using Membership.Replication.Storage;

namespace Membership.Benchmarks.Recovery;

/// <summary>
/// Measures the time from the start of a killed server with a million memberships to its first linearizable read. It is a sole voter, so the time includes
/// no election with others. The builds of the server take turns with a sole member of etcd that has a million keys. Both have
/// a snapshot, and 100 000 later changes in their logs.
/// </summary>
internal static class RestartBenchmark
{
    private const int Mutations = 100_000;
    private const int Keys = 1_000_000;

    private static readonly string[] NoSnapshots = ["--snapshot-bytes", $"{1L << 40}"];

    // A larger count would let etcd take no snapshot, because its million keys are only 7 813 entries.
    private static readonly string[] EtcdSnapshotAtOnce = ["--snapshot-count", "1"];
    private static readonly string[] NoEtcdSnapshots = ["--snapshot-count", "100000000"];

    public static async Task<int> RunAsync(Options options)
    {
        await using var etcd = await EtcdGroup.StartAsync(options, Keys, members: 1);
        await PrepareAsync(etcd);
        await using var group = new ServerGroup(options, count: 1);
        await group.StartAsync(ServerBuild.All[0], ["--bootstrap", .. NoSnapshots]);
        await group.LeaderAsync();
        await PrepareAsync(group);
        await group.StopAllAsync();
        List<(ServerBuild Build, double Seconds, double CpuSeconds, double Ratio)> runs = [];
        for (var round = 0; round < options.Rounds(full: 5, quick: 3); round++)
        {
            var theirs = await RestartAsync(etcd);
            foreach (var build in ServerBuild.All)
            {
                var (seconds, cpu) = await RestartAsync(group, build);
                runs.Add((build, seconds, cpu, seconds / theirs));
            }
        }

        foreach (var ofBuild in runs.GroupBy(run => run.Build.Name))
        {
            new Figure($"restart_{ofBuild.Key}_s", "s").Print(new Spread(ofBuild.Select(run => run.Seconds)));
            new Figure($"restart_{ofBuild.Key}_cpu_s", "s").Print(new Spread(ofBuild.Select(run => run.CpuSeconds)));
            new Figure($"restart_{ofBuild.Key}_vs_etcd", "x", "<=0.5").Print(new Spread(ofBuild.Select(run => run.Ratio)));
        }

        return 0;
    }

    // The log begins at the snapshot before the newest, so the folder gets two.
    private static async Task PrepareAsync(ServerGroup group)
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
        await new SeedOrder(Mutations, 0).RunAsync(client);
    }

    private static async Task PrepareAsync(EtcdGroup etcd)
    {
        await etcd.StopAllAsync();
        await etcd.StartMembersAsync(EtcdSnapshotAtOnce);
        await PutAsync(etcd, count: 2);
        await Wait.UntilAsync(() => Directory.GetFiles($"{etcd.DataOf(etcd.Ids[0])}/member/snap", "*.snap").Length > 0, "a snapshot of etcd");
        await etcd.StopAllAsync();
        await etcd.StartMembersAsync(NoEtcdSnapshots);
        await PutAsync(etcd, Mutations);
        await etcd.StopAllAsync();
    }

    private static async Task PutAsync(EtcdGroup etcd, int count)
    {
        using var client = await etcd.ConnectAsync();
        await Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = 256 }, async (key, _) =>
        {
            if (await client.PutAsync(key) is { } failure) throw new InvalidOperationException(failure);
        });
    }

    private static async Task<(double Seconds, double CpuSeconds)> RestartAsync(ServerGroup group, ServerBuild build)
    {
        var clock = Stopwatch.StartNew();
        await group.StartAsync(build, NoSnapshots);
        await using var client = group.Connect();
        (await client.GetMemberRoleAsync(new(Memberships.NetworkCount), new(Memberships.NodeCount))).Require();
        var result = (clock.Elapsed.TotalSeconds, ProcessUsage.CpuSecondsOf(group.ProcessIds[0]));
        await group.StopAllAsync();
        return result;
    }

    private static async Task<double> RestartAsync(EtcdGroup etcd)
    {
        await etcd.StopAllAsync();
        var clock = Stopwatch.StartNew();
        await etcd.StartMembersAsync(NoEtcdSnapshots);
        using var client = await etcd.ConnectAsync();
        if (await client.GetAsync(Keys - 1) is { } failure) throw new InvalidOperationException(failure);
        var seconds = clock.Elapsed.TotalSeconds;
        Console.WriteLine($"{EtcdGroup.Version}: {seconds:0.00} s");
        await etcd.StopAllAsync();
        return seconds;
    }
}
