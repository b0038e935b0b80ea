using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using Membership.Protocol.Tokens;
using Membership.Replication.Transport;
using ThreeNodeCluster;

namespace Membership.Cluster.Tests.Processes;

/// <summary>Three replicas as processes on loopback, with a client that knows all of them.</summary>
internal sealed class ProcessCluster : IAsyncDisposable
{
    private static readonly string[] AllIds = ["a", "b", "c"];
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(50);

    private readonly string _folder = Directory.CreateTempSubdirectory("membership-kills-").FullName;
    private readonly string _clusterId;
    private readonly SortedDictionary<string, ReplicaPorts> _ports = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, ReplicaProcess> _processes = new(StringComparer.Ordinal);

    private readonly Dictionary<string, string[]> _ownArguments = [];
    private readonly string[] _more;
    private readonly string[] _first;
    private string? _program;

    private ProcessCluster(string clusterId, string? program, string[] first, string[] more)
    {
        _first = first;
        _clusterId = clusterId;
        _program = program;
        _more = more;
        File.WriteAllBytes(SecretFile, RandomNumberGenerator.GetBytes(ClusterSecret.Bytes));
        using var secret = ClusterSecret.Load(SecretFile);
        Client = new(clusterId, AllIds[0], secret.MakePeerKey());
    }

    public ClusterClient Client { get; }

    private string SecretFile => Path.Combine(_folder, "secret");

    public IEnumerable<string> Ids => _ports.Keys;

    /// <summary>Starts all three replicas with the given additional arguments.</summary>
    public static Task<ProcessCluster> StartAsync(string clusterId, params string[] more) => StartAsync(clusterId, program: null, [], more);

    /// <summary>Starts all three replicas with the program of an earlier release.</summary>
    public static Task<ProcessCluster> StartFormerAsync(string clusterId, string program, params string[] more) => StartAsync(clusterId, program, [], more);

    /// <summary>Starts all three replicas with the leader job of <c>Membership.FaultReplica</c>.</summary>
    public static Task<ProcessCluster> StartWithJobAsync(string clusterId) =>
        StartAsync(clusterId, Path.Combine(AppContext.BaseDirectory, "Membership.FaultReplica"), ["--fenced-job"], []);

    private static async Task<ProcessCluster> StartAsync(string clusterId, string? program, string[] first, string[] more)
    {
        var cluster = new ProcessCluster(clusterId, program, first, more);
        foreach (var (id, ports) in AllIds.Zip(ReplicaPorts.Free(AllIds.Length))) cluster._ports[id] = ports;
        foreach (var id in cluster.Ids)
        {
            cluster.Start(id, bootstrap: true);
            cluster.Client.Add(id, cluster._ports[id].Peer);
        }

        return cluster;
    }

    /// <summary>The address at which a replica serves clients.</summary>
    public IPEndPoint WireOf(string id) => _ports[id].Wire;

    /// <summary>A replica's data folder.</summary>
    public string FolderOf(string id) => Path.Combine(_folder, id);

    /// <summary>Returns what a replica has logged so far.</summary>
    public string LogOf(string id)
    {
        using var log = new StreamReader(new FileStream(_processes[id].LogFile, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return log.ReadToEnd();
    }

    public int ProcessIdOf(string id) => _processes[id].ProcessId;

    /// <summary>The exit code of a replica's process.</summary>
    public int ExitCodeOf(string id) => _processes[id].ExitCode;

    public Task KillAsync(string id) => _processes[id].KillAsync();

    public void Restart(string id) => Start(id, bootstrap: false);

    /// <summary>Stops a replica and starts this build's program on its data folder.</summary>
    /// <returns>A task that completes when the replica has applied every entry that any replica had applied at its start.</returns>
    public Task UpgradeAsync(string id, TimeSpan limit, params string[] arguments) => ReplaceAsync(id, program: null, limit, arguments);

    /// <summary>Restarts a replica on its folder with another program and further arguments, and waits until it has caught up.</summary>
    public async Task ReplaceAsync(string id, string? program, TimeSpan limit, params string[] arguments)
    {
        await _processes[id].DisposeAsync();
        (_program, _ownArguments[id]) = (program, arguments);
        Restart(id);
        var applied = (await StatusesAsync()).Max(status => status?.AppliedIndex ?? 0);
        await WaitForAsync(statuses => statuses.Any(status => status?.ReplicaId == id && status.AppliedIndex >= applied), $"{id} to catch up", limit);
    }

    /// <summary>Waits until all replicas have applied the same index, and returns their digests.</summary>
    public async Task<IReadOnlyList<string>> WaitForEqualDigestsAsync(TimeSpan limit)
    {
        var statuses = await WaitForAsync(
            statuses => statuses.All(status => status is not null) && statuses.DistinctBy(status => status!.AppliedIndex).Count() == 1, "equal indices", limit);
        return [.. statuses.Select(status => Convert.ToHexStringLower(status!.Digest))];
    }

    /// <summary>Waits until the condition holds for the replicas' statuses. The status of an unreachable replica is null.</summary>
    public async Task<PeerStatus?[]> WaitForAsync(Func<PeerStatus?[], bool> condition, string what, TimeSpan limit)
    {
        var clock = Stopwatch.StartNew();
        while (true)
        {
            var statuses = await StatusesAsync();
            if (condition(statuses)) return statuses;
            if (clock.Elapsed > limit) throw new TimeoutException($"Timed out waiting for {what}: {string.Join("; ", statuses.Select(s => $"{s?.ReplicaId} {s?.AppliedIndex}"))}");
            await Task.Delay(PollPause);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        foreach (var process in _processes.Values) await process.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private Task<PeerStatus?[]> StatusesAsync() => Task.WhenAll(Ids.Select(Client.StatusOfAsync));

    private void Start(string id, bool bootstrap)
    {
        List<string> arguments =
        [
            .. _first, "--id", id, "--cluster", _clusterId, "--replicas", ReplicaPorts.List(_ports), "--data", FolderOf(id),
            "--secret-file", SecretFile, "--election-ms", "500-1000",
            "--listen-wire", $"{WireOf(id)}", .. _more, .. _ownArguments.GetValueOrDefault(id, []),
        ];
        if (!_more.Contains("--snapshot-bytes")) arguments.AddRange("--snapshot-bytes", "1048576");
        if (bootstrap) arguments.Add("--bootstrap");
        _processes[id] = ReplicaProcess.Start(id, FolderOf(id), arguments, _program);
    }
}
