using System.Text.Json.Nodes;
using Membership.Client;
using Membership.Registry.Tests.Client;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Handlers;

/// <summary>Answers show what took effect, and a request for another cluster has no effect.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class GuardTests(SharedReplica shared)
{
    private readonly RegistryClient _client = shared.Host.Client();

    [Fact]
    public async Task An_answer_names_the_ignored_fields_of_its_own_request()
    {
        (string, object?)[] watch = [("from_revision", (await _client.AdminAsync("status")).Revision + 1), ("max", 1), ("wait_ms", 0)];
        await _client.RegisterAsync();
        Assert.Equal("""["note"]""", Ok(await _client.AdminAsync("watch", [.. watch, ("note", 1)])).Fields.GetProperty("ignored_fields").GetRawText());
        Assert.False(Ok(await _client.AdminAsync("watch", watch)).Fields.TryGetProperty("ignored_fields", out _));
    }

    [Fact]
    public async Task A_guard_beside_a_signed_payload_is_refused()
    {
        var node = await _client.RegisterAsync();
        var envelope = JsonNode.Parse(Sign(node, _client.Payload(node, "deregister_node", ("node_id", node.Id))))!;
        envelope["dry_run"] = true;
        Assert.Equal("dry_run", (await _client.SendAsync(envelope)).Field);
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
