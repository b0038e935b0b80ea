using System.Security.Cryptography;
using System.Text.Json;
using Membership.Cli.Errors;
using Membership.Client;
using ThreeNodeCluster;
using Xunit;

namespace Membership.EndToEnd.Infrastructure;

/// <summary>Replicas that belong to one test. The test starts, kills and deletes them.</summary>
internal sealed class OwnReplicas : IAsyncDisposable
{
    public const string Name = "replicas of one test";

    public const string AdminToken = "the admins of this test";

    private readonly SortedDictionary<string, ReplicaPorts> _ports = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ReplicaProcess> _processes = [];

    public OwnReplicas(params string[] ids)
    {
        File.WriteAllBytes(SecretFile, RandomNumberGenerator.GetBytes(32));
        File.WriteAllText(TokenFile, AdminToken + "\n");
        foreach (var (id, ports) in ids.Zip(ReplicaPorts.Free(ids.Length))) _ports[id] = ports;
    }

    public string Folder { get; } = Directory.CreateTempSubdirectory("membership-own-").FullName;

    public IEnumerable<string> Ids => _ports.Keys;

    /// <summary>Environment variables for all replicas.</summary>
    public IReadOnlyDictionary<string, string>? Variables { get; init; }

    public string SecretFile => Path.Combine(Folder, "secret");

    public string TokenFile => Path.Combine(Folder, "tokens");

    public string EndPoints => string.Join(',', _ports.Values.Select(ports => ports.Wire));

    public ReplicaPorts PortsOf(string id) => _ports[id];

    public string DataOf(string id) => Path.Combine(Folder, id);

    /// <summary>Returns the output of a replica.</summary>
    public string LogOf(string id)
    {
        using var log = new StreamReader(new FileStream(DataOf(id) + ".log", FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return log.ReadToEnd();
    }

    /// <summary>Returns the replicas in the form of <c>--replicas</c>.</summary>
    public string ListOf(params IEnumerable<string> ids) => ReplicaPorts.List(ids.Select(id => KeyValuePair.Create(id, _ports[id])));

    /// <summary>Gives every replica new ports for its next start.</summary>
    public void Move()
    {
        foreach (var (id, ports) in Ids.ToArray().Zip(ReplicaPorts.Free(_ports.Count))) _ports[id] = ports;
    }

    /// <summary>Starts a replica with a list of known replicas.</summary>
    public void Start(string id, string cluster, IEnumerable<string> list, params string[] more) => _processes[id] = ReplicaProcess.Start(id, DataOf(id),
    [
        "--id", id, "--cluster", cluster, "--replicas", ListOf(list), "--data", DataOf(id), "--secret-file", SecretFile, "--admin-tokens-file", TokenFile,
        "--election-ms", "500-1000", "--listen-wire", $"{_ports[id].Wire}", .. more,
    ], environment: Variables);

    public void StartAll(string cluster, params string[] more)
    {
        foreach (var id in Ids) Start(id, cluster, Ids, more);
    }

    /// <summary>Kills all replicas at the same time, by SIGKILL.</summary>
    public async Task KillAllAsync()
    {
        await Task.WhenAll(_processes.Values.Select(process => process.KillAsync()));
        await StopAllAsync();
    }

    public async Task StopAllAsync()
    {
        await Task.WhenAll(_processes.Values.Select(process => process.DisposeAsync().AsTask()));
        _processes.Clear();
    }

    /// <summary>Kills one replica, by SIGKILL.</summary>
    public async Task KillAsync(string id)
    {
        await _processes[id].KillAsync();
        await _processes[id].DisposeAsync();
        _processes.Remove(id);
    }

    /// <summary>Returns an admin's client of these replicas; without ids, of all replicas.</summary>
    public MembershipClient Connect(string cluster, params string[] ids) => new(
        new()
        {
            Cluster = cluster,
            Replicas =
            [
                .. _ports.Where(replica => ids.Length == 0 || ids.Contains(replica.Key)).Select(replica => new ReplicaEndPoint("127.0.0.1", replica.Value.Wire.Port)),
            ],
            RequestLimit = TimeSpan.FromMinutes(1),
        },
        ClientIdentity.AdminToken(AdminToken));

    /// <summary>Runs the tool as an admin of the registry.</summary>
    public Task<ToolRun> RunAsync(params string[] arguments) => Tool.RunAsync([.. arguments, "--endpoints", EndPoints, "--token-file", TokenFile]);

    /// <summary>Makes a replica a voter, as soon as it is ready.</summary>
    public Task<ToolRun> AddAsync(string id) => Wait.ForAsync(
        () => RunAsync("cluster", "add", id, $"{_ports[id].Raft}", $"{_ports[id].Peer}"), run => run.ExitCode == ExitCode.Ok, $"{id} to be added");

    /// <summary>Waits until this number of replicas has the same revision, and returns their status.</summary>
    public Task<List<JsonElement>> AgreeAsync(int count) => Wait.ForAsync(
        async () => (await Tool.RunAsync("status", "--endpoints", EndPoints, "--timeout", "3s", "-o", "json")) is { ExitCode: ExitCode.Ok } run
            ? run.Document().GetProperty("replicas").EnumerateArray().Where(replica => replica.GetProperty("leader").ValueKind == JsonValueKind.String).ToList()
            : [],
        replicas => replicas.Count == count && replicas.DistinctBy(replica => replica.GetProperty("revision").GetUInt64()).Count() == 1,
        $"{count} replicas at one revision",
        () => string.Join('\n', _processes.Keys.Select(id => $"Replica {id}:\n{LogOf(id)}")));

    public async ValueTask DisposeAsync()
    {
        await StopAllAsync();
        Directory.Delete(Folder, recursive: true);
    }
}

[CollectionDefinition(OwnReplicas.Name, DisableParallelization = true)]
public sealed class OwnReplicasDefinition;
