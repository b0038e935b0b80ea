using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using Membership.Client;
using Membership.FleetHost;

namespace Membership.BadDay.Embedded;

/// <summary>Three host processes with capped heaps, on loopback.</summary>
internal sealed class Hosts : IAsyncDisposable
{
    public const string Cluster = "fleet";

    private readonly string _secret = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));
    private readonly string _token = RandomNumberGenerator.GetHexString(32);
    private readonly SoakSettings _settings;
    private readonly string _folder;

    public Hosts(SoakSettings settings, string folder)
    {
        (_settings, _folder) = (settings, folder);
        Admin = Connect(All);
    }

    public HostProcess[] All { get; } = [new("a"), new("b"), new("c")];

    /// <summary>The correct time. An outage moves it forward.</summary>
    public OffsetClock Clock { get; } = new();

    /// <summary>The operator's remote client.</summary>
    public MembershipClient Admin { get; }

    /// <summary>Whether the hosts call <c>UseMembershipLimits</c>, and get only some of the CPUs.</summary>
    public bool IsForStorms { get; init; }

    /// <summary>Whether the replicas listen behind their advertised ports, so that relays can delay their traffic.</summary>
    public bool HasRelays => _settings.Faults?.Contains(nameof(Fault.Latency), StringComparison.OrdinalIgnoreCase) is true;

    /// <summary>Returns the group of a host's process in the combined fleet test. The firewall recognizes the host's packets by it.</summary>
    public int GroupOf(HostProcess host) => 2_000 + Array.IndexOf(All, host);

    public async Task StartAsync(HostProcess host, bool bootstrap = false, TimeSpan clockError = default)
    {
        Launch(host, bootstrap, clockError);
        await PutInServiceAsync(host);
    }

    public async Task RestartOneByOneAsync()
    {
        foreach (var host in All) await RestartAsync(host, clockError: default);
    }

    public async Task RestartAsync(HostProcess host, TimeSpan clockError)
    {
        await host.StopAsync();
        await StartAsync(host, clockError: clockError);
    }

    /// <summary>Kills all hosts. They come back five minutes later by their clocks.</summary>
    public async Task CutPowerAsync()
    {
        await Task.WhenAll(All.Select(host => host.KillAsync()));
        Clock.Offset += TimeSpan.FromMinutes(5);
        var clock = Stopwatch.StartNew();
        await Task.WhenAll(All.Select(host => StartAsync(host)));
        Console.WriteLine($"All hosts served reads {clock.Elapsed.TotalSeconds:0} s after the power came back.");
    }

    /// <summary>Asks a random host for its status on a new connection, as the CLI does.</summary>
    public async Task<Response> CheckHealthAsync()
    {
        await using var client = Connect(Random.Shared.GetItems(All, 1));
        var status = await client.GetStatusAsync();
        return new("", status.IsDone ? null : $"{status.Code}");
    }

    public async Task<HostProcess> FindFollowerAsync()
    {
        var leader = (await Admin.GetStatusAsync()).Require().Leader;
        return All.First(host => host.Id != leader);
    }

    /// <summary>Replaces a voter that has lost its disk.</summary>
    public async Task ReplaceAsync(HostProcess host)
    {
        await host.KillAsync();
        await RetryAsync($"the removal of {host.Id}", async () => (await Admin.RemoveReplicaAsync(host.Id)).IsDone);
        Directory.Delete(Path.Combine(_folder, host.Id), recursive: true);
        Launch(host, bootstrap: false, clockError: default);
        await RetryAsync($"the addition of {host.Id}", async () => (await Admin.AddReplicaAsync(host.Id, $"{host.Ports.Raft}", $"{host.Ports.Peer}")).IsDone);
        await PutInServiceAsync(host);
    }

    public Task WaitForEqualStatesAsync() => RetryAsync("equal digests", async () =>
    {
        var digests = new HashSet<string>();
        foreach (var host in All)
        {
            await using var client = Connect([host]);
            digests.Add((await client.GetStatusAsync()).Require().Digest);
        }

        return digests.Count == 1;
    });

    public async ValueTask DisposeAsync()
    {
        await Admin.DisposeAsync();
        await Task.WhenAll(All.Select(host => host.KillAsync()));
    }

    private static IEnumerable<int> AllowedCpus()
    {
        using var own = Process.GetCurrentProcess();
        long mask = OperatingSystem.IsLinux() ? own.ProcessorAffinity : -1;
        return Enumerable.Range(0, 64).Where(cpu => (mask >> cpu & 1) == 1);
    }

    private static async Task RetryAsync(string what, Func<Task<bool>> attempt)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        while (!await attempt())
        {
            if (timeout.IsCancellationRequested) throw new TimeoutException($"Timed out waiting for {what}.");
            await Task.Delay(200);
        }
    }

    // Like a load balancer's health check, this waits until the host can serve a linearizable read.
    private async Task PutInServiceAsync(HostProcess host)
    {
        await using var client = Connect([host]);
        await RetryAsync($"the port of {host.Id}", () => Task.FromResult(host.Process!.Log.Contains("Application started", StringComparison.Ordinal)));
        await RetryAsync($"a read at {host.Id}", async () => (await client.GetNetworkAsync(NetworkId.Backbone)).IsDone);
        host.Serving = host.Process;
    }

    public MembershipClient Connect(HostProcess[] hosts) => new(
        new() { Cluster = Cluster, Replicas = [.. hosts.Select(host => new ReplicaEndPoint("127.0.0.1", host.Ports.Wire.Port))], TimeProvider = Clock },
        ClientIdentity.AdminToken(_token));

    private void Launch(HostProcess host, bool bootstrap, TimeSpan clockError)
    {
        List<string> command =
        [
            _settings.Host, $"--Urls=http://{host.Http}", $"--ClockOffset={Clock.Offset + clockError}",
            $"--Membership:ClusterId={Cluster}", $"--Membership:ReplicaId={host.Id}", $"--Membership:Bootstrap={bootstrap}",
            $"--Membership:DataFolder={Path.Combine(_folder, host.Id)}", $"--LimitsConnections={IsForStorms}",
            $"--Membership:ElectionTimeoutMinMs={_settings.ElectionMs}", $"--Membership:ElectionTimeoutMaxMs={2 * _settings.ElectionMs}",
            $"--Registry:EndPoint={host.Ports.Wire}", $"--Registry:Secret={_secret}", $"--Registry:AdminTokens:0={_token}",
            "--Logging:LogLevel:Microsoft.Hosting.Lifetime=Information", $"--ExitsWithInput={IsForStorms}",
            .. All.Select((other, i) => $"--Membership:Replicas:{i}:Id={other.Id}"),
            .. All.Select((other, i) => $"--Membership:Replicas:{i}:Raft={other.Ports.Raft}"),
            .. All.Select((other, i) => $"--Membership:Replicas:{i}:Peer={other.Ports.Peer}"),
        ];
        if (_settings.StateBytes is { } limit) command.Add($"--Membership:StateBytesMax={limit}");
        if (HasRelays) command.AddRange([$"--Membership:RaftListenEndPoint={host.Relayed.Raft}", $"--Membership:PeerListenEndPoint={host.Relayed.Peer}"]);
        if (_settings.HasFaults) command.InsertRange(0, ["setpriv", $"--regid={GroupOf(host)}", "--clear-groups"]);
        else if (IsForStorms) command.InsertRange(0, ["taskset", "--cpu-list", string.Join(',', AllowedCpus().Take(_settings.StormCpus))]);

        // Linux divides CPU time between sessions as between containers. Otherwise, a host's GC would compete with every thread of the other hosts.
        if (IsForStorms && _settings.StormCpus < Environment.ProcessorCount) command.Insert(0, "setsid");

        // Over TCP, all machines have the loopback address.
        if (_settings is { Tcp: true, OneAddress: false })
            command.AddRange(["--Registry:NodeMutationsPerSecond=100000", "--Registry:ConnectionsPerSourceMax=10000"]);

        // In a container, the runtime gives the heap three quarters of the memory.
        var container = new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = $"{(_settings.ContainerMiB << 20) / 4 * 3:x}" };
        if (_settings.HasFaults) container["DOTNET_PROCESSOR_COUNT"] = _settings.ServerGc ? "2" : "1";
        if (_settings.ServerGc) container["DOTNET_gcServer"] = "1";
        host.Process = ChildProcess.Start([.. command], container, Path.Combine(_folder, $"{host.Id}.log"));
    }
}

/// <summary>One host, across its restarts.</summary>
internal sealed class HostProcess(string id)
{
    public string Id => id;

    public ReplicaPorts Ports { get; } = ReplicaPorts.Take();

    /// <summary>The listen addresses of a replica behind relays.</summary>
    public ReplicaPorts Relayed { get; } = ReplicaPorts.Take();

    public IPEndPoint Http { get; } = LoopbackPorts.Take(1)[0];

    public ChildProcess? Process { get; set; }

    /// <summary>The process that receives requests; null while the test has taken the host out of service.</summary>
    public ChildProcess? Serving { get; set; }

    public async Task StopAsync()
    {
        Serving = null;
        await Process!.DisposeAsync();
    }

    public Task KillAsync()
    {
        Serving = null;
        return Process?.KillAsync() ?? Task.CompletedTask;
    }
}
