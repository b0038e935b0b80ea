using System.Diagnostics;
using System.Globalization;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Load;
using Membership.Benchmarks.Replicas;

namespace Membership.Benchmarks.Etcd;

/// <summary>Members of etcd on loopback in the default configuration, and a process with clients.</summary>
internal sealed class EtcdGroup : IAsyncDisposable
{
    // The shell prints the id of the member's process. It ends the member when its own input ends, so no member outlives a killed benchmark.
    private const string Wrapper = "\"$0\" \"$@\" </dev/null 2>/dev/null & echo $!; while read -r _; do :; done; kill -9 $!; wait 2>/dev/null";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(10);

    private readonly DirectoryInfo _folder;
    private readonly GroupSetup _setup;
    private readonly MemberPorts[] _ports;
    private readonly List<(Process Shell, int Id)> _members = [];
    private readonly List<DelayRelay> _relays = [];
    private ChildProcess? _clients;

    private EtcdGroup(int members, DirectoryInfo folder, GroupSetup setup)
    {
        (_folder, _setup) = (folder, setup);
        var isDistant = setup.RoundTrip > TimeSpan.Zero;
        _ports = [.. FreePorts.Take(4 * members).Chunk(4).Select(ports => new MemberPorts(ports[0], ports[isDistant ? 1 : 0], ports[2], ports[3]))];
        if (isDistant) _relays.AddRange(_ports.Select(ports => new DelayRelay(ports.Peers, ports.PeersListen, setup.RoundTrip)));
    }

    /// <summary>The installed version, such as <c>etcd 3.5.30</c>; null when etcd is not installed.</summary>
    public static string? Version { get; } = FindVersion();

    public int[] ClientPorts => [.. _ports.Select(ports => ports.Clients)];

    public int[] ProcessIds => [.. _members.Select(member => member.Id)];

    /// <summary>Starts new members, and writes the given number of keys.</summary>
    public static async Task<EtcdGroup> StartAsync(Options options, GroupSetup? setup = null, int? members = null, int keys = EtcdClient.StandingKeys)
    {
        var group = new EtcdGroup(members ?? options.Voters, options.MakeFolder(), setup ?? new());
        group.Start();
        using var client = await group.ConnectAsync();
        await client.FillAsync(keys);
        return group;
    }

    /// <summary>Performs one run against the current leader.</summary>
    public async Task<LoadResult> RunAsync(EtcdOperation operation, int clients, TimeSpan length)
    {
        if (_clients is null) await (_clients = ChildProcess.Start("etcd clients", EtcdLoad.Mode, new())).ReadyAsync<bool>();
        return await _clients.AskAsync<LoadResult>("load", new EtcdOrder(operation, clients, length.TotalSeconds, await LeaderPortAsync()));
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

    /// <summary>Starts all members without waiting for them.</summary>
    public void Start()
    {
        for (var i = 0; i < _ports.Length; i++)
        {
            var shell = Process.Start(new ProcessStartInfo("sh", ["-c", Wrapper, "etcd", .. ArgumentsOf(i)]) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
            _members.Add((shell, int.Parse(shell.StandardOutput.ReadLine()!, CultureInfo.InvariantCulture)));
        }
    }

    /// <summary>Kills all members with SIGKILL.</summary>
    public async Task KillAsync()
    {
        foreach (var (shell, _) in _members)
        {
            shell.StandardInput.Close();
            await shell.WaitForExitAsync();
            shell.Dispose();
        }

        _members.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        if (_clients is not null) await _clients.DisposeAsync();
        await KillAsync();
        _relays.ForEach(relay => relay.Dispose());
        _folder.Delete(recursive: true);
    }

    private static string? FindVersion()
    {
        try
        {
            using var etcd = Process.Start(new ProcessStartInfo("etcd", ["--version"]) { RedirectStandardOutput = true })!;
            var version = etcd.StandardOutput.ReadLine();
            etcd.StandardOutput.ReadToEnd();
            etcd.WaitForExit();
            return version?.Replace(" Version:", "", StringComparison.Ordinal);
        }
        catch (System.ComponentModel.Win32Exception)
        {
            return null;
        }
    }

    private List<string> ArgumentsOf(int index)
    {
        var (name, ports) = (ReplicaPlan.IdOf(index), _ports[index]);
        List<string> arguments =
        [
            "--name", name, "--data-dir", Path.Combine(_folder.FullName, name),
            "--listen-client-urls", Url(ports.Clients), "--advertise-client-urls", Url(ports.Clients),
            "--listen-peer-urls", Url(ports.PeersListen), "--initial-advertise-peer-urls", Url(ports.Peers),
            "--initial-cluster", string.Join(',', _ports.Select((member, i) => $"{ReplicaPlan.IdOf(i)}={Url(member.Peers)}")),
            "--initial-cluster-state", "new", "--logger", "zap", "--log-level", "error",
        ];
        if (_setup.Tls is not { } tls) return arguments;
        foreach (var side in new[] { "--", "--peer-" })
        {
            arguments.AddRange(
                $"{side}cert-file", tls.CertificateOf(name), $"{side}key-file", tls.KeyOf(name), $"{side}trusted-ca-file", tls.Authority, $"{side}client-cert-auth");
        }

        // With HTTP on another port, etcd serves gRPC with its own server, which is faster than that for HTTP. Version 3.4 may lack this flag.
        if (!Version!.StartsWith("etcd 3.4.", StringComparison.Ordinal)) arguments.AddRange("--listen-client-http-urls", Url(ports.Http));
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

    private sealed record MemberPorts(int Peers, int PeersListen, int Clients, int Http);
}
