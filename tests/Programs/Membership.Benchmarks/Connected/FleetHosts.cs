using System.Diagnostics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Replicas;
using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.Benchmarks.Connected;

/// <summary>Web hosts with the routes for machines, TLS on every port, and the default limits and timeouts.</summary>
internal sealed class FleetHosts : ProcessCluster, IConnectedServers
{
    private static readonly string Program = Environment.GetEnvironmentVariable("MEMBERSHIP_FLEET_HOST") is { Length: > 0 } other
        ? other
        : ChildProcess.Built("Membership.FleetHost");

    private readonly CertificateFolder _tls;
    private readonly X509Certificate2Collection _authorities = [];
    private readonly MembershipClient _admin;
    private readonly List<NetworkId> _networks = [];

    private FleetHosts(Options options, CertificateFolder tls)
        : base(Enumerable.Range(0, options.Voters).Select(ReplicaPlan.IdOf), options.MakeFolder().FullName)
    {
        (_tls, ProcessIds, ClientPorts) = (tls, new int[Ids.Count], [.. LoopbackPorts.Take(Ids.Count).Select(address => address.Port)]);
        Launcher = launch => ChildProcess.Start([.. Cores.OfServers, Program, .. launch.Arguments], logFile: $"{DataOf(launch.Id)}.log");
        _authorities.ImportFromPemFile(tls.Authority);
        _admin = ConnectTo();
    }

    public int[] ClientPorts { get; }

    public int[] ProcessIds { get; }

    public static async Task<FleetHosts> StartAsync(Options options, CertificateFolder tls)
    {
        var hosts = new FleetHosts(options, tls);
        for (var host = 0; host < hosts.Ids.Count; host++) await hosts.StartAsync(host);
        (await hosts._admin.DeclareValueAsync(new("endpoint") { Readers = ValueAccess.Peers, Writers = ValueAccess.Holder })).Require();
        return hosts;
    }

    public async Task<int> LeaderAsync()
    {
        (await _admin.GetNetworkAsync(_networks[0])).Require();
        return Ids.ToList().IndexOf((await _admin.GetStatusAsync()).Require().Leader!);
    }

    public async Task<string> AddGroupAsync()
    {
        _networks.Add((await _admin.CreateNetworkAsync(new() { Name = $"group-{_networks.Count}" })).Require().Network);
        var key = new NewJoinKey { Enrols = true, Uses = NewJoinKey.Unlimited, Expiry = Expiry.Never, NodeLifetime = ConnectedClient.Lease };
        return (await _admin.CreateJoinKeyAsync(_networks[^1], key)).Require().Key;
    }

    public async Task<Func<Task>> AddMemberAsync(int group)
    {
        using var key = NodeKey.FromSeed(RandomNumberGenerator.GetBytes(NodeKey.SeedBytes));
        var node = (await _admin.RegisterNodeAsync(key.PublicKey)).Require().Node;
        (await _admin.SetMemberAsync(_networks[group], node, Role.Member)).Require();
        return async () => (await _admin.KickMemberAsync(_networks[group], node)).Require();
    }

    public Task CrashAsync(int server) => KillAsync(Ids[server]);

    /// <summary>Restarts one host after the other, each as soon as the previous one has caught up.</summary>
    public async Task RedeployAsync()
    {
        foreach (var (host, id) in Ids.Index())
        {
            await StopAsync(id);
            await StartAsync(host);
            await using var own = ConnectTo(id);
            for (var clock = Stopwatch.StartNew(); await own.GetNetworkAsync(_networks[0]) is not { Code: Code.Ok };)
            {
                if (clock.Elapsed > ConnectedFleet.RecoveryMax) throw new TimeoutException($"Host {id} does not serve.\n{LogOf(id)}");
            }
        }
    }

    public Task StartAsync(int server)
    {
        var id = Ids[server];
        string[] Certificate(string section) => [$"--{section}:CertificateFile={_tls.CertificateOf(id)}", $"--{section}:KeyFile={_tls.KeyOf(id)}"];
        Launch(id,
        [
            $"--Urls=https://127.0.0.1:{ClientPorts[server]}", "--ServesMachines=true", "--LimitsConnections=true", "--ExitsWithInput=true",
            $"--Kestrel:Certificates:Default:Path={_tls.CertificateOf(id)}", $"--Kestrel:Certificates:Default:KeyPath={_tls.KeyOf(id)}",
            $"--Membership:ClusterId={ReplicaPlan.ClusterId}", $"--Membership:ReplicaId={id}", $"--Membership:DataFolder={DataOf(id)}",
            $"--Membership:Bootstrap={!Directory.Exists(DataOf(id))}", .. Certificate("Membership:Tls"), $"--Membership:Tls:AuthorityFile={_tls.Authority}",
            .. Ids.SelectMany((other, i) => new[] { $"Id={other}", $"Raft={PortsOf(other).Raft}", $"Peer={PortsOf(other).Peer}" }
                .Select(field => $"--Membership:Replicas:{i}:{field}")),
            $"--Registry:EndPoint={PortsOf(id).Wire}", .. Certificate("Registry:Certificate"),
            $"--Registry:SecretFile={SecretFile}", $"--Registry:AdminTokensFile={TokenFile}",
        ]);
        ProcessIds[server] = ProcessOf(id).Id;
        return Task.CompletedTask;
    }

    public override async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        await base.DisposeAsync();
    }

    private MembershipClient ConnectTo(params string[] ids) =>
        Connect(ClientOptions(ReplicaPlan.ClusterId, ids) with { Tls = new() { Authorities = _authorities }, LearnsReplicas = false });
}
