using System.Diagnostics;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Replicas;

namespace Membership.Benchmarks.Etcd;

/// <summary>Members of etcd on loopback in the default configuration.</summary>
internal sealed class EtcdGroup : ProcessCluster
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(10);

    private readonly GroupSetup _setup;
    private readonly int[] _httpPorts;
    private readonly List<DelayRelay> _relays = [];

    // The members know one another at the ports for Raft. If relays have these ports, the members listen at the ports for peers.
    public EtcdGroup(int members, DirectoryInfo folder, GroupSetup setup)
        : base(Enumerable.Range(0, members).Select(ReplicaPlan.IdOf), folder.FullName)
    {
        (_setup, _httpPorts, ProcessIds) = (setup, [.. LoopbackPorts.Take(members).Select(address => address.Port)], new int[members]);
        Launcher = launch => BoundProgram.Start([.. Prefix, "etcd", .. launch.Arguments]);
        if (IsDistant) _relays.AddRange(Ids.Select(PortsOf).Select(ports => new DelayRelay(ports.Raft.Port, ports.Peer.Port, setup.RoundTrip)));
    }

    /// <summary>The version on the path, such as <c>etcd 3.5.30</c>.</summary>
    public static string Version => field ??= FindVersion();

    /// <summary>The command that runs each member.</summary>
    public string[] Prefix { get; init; } = [];

    public int[] ClientPorts => [.. Ids.Select(id => PortsOf(id).Wire.Port)];

    public int[] ProcessIds { get; }

    private bool IsDistant => _setup.RoundTrip > TimeSpan.Zero;

    /// <summary>Starts new members, and writes the given number of keys.</summary>
    public static async Task<EtcdGroup> StartAsync(Options options, int keys, GroupSetup? setup = null, int? members = null)
    {
        var group = new EtcdGroup(members ?? options.Voters, options.MakeFolder(), setup ?? new());
        await group.StartMembersAsync();
        using var client = await group.ConnectAsync();
        await client.FillAsync(keys);
        return group;
    }

    /// <summary>Opens a connection to the leader.</summary>
    public async Task<EtcdClient> ConnectAsync() => await EtcdClient.ConnectAsync(await LeaderPortAsync(), _setup.Tls);

    /// <summary>Returns the client port of the leader.</summary>
    public async Task<int> LeaderPortAsync()
    {
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < Limit; await Task.Delay(PollPause))
        {
            foreach (var port in ClientPorts)
            {
                if (await LeadsAsync(port)) return port;
            }
        }

        throw new TimeoutException("No member of etcd leads.");
    }

    /// <summary>Starts all members without waiting until they serve.</summary>
    public async Task StartMembersAsync(params string[] more)
    {
        for (var index = 0; index < Ids.Count; index++) await StartMemberAsync(index, more);
    }

    public async Task StartMemberAsync(int index, params string[] more)
    {
        Launch(Ids[index], [.. ArgumentsOf(index), .. more]);
        ProcessIds[index] = await BoundProgram.ReadIdAsync(ProcessOf(Ids[index]));
    }

    public override async ValueTask DisposeAsync()
    {
        // A killed shell would leave its member running.
        await StopAllAsync();
        _relays.ForEach(relay => relay.Dispose());
        await base.DisposeAsync();
    }

    private static string FindVersion()
    {
        var lines = ChildProcess.RunAsync("etcd", "--version").GetAwaiter().GetResult().Split('\n');
        return lines.First(line => line.StartsWith("etcd ", StringComparison.Ordinal)).Replace(" Version:", "", StringComparison.Ordinal);
    }

    private List<string> ArgumentsOf(int index)
    {
        var (name, ports) = (Ids[index], PortsOf(Ids[index]));
        List<string> arguments =
        [
            "--name", name, "--data-dir", DataOf(name),
            "--listen-client-urls", Url(ports.Wire.Port), "--advertise-client-urls", Url(ports.Wire.Port),
            "--listen-peer-urls", Url((IsDistant ? ports.Peer : ports.Raft).Port), "--initial-advertise-peer-urls", Url(ports.Raft.Port),
            "--initial-cluster", string.Join(',', Ids.Select(id => $"{id}={Url(PortsOf(id).Raft.Port)}")),
            "--initial-cluster-state", "new", "--logger", "zap", "--log-level", "error",
        ];
        if (_setup.Tls is not { } tls) return arguments;
        foreach (var side in new[] { "--", "--peer-" })
        {
            arguments.AddRange(
                $"{side}cert-file", tls.CertificateOf(name), $"{side}key-file", tls.KeyOf(name), $"{side}trusted-ca-file", tls.Authority, $"{side}client-cert-auth");
        }

        // With HTTP on another port, etcd serves gRPC with its own server, which is faster than that for HTTP. Version 3.4 may lack this flag.
        if (!Version.StartsWith("etcd 3.4.", StringComparison.Ordinal)) arguments.AddRange("--listen-client-http-urls", Url(_httpPorts[index]));
        return arguments;

        string Url(int port) => $"{(_setup.Tls is null ? "http" : "https")}://127.0.0.1:{port}";
    }

    private async Task<bool> LeadsAsync(int port)
    {
        try
        {
            using var client = await EtcdClient.ConnectAsync(port, _setup.Tls);
            return await client.LeadsAsync().WaitAsync(Limit);
        }
        catch (Exception e) when (e is IOException or System.Net.Sockets.SocketException)
        {
            return false;
        }
    }
}
