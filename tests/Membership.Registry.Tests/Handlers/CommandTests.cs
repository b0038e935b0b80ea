using System.Text.Json;
using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Handlers;

[Collection(SharedReplicaCollection.Name)]
public sealed class CommandTests(SharedReplica shared)
{
    private readonly RegistryClient _client = shared.Host.Client();

    [Fact]
    public async Task Each_method_accepts_only_its_own_command()
    {
        var methods = typeof(RegistryHandlers).GetMethods()
            .Where(method => method.Name.StartsWith("Handle", StringComparison.Ordinal) && method.Name != "HandleAsync").ToArray();
        var seen = 0;
        foreach (var method in methods)
        {
            foreach (var type in RequestParser.Types)
            {
                var content = JsonSerializer.SerializeToUtf8Bytes(JsonDocument.Parse(CommandTable(type)));
                var answer = await (ValueTask<RegistryAnswer>)method.Invoke(_client.Handlers,
                    [(ReadOnlyMemory<byte>)content, RequestSource.InProcess, CancellationToken.None])!;
                Assert.True(Answer.TryParse(answer.Content, out var parsed));
                var isOwn = method.Name == "Handle" + string.Concat(type.Split('_').Select(word => char.ToUpperInvariant(word[0]) + word[1..]));
                Assert.Equal(isOwn, parsed.Code != Code.UnknownCommand);
                if (isOwn) seen++;
            }
        }

        Assert.Equal(methods.Length, seen);

        // The token is invalid, so that no command has an effect.
        static string CommandTable(string type) => Requests.CommandTable.Request(type, ("signature", null), ("admin_token", "\"wrong\""));
    }

    [Fact]
    public async Task A_deleted_snapshot_is_answered_with_the_current_one()
    {
        await _client.RegisterAsync();
        var present = Ok(await _client.AdminAsync("snapshot_read", ("offset", 0), ("length", 1))).Number("index");
        var gone = await _client.AdminAsync("snapshot_read", ("index", 999_999_999), ("offset", 0), ("length", 1));
        Refused(Code.InvalidArgument, gone);
        Assert.Equal(("index", present), (gone.Text("field"), gone.Number("index")));
    }

    [Theory]
    [InlineData(Code.NetworkNotFound, """{"type":"get_audit","network_id":0,"node_id":1,"admin_token":"the-admin-token"}""")]
    [InlineData(Code.NodeNotFound, """{"type":"get_audit","node_id":0,"admin_token":"the-admin-token"}""")]
    public async Task The_backbone_and_node_0_have_no_audit_records(Code code, string request) => Refused(code, await _client.SendAsync(request));

    [Fact]
    public async Task A_deregistered_node_is_unknown_at_once()
    {
        var node = await _client.RegisterAsync();
        await using var server = new RegistryServer(_client.Handlers, new() { EndPoint = Endpoint.TestServer.Loopback });
        await server.StartAsync();
        using var socket = await Endpoint.RawClient.ConnectAsync(server.EndPoint);
        var request = Sign(node, _client.Payload(node, "deregister_node", ("node_id", node.Id)));
        await socket.SendTogetherAsync(request, request);
        Assert.Equal("deregister_node_ok", (await socket.AnswerAsync()).Type);
        Refused(Code.UnknownSigner, await socket.AnswerAsync());
    }

    [Theory]
    [InlineData(Code.LastVoter, """{"type":"cluster_remove","replica":"r1","admin_token":"the-admin-token"}""")]
    [InlineData(Code.ReplicaNotFound, """{"type":"cluster_remove","replica":"r9","admin_token":"the-admin-token"}""")]
    [InlineData(Code.ReplicaNotFound, """{"type":"cluster_transfer","replica":"r9","admin_token":"the-admin-token"}""")]
    [InlineData(Code.ReplicaNotReady, """{"type":"cluster_transfer","admin_token":"the-admin-token"}""")]
    [InlineData(Code.ReplicaInUse, """{"type":"cluster_add_reader","replica":"r1","peer_address":"127.0.0.1:2","admin_token":"the-admin-token"}""")]
    [InlineData(Code.InvalidArgument, """{"type":"cluster_add_reader","replica":"R9","peer_address":"127.0.0.1:2","admin_token":"the-admin-token"}""")]
    [InlineData(Code.InvalidArgument, """{"type":"cluster_add_reader","replica":"r9","peer_address":"127.0.0.1","admin_token":"the-admin-token"}""")]
    [InlineData(Code.ReplicaInUse, """{"type":"cluster_add","replica":"r1","raft_address":"127.0.0.1:1","peer_address":"127.0.0.1:2","admin_token":"the-admin-token"}""")]
    [InlineData(Code.InvalidArgument, """{"type":"cluster_add","replica":"R9","raft_address":"127.0.0.1:1","peer_address":"127.0.0.1:2","admin_token":"the-admin-token"}""")]
    [InlineData(Code.InvalidArgument, """{"type":"cluster_add","replica":"r9","raft_address":"127.0.0.1","peer_address":"127.0.0.1:2","admin_token":"the-admin-token"}""")]
    [InlineData(Code.InvalidArgument, """{"type":"cluster_add","replica":"r9","raft_address":"127.0.0.1:1","peer_address":"a b:2","admin_token":"the-admin-token"}""")]
    public async Task A_refused_change_of_the_cluster_has_a_code(Code code, string request) =>
        Refused(code, await _client.SendAsync(request));

    [Fact]
    public async Task Cluster_status_lists_the_replicas()
    {
        var answer = Ok(await _client.SendAsync("""{"type":"cluster_status","admin_token":"the-admin-token"}"""));
        var replica = Assert.Single(answer.Fields.GetProperty("replicas").EnumerateArray());
        Assert.Equal(("r1", "leader", 0),
            (replica.GetProperty("replica").GetString(), replica.GetProperty("role").GetString(), replica.GetProperty("health").GetArrayLength()));
        Assert.True(replica.GetProperty("voter").GetBoolean());
        int Figure(string name) => answer.Fields.GetProperty(name).GetInt32();
        Assert.Equal((1, 1, 0), (Figure("voters"), Figure("healthy_voters"), Figure("failures_tolerated")));
        Assert.Equal(32, replica.GetProperty("digest").GetString()!.Length);
        Refused(Code.AdminRequired, await _client.SendAsync("""{"type":"cluster_status"}"""));
    }

    [Fact]
    public async Task Commands_of_operators_require_an_admin()
    {
        var node = await _client.RegisterAsync();
        Refused(Code.AdminRequired, await _client.SendAsync("""{"type":"cluster_remove","replica":"r1"}"""));
        Refused(Code.AdminRequired, await _client.SignedAsync(node, "cluster_remove", ("replica", "r1")));
        Refused(Code.AdminTokenInvalid, await _client.SendAsync("""{"type":"cluster_remove","replica":"r1","admin_token":"x"}"""));
    }

    [Fact]
    public async Task The_endpoint_learns_whether_the_credential_was_valid()
    {
        var node = await _client.RegisterAsync();
        Assert.Equal((false, true), Told(_client.Last));
        await _client.SignedAsync(node, "get_node", ("node_id", node.Id));
        Assert.Equal((false, true), Told(_client.Last));
        await _client.SignedAsync(node, "set_task_exec", ("node_id", node.Id), ("enabled", true));
        Assert.Equal((false, true), Told(_client.Last));
        await _client.SendAsync("""{"type":"list_networks"}""");
        Assert.Equal((false, false), Told(_client.Last));
        await _client.SendAsync("""{"type":"list_networks","admin_token":"wrong"}""");
        Assert.Equal((false, false), Told(_client.Last));
        var forged = Sign(new(node.Id, TestNode.NewKey()), _client.Payload(node, "set_task_exec", ("node_id", node.Id), ("enabled", true)));
        await _client.SendAsync(forged);
        Assert.Equal((false, false), Told(_client.Last));

        static (bool, bool) Told(RegistryAnswer answer) => (answer.CloseAfter, answer.HasShownCredential);
    }
}
