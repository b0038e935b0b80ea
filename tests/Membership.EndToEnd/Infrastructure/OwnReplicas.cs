using System.Security.Cryptography;
using Membership.Client;
using Membership.Protocol.Answers;
using Membership.State;
using ThreeNodeCluster;

namespace Membership.EndToEnd.Infrastructure;

/// <summary>Replicas that belong to one test. The test starts, stops and deletes them. By default they run within this process.</summary>
internal sealed class OwnReplicas : IAsyncDisposable
{

    public const string AdminToken = "the admins of this test";
    public const string ReadOnlyToken = "the readers of this test";

    private readonly SortedDictionary<string, ReplicaPorts> _ports = new(StringComparer.Ordinal);
    private readonly Dictionary<string, IRunningReplica> _running = [];

    public OwnReplicas(params string[] ids)
    {
        File.WriteAllBytes(SecretFile, RandomNumberGenerator.GetBytes(32));
        File.WriteAllText(TokenFile, AdminToken + "\n");
        File.WriteAllText(ReadOnlyTokenFile, ReadOnlyToken + "\n");
        foreach (var (id, ports) in ids.Zip(ReplicaPorts.Free(ids.Length))) _ports[id] = ports;
    }

    public string Folder { get; } = Directory.CreateTempSubdirectory("membership-own-").FullName;

    public IEnumerable<string> Ids => _ports.Keys;

    /// <summary>Whether a replica gets its own process at its next start. Only such replicas can be killed.</summary>
    public bool AreProcesses { get; set; }

    /// <summary>Environment variables for all processes.</summary>
    public IReadOnlyDictionary<string, string>? Variables { get; init; }

    public string SecretFile => Path.Combine(Folder, "secret");

    public string TokenFile => Path.Combine(Folder, "tokens");

    public string ReadOnlyTokenFile => Path.Combine(Folder, "read-only-tokens");

    public string EndPoints => string.Join(',', _ports.Values.Select(ports => ports.Wire));

    /// <summary>The logs of all running replicas, for the message of a failure.</summary>
    public string Logs => string.Join('\n', _running.Select(replica => $"Replica {replica.Key}:\n{replica.Value.Log}"));

    public ReplicaPorts PortsOf(string id) => _ports[id];

    public string DataOf(string id) => Path.Combine(Folder, id);

    /// <summary>Returns the output of a replica.</summary>
    public string LogOf(string id) => _running[id].Log;

    /// <summary>Waits until a replica has logged a line with all these texts.</summary>
    public Task LoggedAsync(string id, params string[] texts) => Wait.ForAsync(
        () => Task.FromResult(LogOf(id)),
        log => log.Split('\n').Any(line => texts.All(text => line.Contains(text, StringComparison.Ordinal))),
        $"{id} to log '{string.Join("' and '", texts)}'");

    /// <summary>Returns the replicas in the form of <c>--replicas</c>.</summary>
    public string ListOf(params IEnumerable<string> ids) => ReplicaPorts.List(ids.Select(id => KeyValuePair.Create(id, _ports[id])));

    /// <summary>Gives every replica new ports for its next start.</summary>
    public void Move()
    {
        foreach (var (id, ports) in Ids.ToArray().Zip(ReplicaPorts.Free(_ports.Count))) _ports[id] = ports;
    }

    /// <summary>Starts a replica with a list of known replicas.</summary>
    public void Start(string id, string cluster, IEnumerable<string> list, params string[] more)
    {
        string[] arguments =
        [
            "--id", id, "--cluster", cluster, "--replicas", ListOf(list), "--data", DataOf(id), "--secret-file", SecretFile, "--admin-tokens-file", TokenFile,
            "--election-ms", "1000-2000", "--listen-wire", $"{_ports[id].Wire}", .. more,
        ];
        _running.Add(
            id, AreProcesses ? new SeparateReplica(ReplicaProcess.Start(id, DataOf(id), arguments, environment: Variables)) : new HostedReplica(arguments));
    }

    public void StartAll(string cluster, params string[] more)
    {
        foreach (var id in Ids) Start(id, cluster, Ids, more);
    }

    /// <summary>Kills replicas at the same time, by SIGKILL.</summary>
    public async Task KillAsync(params IEnumerable<string> ids)
    {
        await Task.WhenAll(ids.Select(id => ((SeparateReplica)_running[id]).KillAsync()));
        await StopAsync(ids);
    }

    /// <summary>Stops replicas at the same time, and waits until they can start again.</summary>
    public async Task StopAsync(params IEnumerable<string> ids)
    {
        var stopped = ids.ToList();
        await Task.WhenAll(stopped.Select(id => _running[id].DisposeAsync().AsTask()));
        stopped.ForEach(id => _running.Remove(id));

        // A process that another test starts has copies of all sockets for a moment.
        var ports = stopped.Select(PortsOf).SelectMany(one => new[] { one.Raft.Port, one.Peer.Port, one.Wire.Port });
        await Wait.UntilAsync(() => ports.All(LoopbackPorts.IsFree), "the ports of the stopped replicas");
    }

    public Task StopAllAsync() => StopAsync(_running.Keys);

    /// <summary>Returns an admin's client of these replicas; without ids, of all replicas.</summary>
    public MembershipClient Connect(string cluster, params string[] ids) => new(
        new()
        {
            Cluster = cluster,
            Replicas = [.. (ids is [] ? Ids : ids).Select(id => new ReplicaEndPoint("127.0.0.1", _ports[id].Wire.Port))],
            RequestLimit = Wait.Limit,
            BackOffMax = TimeSpan.FromMilliseconds(200),
        },
        ClientIdentity.AdminToken(AdminToken));

    /// <summary>Runs the tool as an admin of the registry.</summary>
    public Task<ToolRun> RunAsync(params string[] arguments) => Tool.RunAsync([.. arguments, "--endpoints", EndPoints, "--token-file", TokenFile]);

    /// <summary>Makes a replica a voter, as soon as it is ready.</summary>
    public Task<ToolRun> AddAsync(string id, params string[] more) =>
        Tool.RunUntilOkAsync(() => RunAsync(["cluster", "add", id, $"{_ports[id].Raft}", $"{_ports[id].Peer}", .. more]));

    /// <summary>
    /// Waits until all running replicas follow one leader, and have applied the same entries with the newest state version. The digest then changes only by
    /// requests.
    /// </summary>
    public Task<StatusAnswer[]> AgreeAsync() => Wait.ForAsync(
        () => Task.WhenAll(_running.Keys.Select(ReadStatusAsync)),
        all => all.All(status => status is { Leader: not null, Version: MembershipState.NewestVersion })
            && all.DistinctBy(status => (status.Leader, status.AppliedIndex)).Count() == 1,
        "the replicas to agree",
        () => Logs);

    public async ValueTask DisposeAsync()
    {
        await StopAllAsync();
        Directory.Delete(Folder, recursive: true);
    }

    private async Task<StatusAnswer> ReadStatusAsync(string id)
    {
        await using var client = Connect("any", id);
        var status = client.As(ClientIdentity.Anonymous).GetStatusAsync();
        if (await Task.WhenAny(status, _running[id].Exit) != status) throw new InvalidOperationException($"Replica {id} has ended.\n{Logs}");
        return await status is Done<StatusAnswer> done ? done.Answer : throw new TimeoutException($"Replica {id} does not answer.\n{Logs}");
    }
}
