using System.Net;
using System.Net.Http.Json;
using Membership.Client;
using Membership.EndToEnd.Infrastructure;
using Membership.Protocol.Machines;
using Membership.Protocol.Signing;
using Membership.Queries;

namespace Membership.EndToEnd.Commands;

/// <summary>One server with the machine routes, within this process. The address range belongs to the whole registry, so each test has its own.</summary>
internal sealed class MachineServer : IAsyncDisposable
{
    private const string Id = "a";

    private readonly ProcessCluster _replicas = HostedReplica.Cluster(Id);
    private readonly int _port = LoopbackPorts.Take(1)[0].Port;
    private readonly HttpClient _http = new();

    private MachineServer() => Client = _replicas.Connect(RunningCluster.ClusterId);

    public MembershipClient Client { get; }

    public IPEndPoint EndPoint => IPEndPoint.Parse(_replicas.EndPoints);

    public static async Task<MachineServer> StartAsync(string range)
    {
        var server = new MachineServer();
        server._replicas.Settings.Remove("--election-ms");
        server._replicas.StartAll(
            RunningCluster.ClusterId, "--bootstrap", "--http", $"{server._port}", "--machines", "127.0.0.1", "--machine-addresses", range);
        await server._replicas.AgreeAsync();
        await server._replicas.LoggedAsync(Id, "Machines can connect");
        await Wait.ForAsync(async () => (await server.Client.GetAddressRangeAsync()).Require(), info => info.IsStored, "a stored range");
        return server;
    }

    /// <summary>Runs the CLI as a registry admin.</summary>
    public Task<ToolRun> RunAsync(string words) => _replicas.RunAsync(words.Split(' '));

    /// <summary>Runs the CLI with the admin token of a network.</summary>
    public Task<ToolRun> RunWithTokenOfAsync(string network, string words) =>
        Tool.RunAsync([.. words.Split(' '), "--endpoints", _replicas.EndPoints, "--token", TokenOf(network)]);

    /// <summary>Runs the CLI as a registry admin at a terminal. The function receives each question, and answers it.</summary>
    public Task<ToolRun> AnswerAsync(Func<string, bool> answer, string words) => _replicas.AnswerAsync(answer, words);

    /// <summary>Creates a network, and returns a join key for it.</summary>
    public async Task<string> CreateAsync(string name, NewJoinKey? key = null)
    {
        var network = (await Client.CreateNetworkAsync(new() { Name = name, AdminToken = TokenOf(name) })).Require().Network;
        return await CreateKeyAsync(network, key ?? new());
    }

    public async Task<string> CreateKeyAsync(NetworkId network, NewJoinKey key) =>
        (await Client.CreateJoinKeyAsync(network, key with { Enrols = true, Uses = NewJoinKey.Unlimited })).Require().Key!;

    /// <summary>Enrols a machine through the machine routes, which also store its host name. The seed stands for its key pair.</summary>
    public async Task<(NodeId Id, PublicKey Key)> EnrolAsync(string joinKey, string hostName, byte seed)
    {
        using var key = NodeKey.FromSeed(Enumerable.Repeat(seed, 32).ToArray());
        var body = new Dictionary<string, string>
        {
            [MachineFields.EnrolmentPublicKey] = $"{key.PublicKey}",
            [MachineFields.EnrolmentJoinKey] = joinKey,
            [MachineFields.EnrolmentProof] = Enrolment.Create(key, joinKey, RunningCluster.ClusterId).Proof,
            [MachineFields.EnrolmentHostName] = hostName,
        };

        // A machine that waits for approval gets an error, but has its node.
        using var response = await _http.PostAsJsonAsync($"http://127.0.0.1:{_port}/{MachineRoutes.Enrolment}", body);
        return ((await Client.EnumerateNodesAsync(new NodeSelection(PublicKey: key.PublicKey)).SingleAsync()).Node, key.PublicKey);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await Client.DisposeAsync();
        await _replicas.DisposeAsync();
    }

    private static string TokenOf(string network) => $"the-admin-token-of-{network}";
}
