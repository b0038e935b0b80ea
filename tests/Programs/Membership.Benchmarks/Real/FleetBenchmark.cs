using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.Real;

/// <summary>The headline comparisons: hosts and servers beside etcd and PostgreSQL, all with the main fleet.</summary>
internal static class FleetBenchmark
{
    private static readonly RealOrder Mix = new(RealOperation.Mix);
    private static readonly RealOrder Changes = new(RealOperation.Changes);
    private static readonly RealOrder Renewals = new(RealOperation.Renewals);

    public static async Task<int> RunAsync(Options options)
    {
        await using var peers = new Stage(options);
        var etcd = await peers.StartEtcdAsync(Fleet.Main);
        var postgres = await peers.StartPostgresAsync(Fleet.Main);
        if (options.Wants("embedded")) await CompareHostsAsync(options, etcd.Application, postgres.Application);
        if (options.Wants("remote") || options.Wants("latency")) await CompareServersAsync(options, etcd.Users, postgres.Nodes);
        return 0;
    }

    private static async Task CompareHostsAsync(Options options, Contender etcd, Contender postgres)
    {
        postgres = await PostgresPools.ChooseAsync(postgres, Mix, Changes, Renewals);
        await using var stage = new Stage(options);
        var hosts = await stage.StartHostsAsync("hosts", Fleet.Main, HostBuild.Plain);
        var mix = await Turns.TakeAsync(options, "embedded, 90 % reads", Mix, hosts, etcd, postgres);
        mix.Compare("embedded_mix", hosts, "etcd", etcd, "8");
        mix.Compare("embedded_mix", hosts, "postgres", postgres);

        var small = await stage.StartHostsAsync("hosts with 256 nodes", Fleet.Small, HostBuild.Plain);
        var changes = await Turns.TakeAsync(options, "embedded, changes", Changes, small, hosts, postgres);
        changes.Compare("embedded_changes", hosts, "postgres", postgres, "7");
        changes.Compare("embedded_changes", hosts, "256_nodes", small, "0.9");

        var renewals = await Turns.TakeAsync(options, "embedded, renewals", Renewals, hosts, postgres);
        renewals.Compare("embedded_renewals", hosts, "postgres", postgres, "7");
    }

    private static async Task CompareServersAsync(Options options, Contender etcd, Contender postgres)
    {
        await using var stage = new Stage(options);
        var servers = await stage.StartServersAsync(Fleet.Main, ServerBuild.All[0]);
        if (options.Wants("remote"))
        {
            postgres = await PostgresPools.ChooseAsync(postgres, Mix);
            var mix = await Turns.TakeAsync(options, "remote nodes, 90 % reads", Mix, servers, etcd, postgres);
            mix.Compare("remote_mix", servers, "etcd", etcd, "2");
            mix.Compare("remote_mix", servers, "postgres", postgres);
        }

        if (!options.Wants("latency")) return;
        var events = await Turns.TakeAsync(options, "a change and its event at a follower", new(RealOperation.Event, PauseMsMax: 8), servers, etcd);
        new Figure("event_p99_vs_etcd", "x").Print(events.Ratio(servers, etcd, load => load.P99Ms));
    }
}
