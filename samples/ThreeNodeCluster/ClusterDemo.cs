using System.Collections.Immutable;
using System.Diagnostics;
using System.Security.Cryptography;
using Membership;
using Membership.Client;
using Membership.Protocol.Answers;

namespace ThreeNodeCluster;

/// <summary>Starts three hosts with embedded replicas, uses the registry, kills the leader, adds a new replica, and prints a table.</summary>
/// <remarks>The demo waits without a time limit, because the machine may be busy. It fails as soon as a replica ends by itself.</remarks>
internal sealed class ClusterDemo : IAsyncDisposable
{
    private const int BulkSize = 4_000;
    private const int BulkConnections = 32;

    private static readonly TimeSpan NoticePause = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(50);

    private static readonly string[] FirstIds = ["a", "b", "c"];

    private readonly StepReport _report = new();
    private readonly DemoClients _clients;
    private readonly HostSettings _settings;
    private readonly SortedDictionary<string, ReplicaProcess> _replicas = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, ReplicaPorts> _ports = new(StringComparer.Ordinal);
    private readonly TaskCompletionSource _death = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly string _folder;
    private readonly bool _pilot;
    private ReplicaProcess? _victim;
    private string _killed = "";
    private volatile bool _isDisposed;

    private ClusterDemo(string folder, bool pilot)
    {
        (_folder, _pilot) = (folder, pilot);
        foreach (var id in FirstIds) _ports[id] = ReplicaPorts.Take();
        _clients = new(HostSettings.ClusterId, _ports);
        _settings = new(folder, _ports, pilot);
    }

    private IEnumerable<ReplicaProcess> Running => _replicas.Values.Where(replica => !replica.HasExited);

    public static async Task<int> RunAsync(Arguments arguments, CancellationToken stop)
    {
        var folder = arguments.Data ?? Directory.CreateTempSubdirectory("three-node-cluster-").FullName;
        await using var demo = new ClusterDemo(folder, arguments.Pilot);
        try
        {
            await await Task.WhenAny(demo.RunAsync(), demo._death.Task).WaitAsync(stop);
            if (!arguments.Exit) await demo.KeepRunningAsync(stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            demo._report.Check("the demo completes", passed: false, "interrupted by Ctrl+C or a signal");
        }
        catch (Exception e) when (e is MembershipRequestException or HttpRequestException or IOException or InvalidOperationException)
        {
            demo._report.Check("the demo completes", passed: false, e.Message);
        }

        if (arguments.Results is { } results) demo._report.WriteResults(results);
        return demo._report.FailedCount == 0 ? 0 : 1;
    }

    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        await _clients.DisposeAsync();
        await Task.WhenAll(_replicas.Values.Select(replica => replica.DisposeAsync().AsTask()));
    }

    private async Task RunAsync()
    {
        var token = RandomNumberGenerator.GetHexString(32, lowercase: true);
        await StartThreeAsync(token);
        await using var admin = _clients.Make(ClientIdentity.AdminToken(token));
        await using var bulk = _clients.Make(ClientIdentity.AdminToken(token), BulkConnections);
        using var scenario = new RegistryScenario(admin, _report, _pilot);
        _report.Section("Registering nodes and creating a network");
        await scenario.RegisterAsync();
        await scenario.CreateOpsAsync();
        await UseHostsAsync(token);
        _report.Section("Inviting members");
        await scenario.InviteAsync();
        await KillLeaderAsync(scenario);
        _report.Section("Limiting members, kicking one and rotating a key");
        await scenario.PolicyAsync();
        await scenario.RotateKeyAsync();
        _report.Section("Adding nodes in bulk and replacing a replica");
        _report.Check($"{BulkSize} nodes join a network", await scenario.JoinManyAsync(bulk, BulkSize) == BulkSize, "all joined");
        await ReplaceAsync(admin);
        _report.Section("Retrying earlier requests with their original request ids");
        await scenario.RepeatAllAsync();
        await CompareAsync();
    }

    private async Task StartThreeAsync(string adminToken)
    {
        _report.Section($"Starting three replicas in {_folder}");
        Directory.CreateDirectory(_folder);
        await File.WriteAllBytesAsync(_settings.SecretFile, RandomNumberGenerator.GetBytes(32));
        await File.WriteAllTextAsync(_settings.AdminTokensFile, adminToken + "\n");
        foreach (var id in _ports.Keys) Start(id, Path.Combine(_folder, id), bootstrap: true);
        var leader = await WaitAsync("a leader", FindLeaderAsync);
        _report.Check("a leader is elected", passed: true, leader);
    }

    private async Task UseHostsAsync(string adminToken)
    {
        _report.Section("Calling IMembership inside the hosts");
        var created = await WaitAsync("host a", () => _clients.CallHostAsync("a", HttpMethod.Post, "/networks/lab", adminToken));
        _report.Check("host a creates the network lab", created.IsOk, $"network {created.Body}");
        var found = await WaitAsync("host b", () => _clients.CallHostAsync("b", HttpMethod.Get, "/networks/lab", adminToken));
        _report.Check("host b reads it from its own replica", found.IsOk && found == created, $"network {found.Body}");
    }

    private async Task KillLeaderAsync(RegistryScenario scenario)
    {
        _report.Section("Changing roles during a leader failover");
        var leader = await WaitAsync("a leader", FindLeaderAsync);
        var victim = _victim = _replicas[leader];
        var roles = scenario.RolesAsync();
        await victim.KillAsync();
        _report.Print($"      killed leader {leader} (process {victim.ProcessId}) with SIGKILL");
        await roles;
        var successor = await WaitAsync("another leader", async () => await FindLeaderAsync() is { } id && id != leader ? id : null);
        _report.Check("the cluster fails over", successor != leader, $"{successor} is the new leader; {scenario.RetryCount} retries reused their request id");
        _killed = leader;
    }

    private async Task ReplaceAsync(MembershipClient admin)
    {
        await ChangeAsync($"{_killed} to be removed", () => admin.RemoveReplicaAsync(_killed));
        _report.Print($"      removed the dead replica {_killed} from the cluster");
        await _replicas[_killed].DisposeAsync();
        Start(_killed, Path.Combine(_folder, $"{_killed}-new"), bootstrap: false);
        await ChangeAsync($"{_killed} to be added", () => admin.AddReplicaAsync(_killed, $"{_ports[_killed].Raft}", $"{_ports[_killed].Peer}"));
        var status = await WaitAsync("the new replica to catch up", async () =>
        {
            var replicas = (await admin.GetClusterStatusAsync()) is Done<ImmutableArray<ReplicaAnswer>> { Answer: var all } ? all : [];
            var fresh = replicas.FirstOrDefault(replica => replica.Replica == _killed)?.Progress;
            return fresh?.Revision == replicas.Max(replica => replica.Progress?.Revision) ? fresh : null;
        });
        _report.Check(
            $"a new, empty replica {_killed} joins and catches up from a snapshot",
            status.SnapshotIndex > 0,
            $"snapshot at index {status.SnapshotIndex}, log applied up to index {status.AppliedIndex}");
    }

    // A change is refused until the previous one is applied, so this method repeats it.
    private Task<Done<ulong>> ChangeAsync(string what, Func<Task<ClientOutcome<ulong>>> change) =>
        WaitAsync(what, async () => await change() as Done<ulong>);

    private async Task CompareAsync()
    {
        _report.Section("Comparing the replicas' state");
        var statuses = await WaitAsync("all replicas to reach the same log index", async () =>
        {
            var all = new List<StatusAnswer>();
            foreach (var replica in Running)
            {
                if (await _clients.StatusOfAsync(replica.Id) is { } status) all.Add(status);
            }

            return all.Count == 3 && all.DistinctBy(s => s.AppliedIndex).Count() == 1 ? all : null;
        });
        Console.WriteLine($"  {"replica",-8} {"leader",-7} {"applied",8} {"revision",9}  digest");
        foreach (var s in statuses)
            Console.WriteLine($"  {s.Replica,-8} {s.Leader,-7} {s.AppliedIndex,8} {s.Revision,9}  {s.Digest}");
        var digests = statuses.Select(s => s.Digest).Distinct().Count();
        _report.Check("all digests are equal", digests == 1 && statuses[0].Digest.Length > 0, digests == 1 ? "one digest" : $"{digests} different digests");
        Console.WriteLine();
        Console.WriteLine($"{_report.CheckCount - _report.FailedCount} checks passed, {_report.FailedCount} failed.");
    }

    private async Task KeepRunningAsync(CancellationToken stop)
    {
        Console.WriteLine();
        Console.WriteLine("The cluster keeps running until you press Ctrl+C. Replicas:");
        foreach (var replica in Running)
        {
            var ports = _ports[replica.Id];
            Console.WriteLine($"  {replica.Id}: process {replica.ProcessId}, Raft on {ports.Raft}, peer channel on {ports.Peer}, clients on {ports.Wire}");
            Console.WriteLine($"     data {replica.DataFolder}, log {replica.LogFile}");
            Console.WriteLine($"     try curl -H \"Authorization: Bearer $(cat '{_settings.AdminTokensFile}')\" http://{ports.Http}/networks/lab");
        }

        Console.WriteLine("  Kill the leader's process and watch the logs as the others elect a new one.");
        await Task.Delay(Timeout.Infinite, stop).ContinueWith(_ => { }, TaskScheduler.Default);
    }

    private void Start(string id, string folder, bool bootstrap)
    {
        // After Ctrl+C or a failure, the steps continue while the demo stops its replicas.
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        var replica = ReplicaProcess.Start(id, folder, _settings.For(id, folder, bootstrap));
        _replicas[id] = replica;
        _report.Print($"      {id} is process {replica.ProcessId}, clients on {_ports[id].Wire}");
        _ = WatchAsync(replica);
    }

    private async Task WatchAsync(ReplicaProcess replica)
    {
        var exitCode = await replica.Exit;
        if (replica == _victim) return;
        _death.TrySetException(new IOException($"replica {replica.Id} exited with code {exitCode}, see {replica.LogFile}"));
    }

    private Task<string?> FindLeaderAsync() => _clients.FindLeaderAsync(Running.Where(replica => replica != _victim).Select(replica => replica.Id));

    private async Task<T> WaitAsync<T>(string what, Func<Task<T?>> look)
        where T : class
    {
        for (var silence = Stopwatch.StartNew(); ; await Task.Delay(PollPause))
        {
            if (await look() is { } seen) return seen;
            if (silence.Elapsed < NoticePause) continue;
            _report.Print($"      still waiting for {what}; the logs are in {_folder}, and Ctrl+C stops the demo");
            silence.Restart();
        }
    }
}
