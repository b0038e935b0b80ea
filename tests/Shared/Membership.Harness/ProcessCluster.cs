using System.Collections.Concurrent;
using System.Security.Cryptography;
using Membership.Client;
using Membership.Protocol.Answers;
using Membership.State;

namespace Membership.Harness;

/// <summary>Replicas with their files, addresses, processes and logs. A new instance runs no replica yet.</summary>
/// <remarks>Several threads may start and stop different replicas at the same time.</remarks>
public class ProcessCluster : IAsyncDisposable
{
    public const string AdminToken = "the admins of this test";
    public const string ReadOnlyToken = "the readers of this test";

    private readonly OrderedDictionary<string, ReplicaPorts> _ports = [];
    private readonly ConcurrentQueue<Run> _runs = [];
    private readonly ConcurrentDictionary<string, IRunningReplica> _running = [];

    public ProcessCluster(params string[] ids)
        : this(ids, Directory.CreateTempSubdirectory("membership-cluster-").FullName)
    {
    }

    /// <param name="ids">The replicas. Each one gets free ports on loopback.</param>
    /// <param name="folder">An existing folder for all files.</param>
    public ProcessCluster(IEnumerable<string> ids, string folder)
    {
        Folder = folder;
        File.WriteAllBytes(SecretFile, RandomNumberGenerator.GetBytes(32));
        File.WriteAllText(TokenFile, AdminToken + "\n");
        File.WriteAllText(ReadOnlyTokenFile, ReadOnlyToken + "\n");
        foreach (var id in ids) _ports.Add(id, ReplicaPorts.Take());
    }

    /// <summary>The program in <c>MEMBERSHIP_SERVER</c>, such as the native server; null for none.</summary>
    public static string? OtherBuild { get; } = Environment.GetEnvironmentVariable("MEMBERSHIP_SERVER") is { Length: > 0 } other ? other : null;

    /// <summary>The program of a replica: <see cref="OtherBuild"/>, or else the sample <c>RegistryReplica</c>.</summary>
    public static string Server { get; } = OtherBuild ?? ChildProcess.Built("RegistryReplica");

    /// <summary>Starts a replica. The default is a process of <see cref="Server"/>.</summary>
    public Func<Launch, IRunningReplica> Launcher { get; set; } = launch => launch.Run(Server);

    /// <summary>The settings of all replicas, unless a start has its own value.</summary>
    public Dictionary<string, string> Settings { get; } = new() { ["--election-ms"] = "1000-2000" };

    /// <summary>Environment variables for all processes.</summary>
    public IReadOnlyDictionary<string, string>? Variables { get; init; }

    /// <summary>Whether the folder outlives this instance.</summary>
    public bool KeepsFolder { get; init; }

    public string Folder { get; }

    public IReadOnlyList<string> Ids => _ports.Keys;

    /// <summary>The replicas that were started, and neither stopped nor killed since.</summary>
    public IReadOnlyList<string> Running => [.. Ids.Where(_running.ContainsKey)];

    public string SecretFile => Path.Combine(Folder, "secret");

    public string TokenFile => Path.Combine(Folder, "tokens");

    public string ReadOnlyTokenFile => Path.Combine(Folder, "read-only-tokens");

    /// <summary>All replicas, in the form of <c>--endpoints</c>.</summary>
    public string EndPoints => string.Join(',', _ports.Values.Select(ports => ports.Wire));

    /// <summary>The logs of all runs of all replicas, for the message of a failure.</summary>
    public string Logs => string.Join('\n', _runs.Select(run => $"Replica {run.Id}:\n{run.Replica.Log}"));

    public ReplicaPorts PortsOf(string id) => _ports[id];

    /// <summary>Gives a replica other addresses for the next starts.</summary>
    public void Move(string id, ReplicaPorts ports) => _ports[id] = ports;

    /// <summary>Returns replicas in the form of <c>--replicas</c>.</summary>
    public string ListOf(params IEnumerable<string> ids) => string.Join(',', ids.Select(id => _ports[id].EntryOf(id)));

    public string DataOf(string id) => Path.Combine(Folder, id);

    /// <summary>Returns the process of a replica's latest run, which may have ended.</summary>
    public ChildProcess ProcessOf(string id) => (ChildProcess)LatestOf(id).Replica;

    /// <summary>Returns the output of a replica's latest run.</summary>
    public string LogOf(string id) => LatestOf(id).Replica.Log;

    /// <summary>Starts a replica with the server's command line.</summary>
    /// <param name="id">The replica.</param>
    /// <param name="cluster">The id of its cluster. A recovery changes it.</param>
    /// <param name="list">The replicas that it knows.</param>
    /// <param name="more">Further arguments. They replace the usual settings with the same names.</param>
    public void Start(string id, string cluster, IEnumerable<string> list, params string[] more)
    {
        var usual = new Dictionary<string, string>(Settings)
        {
            ["--id"] = id,
            ["--cluster"] = cluster,
            ["--replicas"] = ListOf(list),
            ["--data"] = DataOf(id),
            ["--listen-wire"] = $"{_ports[id].Wire}",
            ["--secret-file"] = SecretFile,
            ["--admin-tokens-file"] = TokenFile,
        };
        Launch(id, [.. usual.ExceptBy(more, setting => setting.Key).SelectMany(setting => new[] { setting.Key, setting.Value }), .. more]);
    }

    public void StartAll(string cluster, params string[] more)
    {
        foreach (var id in Ids) Start(id, cluster, Ids, more);
    }

    /// <summary>Starts a replica with exactly these arguments.</summary>
    public void Launch(string id, string[] arguments)
    {
        if (_running.GetValueOrDefault(id) is { Exit.IsCompleted: false }) throw new InvalidOperationException($"Replica {id} still runs.");
        _runs.Enqueue(new(id, arguments, _running[id] = Launcher(new(id, arguments, $"{DataOf(id)}.log", Variables))));
    }

    /// <summary>Starts a replica with the arguments of its latest run, except <c>--bootstrap</c>.</summary>
    public void Restart(string id) => Launch(id, [.. LatestOf(id).Arguments.Where(argument => argument != "--bootstrap")]);

    /// <summary>Kills replicas at the same time, by SIGKILL. They must be processes.</summary>
    public Task KillAsync(params IEnumerable<string> ids) => EndAsync(ids, (_, replica) => ((ChildProcess)replica).KillAsync());

    /// <summary>Stops replicas at the same time, and waits until they can start again.</summary>
    public Task StopAsync(params IEnumerable<string> ids) => EndAsync(ids, StopAsync);

    public Task StopAllAsync() => StopAsync(Ids);

    /// <summary>Deletes the data folder of a replica that does not run.</summary>
    public void Wipe(string id)
    {
        if (Directory.Exists(DataOf(id))) Directory.Delete(DataOf(id), recursive: true);
    }

    /// <summary>Returns an admin's client with these options.</summary>
    public static MembershipClient Connect(MembershipClientOptions options) => new(options, ClientIdentity.AdminToken(AdminToken));

    /// <summary>Returns an admin's client of these replicas; without ids, of all replicas.</summary>
    public MembershipClient Connect(string cluster, params string[] ids) => Connect(ClientOptions(cluster, ids));

    /// <summary>Returns the options of a patient client of these replicas; without ids, of all replicas.</summary>
    public MembershipClientOptions ClientOptions(string cluster, params string[] ids) => new()
    {
        Cluster = cluster,
        Replicas = [.. (ids is [] ? Ids : ids).Select(id => new ReplicaEndPoint($"{_ports[id].Wire.Address}", _ports[id].Wire.Port))],
        RequestLimit = Wait.Limit,
        BackOffMax = TimeSpan.FromMilliseconds(200),
    };

    /// <summary>Waits until a replica has logged a line with all these texts in its latest run.</summary>
    public Task LoggedAsync(string id, params string[] texts) => Wait.ForAsync(
        () => Task.FromResult(LogOf(id)),
        log => log.Split('\n').Any(line => texts.All(text => line.Contains(text, StringComparison.Ordinal))),
        $"{id} to log '{string.Join("' and '", texts)}'");

    /// <summary>Waits until the statuses of all running replicas meet a condition.</summary>
    /// <exception cref="InvalidOperationException">One of them has ended by itself.</exception>
    public Task<StatusAnswer[]> WaitForAsync(Func<StatusAnswer[], bool> condition, string what) =>
        Wait.ForAsync(() => Task.WhenAll(Running.Select(ReadStatusAsync)), condition, what, () => Logs);

    /// <summary>
    /// Waits until all running replicas follow one leader, and have applied the same entries with the newest state version. The digest then changes only by
    /// requests.
    /// </summary>
    public Task<StatusAnswer[]> AgreeAsync() => WaitForAsync(
        all => all.All(status => status is { Leader: not null, Version: MembershipState.NewestVersion })
            && all.DistinctBy(status => (status.Leader, status.AppliedIndex)).Count() == 1,
        "the replicas to agree");

    /// <summary>Ends all replicas, and deletes the folder. Processes are killed, because an orderly stop takes longer.</summary>
    public virtual async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await EndAsync(Ids, (id, replica) => replica is ChildProcess process ? process.KillAsync() : StopAsync(id, replica));
        if (!KeepsFolder) Directory.Delete(Folder, recursive: true);
    }

    private Run LatestOf(string id) => _runs.Last(run => run.Id == id);

    private Task EndAsync(IEnumerable<string> ids, Func<string, IRunningReplica, Task> end) =>
        Task.WhenAll(ids.Select(id => _running.TryRemove(id, out var replica) ? end(id, replica) : Task.CompletedTask));

    private async Task StopAsync(string id, IRunningReplica replica)
    {
        await replica.DisposeAsync();
        if (replica is ChildProcess) return;

        // A process that another test starts has copies of all sockets of this process for a moment.
        var (raft, peer, wire) = _ports[id];
        await Wait.UntilAsync(() => new[] { raft.Port, peer.Port, wire.Port }.All(LoopbackPorts.IsFree), $"the ports of the stopped replica {id}");
    }

    private async Task<StatusAnswer> ReadStatusAsync(string id)
    {
        await using var client = new MembershipClient(ClientOptions("any", id) with { LearnsReplicas = false }, ClientIdentity.Anonymous);
        var status = client.GetStatusAsync();
        if (await Task.WhenAny(status, LatestOf(id).Replica.Exit) != status) throw new InvalidOperationException($"Replica {id} has ended.\n{Logs}");
        return await status is Done<StatusAnswer> done ? done.Answer : throw new TimeoutException($"Replica {id} does not answer.\n{Logs}");
    }

    private sealed record Run(string Id, string[] Arguments, IRunningReplica Replica);
}
