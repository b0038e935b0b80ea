using System.Net;
using System.Security.Cryptography;
using System.Text;
using Membership.Client;
using Membership.Protocol.Signing;
using Membership.Protocol.Tokens;
using Membership.Registry.Tests.Handlers;
using Membership.Registry.Tests.Web;
using Membership.Replication.Offline;
using Membership.Web;
using Membership.Web.Machines;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Tests.Machines;

/// <summary>Hosts that each have their own replica and their own <see cref="MachineRouteOptions"/>, with real machine clients.</summary>
internal sealed class InventoryWorld(params MachineRouteOptions[] hosts) : IAsyncDisposable
{
    private readonly ClusterSecret _secret = new(new byte[ClusterSecret.Bytes]);
    private readonly TestFolder _folder = new();
    private readonly Dictionary<int, (MachineClient Client, NodeKey Key)> _machines = [];
    private readonly List<SignedService> _services = [];
    private int _files;

    /// <summary>The fleet that <c>record-fleet.sh</c> has enrolled with 2.0.0, in the range 10.8.0.0/24.</summary>
    public static Backup FormerFleet => Backup.Read(Path.Combine(SourceTree.Root, "tests", "Golden", "2.0.0", "fleet.backup"));

    /// <summary>The state version that the replicas hold from their next start; null for none.</summary>
    public uint? Hold { get; set; }

    /// <summary>Drives the timers of the machines that start later. Their date is always real.</summary>
    public TimeProvider MachineTime { get; set; } = TimeProvider.System;

    public LogLines Log { get; } = new();

    public ReplicaGroup Group { get; private set; } = null!;

    public IMembership Admin => AdminAt(0);

    public IReadOnlyCollection<int> Machines => _machines.Keys;

    public MachineClient this[int machine] => _machines[machine].Client;

    public static MachineRouteOptions Serving(string? range) => new() { AddressRange = range is null ? null : IPNetwork.Parse(range) };

    public static PublicKey KeyOf(int machine)
    {
        using var key = NewKey(machine);
        return key.PublicKey;
    }

    public IMembership AdminAt(int host) => _services[host].Services.GetRequiredService<IMembership>();

    /// <summary>Starts a new cluster, which is empty or restored from a backup.</summary>
    public async Task<InventoryWorld> StartAsync(Backup? backup = null)
    {
        await StopAsync();
        var cluster = $"cluster-{++_files}";
        Group = new(null, hosts.Length, clusterId: cluster) { PeerKey = null, Configure = options => options.HoldStateVersion = Hold };
        foreach (var id in backup is null ? [] : Group.Addresses.Select(static replica => replica.Id))
            await Restore.IntoAsync(backup!, Group.FolderOf(id), new(cluster, id, Group.Addresses, null), new() { IsSecretNew = true });
        await ServeAsync(bootstrap: backup is null);
        return this;
    }

    /// <summary>Restarts all hosts. The machines don't know their new addresses.</summary>
    public async Task RestartAsync()
    {
        await StopServicesAsync();
        await Group.StopAllAsync();
        await ServeAsync(bootstrap: false);
    }

    public async Task<Backup> BackUpAsync() => Backup.Write(await Group["r1"].ReadAsync(), _folder[$"backup-{++_files}"]);

    public async Task<NetworkId> AddNetworkAsync(string name) => (await Admin.CreateNetworkAsync(new() { Name = name, Enterprise = true })).Require().Network;

    public async Task<string> CreateKeyAsync(NetworkId network, NewJoinKey? terms = null) =>
        (await Admin.CreateJoinKeyAsync(network, (terms ?? new()) with { Enrols = true })).Require().Key;

    public async Task<List<MemberInfo>> MembersAsync(NetworkId network) => await Admin.EnumerateNodesAsync(network).ToListAsync();

    /// <summary>Starts or restarts the machine with this number, which determines its key. It keeps its saved state.</summary>
    public async Task<MachineClient> RunAsync(int machine, string? joinKey, string? hostName = null, int host = 0)
    {
        var saved = await StopAsync(machine);
        var key = NewKey(machine);
        var options = new MachineClientOptions
        {
            Hosts = [_services[host].Address], JoinKey = joinKey, HostName = hostName, SavedState = saved, TimeProvider = MachineTime,
        };
        _machines[machine] = (new(key, options), key);
        return this[machine];
    }

    /// <summary>Runs a machine with a new join key, until its own record has that network.</summary>
    public async Task<NodeId> EnrolAsync(int machine, NetworkId network, string? hostName = null, NewJoinKey? terms = null, int host = 0)
    {
        await RunAsync(machine, await CreateKeyAsync(network, terms), hostName, host);
        return (await SeeAsync(machine, state => state.IsCurrent && state.Networks.Any(own => own.Network == network))).Node!.Value;
    }

    public async Task<MachineState> SeeAsync(int machine, Func<MachineState, bool> condition)
    {
        using var limit = new CancellationTokenSource(Wait.Limit);
        try
        {
            return await this[machine].ReadChangesAsync(limit.Token).FirstAsync(condition);
        }
        catch (OperationCanceledException e)
        {
            throw new TimeoutException($"Machine {machine} stays at {this[machine].Current.Failure?.Message} {this[machine].Current.ToJson()}\n{Log.Text}", e);
        }
    }

    /// <summary>Returns what <c>health</c> would advise about each host's range.</summary>
    public async Task<List<string>> AdviceAsync() =>
        [.. (await Group["r1"].ClusterStatusAsync()).Select(static replica => replica.Machines?.Advice).OfType<string>()];

    public async ValueTask DisposeAsync()
    {
        foreach (var machine in Machines.ToList()) await StopAsync(machine);
        await StopAsync();
        _folder.Dispose();
        _secret.Dispose();
    }

    private static NodeKey NewKey(int machine) => NodeKey.FromSeed(SHA256.HashData(Encoding.UTF8.GetBytes($"machine-{machine}")));

    private async Task<MachineState?> StopAsync(int machine)
    {
        if (!_machines.Remove(machine, out var running)) return null;
        await running.Client.DisposeAsync();
        running.Key.Dispose();
        return running.Client.Current;
    }

    // As in a real host, each replica reports the options of its routes before any host runs.
    private async Task ServeAsync(bool bootstrap)
    {
        var replicas = await Task.WhenAll(Group.Addresses.Select(replica => Group.StartAsync(replica.Id, bootstrap)));
        await Group.ReadyAsync();
        foreach (var (replica, options) in replicas.Zip(hosts)) replica.MachineHost.Add(new HostOptions(options).Describe);
        foreach (var (replica, options) in replicas.Zip(hosts))
        {
            _services.Add(await SignedService.StartAsync(
                services =>
                {
                    services.AddSingleton(replica).AddSingleton<ILoggerFactory>(Log).AddAuthorization().AddAuthentication().AddNodeSignatures();
                    services.AddMembershipRegistry(new() { EndPoint = new(IPAddress.Loopback, 0) }, _secret);
                },
                web => web.MapMembershipMachines(options)));
        }
    }

    private async Task StopServicesAsync()
    {
        foreach (var service in _services) await service.DisposeAsync();
        _services.Clear();
    }

    private async Task StopAsync()
    {
        await StopServicesAsync();
        if (Group is not null) await Group.DisposeAsync();
    }
}
