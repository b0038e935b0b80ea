using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using Membership.Protocol.Tokens;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Handlers;

/// <summary>During a switch of the secret, one replica uses the former secret and another one the new secret. Each accepts what the other has done.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class TwoSecretsTests : IDisposable
{
    private readonly ReplicaHost _host;
    private readonly ClusterSecret _added;
    private readonly ClusterSecret _switched;
    private readonly ClusterSecret _retired;

    public TwoSecretsTests(SharedReplica shared)
    {
        _host = shared.Host;
        var former = RandomNumberGenerator.GetBytes(ClusterSecret.Bytes);
        using var secret = new ClusterSecret(former);
        var next = secret.MakeSuccessor();
        (_added, _switched, _retired) = (Read(former, next), Read(next, former), Read(next));
    }

    public void Dispose()
    {
        foreach (var secret in new[] { _added, _switched, _retired }) secret.Dispose();
    }

    [Theory]
    [InlineData("idempotency_key", true)]
    [InlineData("idempotency_key", false)]
    [InlineData("request_id", true)]
    [InlineData("request_id", false)]
    public async Task A_repetition_at_the_other_replica_gets_the_first_answer(string field, bool isSwitchedFirst)
    {
        var (first, second) = isSwitchedFirst ? (With(_switched), With(_added)) : (With(_added), With(_switched));
        var (net, guest) = (await first.CreateAsync(await first.RegisterAsync(), ("join_rule", "token"), ("token", "sesame")), await first.RegisterAsync());

        var key = (await RepeatAsync("create_join_key", ("uses", 1))).GetProperty("key").GetString();
        await RepeatAsync("join_with_key", ("node_id", guest.Id), ("key", key));
        await RepeatAsync("leave_network", ("node_id", guest.Id));
        await RepeatAsync("join_network", ("node_id", guest.Id), ("token", "sesame"));

        async Task<JsonElement> RepeatAsync(string type, params (string, object?)[] fields)
        {
            var request = Fields(type, [.. fields, (field, $"{Random.Shared.NextInt64():x16}{1:x16}"), ("admin_token", AdminToken)]);
            if (type != "join_with_key") request["network_id"] = net;
            var answer = Ok(await first.SendAsync(request));
            Assert.Equal($"{answer.Fields}", $"{(await second.SendAsync(request)).Fields}");
            Refused(Code.RequestIdReused, await second.SendAsync(Other(request)));
            return answer.Fields;
        }

        JsonObject Other(JsonObject request) => Fields("delete_network", ("network_id", net), (field, $"{request[field]}"), ("admin_token", AdminToken));
    }

    [Fact]
    public async Task A_signed_request_takes_effect_once()
    {
        var (first, second) = (With(_added), With(_switched));
        var owner = await first.RegisterAsync();
        var request = Sign(owner, first.Payload(owner, "create_join_key", ("network_id", await first.CreateAsync(owner))));
        Assert.Equal($"{Ok(await first.SendAsync(request)).Fields}", $"{(await second.SendAsync(request)).Fields}");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Tokens_and_join_keys_work_at_each_replica_that_has_their_secret(bool areNew)
    {
        var maker = With(areNew ? _switched : _added);
        var net = await maker.CreateAsync(await maker.RegisterAsync(), ("join_rule", "token"), ("token", "sesame"), ("network_admin_token", "manager"));
        var key = Ok(await maker.AdminAsync("create_join_key", ("network_id", net), ("uses", 0))).Fields.GetProperty("key").GetString();
        foreach (var secret in new[] { _added, _switched, _retired })
        {
            var (client, isValid) = (With(secret), areNew || secret != _retired);
            var (one, other) = (await client.RegisterAsync(), await client.RegisterAsync());
            Refused(Code.JoinTokenInvalid, await client.SignedAsync(one, "join_network", ("node_id", one.Id), ("network_id", net), ("token", "a guess")));
            Answer[] answers =
            [
                await client.SignedAsync(one, "join_network", ("node_id", one.Id), ("network_id", net), ("token", "sesame")),
                await client.SignedAsync(other, "join_with_key", ("node_id", other.Id), ("key", key)),
                await client.SendAsync(Fields("list_join_keys", ("network_id", net), ("admin_token", "manager"))),
            ];
            Assert.Equal(
                isValid ? [Code.Ok, Code.Ok, Code.Ok] : [Code.JoinTokenInvalid, Code.JoinTokenInvalid, Code.AdminTokenInvalid], answers.Select(answer => answer.Code));
        }
    }

    private static ClusterSecret Read(params byte[][] lines) =>
        ClusterSecret.FromBase64(Encoding.ASCII.GetBytes(string.Join('\n', lines.Select(line => Convert.ToBase64String(line)))))!;

    private RegistryClient With(ClusterSecret secret) => new(_host, new(_host.Replica, new() { AdminTokens = { AdminToken } }, secret, _host.Time));
}
