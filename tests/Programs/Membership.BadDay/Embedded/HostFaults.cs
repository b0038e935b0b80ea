using Membership.Benchmarks.Infrastructure;

namespace Membership.BadDay.Embedded;

/// <summary>Injects faults into the hosts' processes, links and disks. It needs root, and a network namespace of its own.</summary>
internal sealed class HostFaults(Hosts hosts) : IDisposable
{
    public static readonly TimeSpan SlowFlush = TimeSpan.FromMilliseconds(600);

    private const string LogThread = "Membership log";

    private readonly DelayRelay[] _relays = hosts.HasRelays ? [.. hosts.All.SelectMany(RelaysOf)] : [];
    private readonly List<Func<Task>> _repairs = [];

    public Task KillAsync(HostProcess host)
    {
        _repairs.Add(() => hosts.StartAsync(host));
        return host.KillAsync();
    }

    public void Pause(HostProcess host)
    {
        host.Process!.Signal(UnixSignal.Stop);
        OnRepair(() => host.Process.Signal(UnixSignal.Continue));
    }

    /// <summary>Drops the packets to the host's replication ports. Its own connections still work.</summary>
    public Task DropInboundAsync(HostProcess host) => FilterAsync($"tcp dport {PortsOf([host])} drop");

    /// <summary>Drops the host's packets to the other replication ports. The other hosts' connections to it still work.</summary>
    public Task DropOutboundAsync(HostProcess host) => FilterAsync($"meta skgid {hosts.GroupOf(host)} tcp dport {PortsOf(hosts.All.Except([host]))} drop");

    /// <summary>Restarts the host with a clock that is five minutes fast.</summary>
    public Task SkewClockAsync(HostProcess host)
    {
        _repairs.Add(() => hosts.RestartAsync(host, clockError: default));
        return hosts.RestartAsync(host, TimeSpan.FromMinutes(5));
    }

    /// <summary>Keeps new requests from the host, as a load balancer's health check does.</summary>
    public Task TakeOutOfServiceAsync(HostProcess host)
    {
        host.Serving = null;
        OnRepair(() => host.Serving = host.Process);
        return FilterAsync($"tcp dport {host.Http.Port} tcp flags syn reject with tcp reset");
    }

    // Only the log's thread is traced, so that the host's other system calls keep their speed.
    public void SlowDisk(HostProcess host)
    {
        var thread = Directory.GetDirectories($"/proc/{host.Process!.Id}/task").Single(IsLogThread);
        string[] delay = ["-e", "trace=fdatasync", "-e", $"inject=fdatasync:delay_enter={SlowFlush.TotalMicroseconds:0}"];
        var strace = ChildProcess.Start(["strace", "-qq", .. delay, "-p", Path.GetFileName(thread)]);
        _repairs.Add(async () =>
        {
            await strace.DisposeAsync();
            if (!strace.Log.Contains("DELAYED", StringComparison.Ordinal)) throw new InvalidOperationException($"No flush was delayed:\n{strace.Log}");
        });
    }

    public void Delay(TimeSpan roundTrip)
    {
        foreach (var relay in _relays) relay.RoundTrip = roundTrip;
        OnRepair(() => Array.ForEach(_relays, relay => relay.RoundTrip = TimeSpan.Zero));
    }

    /// <summary>Ends all faults.</summary>
    public async Task RepairAsync()
    {
        foreach (var repair in _repairs) await repair();
        _repairs.Clear();
    }

    public void Dispose() => Array.ForEach(_relays, relay => relay.Dispose());

    private static DelayRelay[] RelaysOf(HostProcess host) =>
        [new(host.Ports.Raft.Port, host.Relayed.Raft.Port, TimeSpan.Zero), new(host.Ports.Peer.Port, host.Relayed.Peer.Port, TimeSpan.Zero)];

    private static string PortsOf(IEnumerable<HostProcess> all) =>
        $"{{ {string.Join(", ", all.Select(host => $"{host.Ports.Raft.Port}, {host.Ports.Peer.Port}"))} }}";

    private static bool IsLogThread(string task)
    {
        try
        {
            return File.ReadAllText(Path.Combine(task, "comm")).TrimEnd() == LogThread;
        }
        catch (IOException)
        {
            // The thread has exited.
            return false;
        }
    }

    private void OnRepair(Action repair) => _repairs.Add(() =>
    {
        repair();
        return Task.CompletedTask;
    });

    private Task<string> FilterAsync(string rule)
    {
        var table = $"inet fault{_repairs.Count}";
        _repairs.Add(() => ChildProcess.RunAsync("nft", $"delete table {table}"));
        return ChildProcess.RunAsync("nft", $"add table {table}; add chain {table} out {{ type filter hook output priority 0; }}; add rule {table} out {rule}");
    }
}
