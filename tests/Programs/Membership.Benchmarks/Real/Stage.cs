using Membership.Benchmarks.Etcd;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Load;
using Membership.Benchmarks.Postgres;
using Membership.Benchmarks.Replicas;
using Membership.Replication.Peers;

namespace Membership.Benchmarks.Real;

/// <summary>Starts systems with TLS and with the data of a fleet. Its disposal ends them.</summary>
internal sealed class Stage : IAsyncDisposable
{
    private readonly Stack<IAsyncDisposable> _running = [];
    private readonly Options _options;
    private readonly DirectoryInfo _folder;

    /// <summary>Writes the certificates of all servers and clients.</summary>
    public Stage(Options options, TimeSpan roundTrip = default)
    {
        _options = options;
        _folder = options.MakeFolder();
        string[] names = [.. Enumerable.Range(0, options.Voters).Select(ReplicaPlan.IdOf), .. Users, EtcdClient.Root];
        DevelopmentCertificates.Write(_folder.FullName, names, DateTimeOffset.UtcNow, TimeSpan.FromDays(1));
        Setup = new(new(_folder.FullName), roundTrip);
    }

    public GroupSetup Setup { get; }

    // User 0 only watches.
    private static IEnumerable<string> Users => Enumerable.Range(0, RealLoad.Clients + 1).Select(EtcdUser.NameOf);

    /// <summary>Starts hosts, and fills them.</summary>
    public async Task<ReplicaGroup> StartReplicasAsync(Fleet fleet, HostBuild build)
    {
        var group = Keep(new ReplicaGroup(_options, _options.Voters, Setup) { Build = build });
        await group.FoundAsync();
        await group.Processes[await group.LeaderAsync()].AskAsync<bool>("fleet", fleet);
        return group;
    }

    /// <summary>Starts hosts whose callers use <c>IMembership</c>.</summary>
    public async Task<Contender> StartHostsAsync(string name, Fleet fleet, HostBuild build) => CallersIn(name, await StartReplicasAsync(fleet, build), fleet);

    /// <summary>Starts hosts with remote nodes.</summary>
    public async Task<Contender> StartRemoteAsync(Fleet fleet)
    {
        var group = await StartReplicasAsync(fleet, HostBuild.Own);
        var plan = new RealPlan(SystemKind.Membership, [.. Enumerable.Range(0, group.Count).Select(group.WirePortOf)], Setup.Tls!, fleet);
        return await ConnectAsync("Membership", plan, group.ProcessIds, group.LeaderAsync);
    }

    /// <summary>Starts servers with remote nodes.</summary>
    public async Task<Contender> StartServersAsync(Fleet fleet, ServerBuild build)
    {
        var group = Keep(new ServerGroup(_options, _options.Voters, Setup.Tls));
        await group.StartAsync(build, "--bootstrap");
        await using (var admin = group.Connect()) await fleet.SeedAsync(admin);
        return await ConnectAsync(build.Name, new(SystemKind.Membership, group.ClientPorts, Setup.Tls!, fleet), group.ProcessIds, group.LeaderAsync);
    }

    /// <summary>Starts etcd. Returns its callers in an application, and its remote users.</summary>
    public async Task<(Contender Application, Contender Users)> StartEtcdAsync(Fleet fleet)
    {
        var group = Keep(await EtcdGroup.StartAsync(_options, EtcdUser.CountKeys(fleet), Setup));
        using (var root = await group.ConnectAsync()) await root.RequireUsersAsync(Users);
        var plan = new RealPlan(SystemKind.Etcd, group.ClientPorts, Setup.Tls!, fleet);
        return (
            await ConnectAsync(EtcdGroup.Version, plan with { IsApplication = true }, group.ProcessIds, FindLeaderAsync),
            await ConnectAsync(EtcdGroup.Version, plan, group.ProcessIds, FindLeaderAsync));

        async Task<int> FindLeaderAsync() => Array.IndexOf(group.ClientPorts, await group.LeaderPortAsync());
    }

    /// <summary>Starts PostgreSQL. Returns callers that act for all nodes, and callers that each act for one. Use the former ones first.</summary>
    public async Task<(Contender Application, Contender Nodes)> StartPostgresAsync(Fleet fleet)
    {
        var group = Keep(await PostgresGroup.StartAsync(_options, Setup.Tls!, fleet));
        var plan = new RealPlan(SystemKind.Postgres, [group.PrimaryPort], Setup.Tls!, fleet);
        return (
            await ConnectAsync(group.Version, plan with { IsApplication = true }, [.. group.ProcessIds], () => Task.FromResult(0)),
            await ConnectAsync(group.Version, plan, [.. group.ProcessIds], () => Task.FromResult(0)));
    }

    public async ValueTask DisposeAsync()
    {
        while (_running.TryPop(out var last)) await last.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    private static Contender CallersIn(string name, ReplicaGroup hosts, Fleet fleet) => new(name, hosts.ProcessIds, async load => LoadResult.Sum(
        await Task.WhenAll(hosts.Processes.Select((host, i) => host.AskAsync<LoadResult>("mix", new HostOrder(i, hosts.Count, fleet, load))))));

    private T Keep<T>(T started)
        where T : IAsyncDisposable
    {
        _running.Push(started);
        return started;
    }

    private async Task<Contender> ConnectAsync(string name, RealPlan plan, int[] servers, Func<Task<int>> findLeader)
    {
        var callers = Keep(HiddenMode.Start(RealLoad.Mode, plan));
        await callers.ReadyAsync<bool>();
        return new(name, servers, async load => await callers.AskAsync<LoadResult>("load", load with { Leader = await findLeader() }))
        {
            Callers = [callers.Id],
        };
    }
}
