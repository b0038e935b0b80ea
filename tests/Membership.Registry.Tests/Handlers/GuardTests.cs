using System.Text;
using System.Text.Json.Nodes;
using Membership.Client;
using Membership.Registry.Tests.Client;
using Membership.Registry.Tests.Defaults;
using Membership.Registry.Tests.Requests;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Handlers;

/// <summary>Answers show what took effect, and a request for another cluster has no effect.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class GuardTests(SharedReplica shared)
{
    private readonly RegistryClient _client = shared.Host.Client();

    [Fact]
    public async Task An_unknown_field_in_or_beside_a_signed_payload_is_rejected_in_Pilot_mode_too()
    {
        var (node, pilot) = (await _client.RegisterAsync(), shared.Host.Client(StockOptions.Create()));
        foreach (var (name, literal) in UnknownFieldTests.RandomFields("envelope").Append(("dry_run", "true")))
        {
            var payload = _client.Payload(node, "deregister_node", ("node_id", node.Id));
            var envelope = JsonNode.Parse(Sign(node, payload))!;
            envelope[name] = JsonNode.Parse(literal);
            payload[name] = JsonNode.Parse(literal);
            foreach (var client in new[] { _client, pilot })
            {
                Assert.Equal(name, (await client.SendAsync(envelope)).Field);
                Assert.Equal(name, (await client.SendAsync(Sign(node, payload))).Field);
            }
        }

        Ok(await _client.AdminAsync("get_node", ("node_id", node.Id)));
    }

    [Theory]
    [InlineData("comment", null)]
    [InlineData("networkId", "networkId")]
    [InlineData("NETWORK-ID", "NETWORK-ID")]
    [InlineData("dry_run", "dry_run")]
    public async Task A_Handle_method_ignores_an_unknown_field_unless_it_is_misspelt_or_asks_for_a_dry_run(string name, string? rejected)
    {
        var network = await _client.CreateAsync(await _client.RegisterAsync());
        var request = Fields("delete_network", ("network_id", network), ("admin_token", AdminToken), (name, true));

        var response = await _client.Handlers.HandleDeleteNetwork(Encoding.UTF8.GetBytes(request.ToJsonString()), RequestSource.InProcess);

        Assert.Equal(rejected, (string?)JsonNode.Parse(response.Content.Span)!["field"]);
        Refused(rejected is null ? Code.NetworkNotFound : Code.Ok, await _client.AdminAsync("get_network", ("network_id", network)));
    }

    [Fact]
    public async Task Every_HTTP_command_rejects_a_query_parameter()
    {
        await using var entries = await EntryPoints.StartAsync();
        var network = (await entries.Cluster.Client.CreateNetworkAsync(new() { Name = "ops" })).Require().Network;
        foreach (var command in CommandTable.Commands.Keys)
        {
            var body = $$"""{"type":"{{command}}","admin_token":"{{Testing.MembershipTestCluster.AdminToken}}","network_id":{{network}}}""";
            foreach (var (at, (name, _)) in UnknownFieldTests.RandomFields(command).Take(2).Index())
            {
                var response = await entries.SendAsync(EntryPoint.Http, $"{command}?{Uri.EscapeDataString(name)}{(at == 0 ? "" : "=true")}", body);
                Assert.Equal((command, "invalid_argument", name), (command, $"{response.GetProperty("code")}", $"{response.GetProperty("field")}"));
            }
        }

        Assert.NotNull(await entries.Cluster.Client.FindNetworkAsync("ops"));
    }

    [Fact]
    public async Task Only_the_backbone_selects_nodes() =>
        Assert.Equal("external_id", (await _client.AdminAsync("list_nodes", ("network_id", 1), ("external_id", "alice"))).Field);

    [Fact]
    public async Task The_answer_shows_the_limits_of_a_new_key()
    {
        var network = await _client.CreateAsync(await _client.RegisterAsync());
        var key = Ok(await _client.AdminAsync("create_join_key", ("network_id", network), ("expires_in_s", 3600), ("uses", 2), ("member_lifetime_s", 60)));
        var listed = (await _client.AdminAsync("list_join_keys", ("network_id", network))).Fields.GetProperty("keys")[0];
        Assert.Equal((listed.GetProperty("expires_at").GetUInt64(), 2UL, 60UL), (key.Number("expires_at") ?? 0, key.Number("uses") ?? 0, key.Number("member_lifetime_s") ?? 0));

        var unlimited = Ok(await _client.AdminAsync("create_join_key", ("network_id", network), ("expires_in_s", 0), ("uses", 0)));
        Assert.Null(unlimited.Number("expires_at"));
        Assert.Equal(0UL, unlimited.Number("uses"));
    }

    [Fact]
    public async Task A_member_that_repeats_its_used_key_learns_that_it_is_a_member()
    {
        var (network, node, other) = (await _client.CreateAsync(await _client.RegisterAsync()), await _client.RegisterAsync(), await _client.RegisterAsync());
        var key = Ok(await _client.AdminAsync("create_join_key", ("network_id", network), ("uses", 1))).Text("key");
        Ok(await _client.SignedAsync(node, "join_with_key", ("node_id", node.Id), ("key", key)));
        Refused(Code.AlreadyMember, await _client.SignedAsync(node, "join_with_key", ("node_id", node.Id), ("key", key)));
        Refused(Code.JoinTokenInvalid, await _client.SignedAsync(other, "join_with_key", ("node_id", other.Id), ("key", key)));
    }

    [Fact]
    public async Task Another_cluster_is_refused_with_every_credential()
    {
        var network = await _client.CreateAsync(await _client.RegisterAsync(), ("network_admin_token", "of-the-network"));
        foreach (var token in new[] { AdminToken, "of-the-network", null })
        {
            Refused(Code.WrongCluster, await _client.SendAsync(Fields("get_network", ("network_id", network), ("admin_token", token), ("cluster", "staging"))));
            Ok(await _client.SendAsync(Fields("get_network", ("network_id", network), ("admin_token", token), ("cluster", ReplicaHost.ClusterId))));
        }

        Refused(Code.WrongCluster, await _client.AdminAsync("delete_network", ("network_id", network), ("cluster", "staging")));
        Ok(await _client.AdminAsync("get_network", ("network_id", network)));
    }

    [Fact]
    public async Task A_client_with_a_token_names_its_cluster()
    {
        await using var served = await ServedReplica.StartAsync(shared.Host);
        await using var client = served.Connect(AdminToken, "staging");
        Assert.Equal(Code.WrongCluster, (await client.DeregisterNodeAsync((await served.RegisterAsync()).Id)).Code);
        Assert.Equal(Code.WrongCluster, (await Assert.ThrowsAsync<MembershipRequestException>(() => client.WatchAsync(1).FirstAsync().AsTask())).Code);
        Assert.Equal(ReplicaHost.ClusterId, (await client.As(ClientIdentity.Anonymous).GetStatusAsync()).Require().Cluster);
    }
}
