using System.Diagnostics;
using Membership.Benchmarks.Etcd;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;
using Membership.Replication.Peers;

namespace Membership.Benchmarks.Connected;

/// <summary>Measures a connected fleet beside etcd: at rest, during removals and after faults. It fails if a fleet does not recover.</summary>
internal static class ConnectedBenchmark
{
    private const int Removals = 41;
    private const double HandshakesMax = 1.5;

    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Outage = TimeSpan.FromSeconds(30);

    public static async Task<int> RunAsync(Options options)
    {
        var tls = new CertificateFolder(options.MakeFolder().FullName);
        var names = Enumerable.Range(0, options.Voters).Select(ReplicaPlan.IdOf).Append(EtcdClient.Root);
        DevelopmentCertificates.Write(tls.Folder, names, DateTimeOffset.UtcNow, TimeSpan.FromDays(1));
        Result? ours, theirs;
        try
        {
            ours = options.Wants("hosts") ? await MeasureAsync("hosts", async () => await FleetHosts.StartAsync(options, tls), tls, options) : null;
            theirs = options.Wants("etcd") ? await MeasureAsync(EtcdGroup.Version, async () => await EtcdServers.StartAsync(options, tls), tls, options) : null;
        }
        finally
        {
            Directory.Delete(tls.Folder, recursive: true);
        }

        Compare("cpu", "µs/s", result => [result.Cpu]);
        Compare("memory", "KiB", result => [result.Memory]);
        Compare("removal", "ms", result => result.Removals);
        Compare("recovery", "s", result => result.Crashes);
        return ours is { IsOrderly: false } ? 1 : 0;

        void Compare(string name, string unit, Func<Result, List<double>> values)
        {
            if (ours is not null) new Figure($"connected_{name}", unit).Print(new Spread(values(ours)));
            if (theirs is not null) new Figure($"connected_{name}_etcd", unit).Print(new Spread(values(theirs)));
            if (ours is null || theirs is null) return;
            new Figure($"connected_{name}_vs_etcd", "x", "2").Print(new Spread(values(theirs)).Median / new Spread(values(ours)).Median);
        }
    }

    private static async Task<Result> MeasureAsync(string name, Func<Task<IConnectedServers>> start, CertificateFolder tls, Options options)
    {
        await using var servers = await start();
        await using var fleet = new ConnectedFleet(name, servers, tls);
        var result = await MeasureRestAsync(name, fleet, start, options);
        while (result.Removals.Count < Removals) result.Removals.Add(await fleet.TimeRemovalAsync(Random.Shared.Next(fleet.Groups)));
        Console.WriteLine($"{name}, removals: {new Spread(result.Removals).ToText("0.0")} ms");

        int[] all = [.. Enumerable.Range(0, options.Voters)];
        for (var round = 0; round < options.Rounds(full: 3, quick: 1); round++)
        {
            await CrashLeaderAsync(servers, fleet, result);
            if (servers is FleetHosts hosts && options.Wants("rolling")) await fleet.RecoverAsync("rolling restart", () => FromStartAsync(hosts.RedeployAsync));
            if (options.Wants("majority")) await fleet.RecoverAsync("end of a lost majority", () => ReplaceAsync(servers, all[1..], Outage));

            // This also spreads the clients evenly for the next round.
            if (options.Wants("restart")) await fleet.RecoverAsync("restart of all", () => ReplaceAsync(servers, all, TimeSpan.Zero));
        }

        return result;
    }

    // An empty cluster of the same age runs beside the measured one, because both systems use CPU time and grow without any client.
    private static async Task<Result> MeasureRestAsync(string name, ConnectedFleet fleet, Func<Task<IConnectedServers>> start, Options options)
    {
        await using var empty = await start();
        var (clients, clock) = (options.Clients(options.IsQuick ? 3_000 : 12_000), Stopwatch.StartNew());
        await fleet.StartAsync(clients);
        Console.WriteLine($"{name}: {clients} clients are current after {clock.Elapsed.TotalSeconds:0} s");

        // In a full run, every client renews once.
        var (busy, emptyBusy, rest) = (fleet.ServerSeconds, EmptySeconds(), options.IsQuick ? options.Run : ConnectedClient.Lease / 3);
        await Task.Delay(rest);
        var (cores, emptyCores) = ((fleet.ServerSeconds - busy) / rest.TotalSeconds, (EmptySeconds() - emptyBusy) / rest.TotalSeconds);
        var (bytes, emptyBytes) = (fleet.ServerBytes, empty.ProcessIds.Sum(ProcessUsage.ResidentBytesOf));
        Console.WriteLine($"{name} at rest: {cores:0.000} cores and {bytes >> 20} MiB. An empty cluster: {emptyCores:0.000} cores and {emptyBytes >> 20} MiB");
        return new(1e6 * (cores - emptyCores) / clients, (bytes - emptyBytes) / 1024.0 / clients);

        double EmptySeconds() => empty.ProcessIds.Sum(ProcessUsage.CpuSecondsOf);
    }

    private static async Task CrashLeaderAsync(IConnectedServers servers, ConnectedFleet fleet, Result result)
    {
        var leader = await servers.LeaderAsync();
        var crash = await fleet.RecoverAsync("leader crash", () => FromStartAsync(() => servers.CrashAsync(leader)));
        var handshakes = crash.Handshakes(IsDisplaced);
        var interrupted = crash.InterruptedBeside(servers.ClientPorts[leader]);
        Console.WriteLine($"  {crash.Before.Count(IsDisplaced)} displaced clients made {handshakes:0.00} handshakes each. Others interrupted: {interrupted}");
        result.Crashes.Add(crash.Seconds.Percentile(99));
        result.IsOrderly &= interrupted == 0 && handshakes < HandshakesMax;
        await servers.StartAsync(leader);
        await Task.Delay(Settling);

        bool IsDisplaced(ClientState client) => client.Port == servers.ClientPorts[leader];
    }

    private static async Task<long> ReplaceAsync(IConnectedServers servers, int[] some, TimeSpan absence)
    {
        await Task.WhenAll(some.Select(servers.CrashAsync));
        await Task.Delay(absence);
        return await FromStartAsync(() => Task.WhenAll(some.Select(servers.StartAsync)));
    }

    private static async Task<long> FromStartAsync(Func<Task> fault)
    {
        var start = Stopwatch.GetTimestamp();
        await fault();
        return start;
    }

    /// <param name="Cpu">The servers' CPU time per client and second, beyond that of an empty cluster.</param>
    /// <param name="Memory">The servers' resident memory per client, beyond that of an empty cluster.</param>
    private sealed record Result(double Cpu, double Memory)
    {
        /// <summary>The times until a group knows of a removal.</summary>
        public List<double> Removals { get; } = [];

        /// <summary>The times until 99 % of all clients are current after the leader's crash.</summary>
        public List<double> Crashes { get; } = [];

        /// <summary>True when each crash interrupted only the leader's clients, and those needed few handshakes.</summary>
        public bool IsOrderly { get; set; } = true;
    }
}
