using System.Text.Json.Nodes;
using Membership.Client;
using Membership.Protocol.Signing;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Catalogue;

/// <summary>A request of the story without its credential, and the state in which it succeeded. Without a signer, a registry admin sent it.</summary>
internal sealed record StoryStep(string Command, JsonObject Request, uint? Signer, State.MembershipState Before);

/// <summary>Sends one successful request of each command to a replica. These requests and their answers are the examples on the pages.</summary>
/// <remarks>Node 1 owns the network <c>ops</c>, which has the id 1.</remarks>
internal sealed class ExampleStory(ReplicaHost host, Func<StoryStep, Task>? afterStep) : IDisposable
{
    private readonly RegistryClient _client = host.Client();
    private readonly Dictionary<string, Example> _examples = [];
    private readonly NodeKey[] _keys = [.. Enumerable.Range(0, 8).Select(seed => NodeKey.FromSeed(Enumerable.Repeat((byte)seed, 32).ToArray()))];
    private uint _enrolled;

    /// <summary>Returns the example of each command.</summary>
    public static async Task<Dictionary<string, Example>> RunAsync()
    {
        await using var host = await ReplicaHost.StartAsync();
        return await RunAsync(host, afterStep: null);
    }

    /// <summary>Runs the story on an empty replica. The callback follows each example, and may add members once the network exists.</summary>
    public static async Task<Dictionary<string, Example>> RunAsync(ReplicaHost host, Func<StoryStep, Task>? afterStep)
    {
        await Wait.UntilAsync(() => host.Replica.Status.StateVersion == State.MembershipState.NewestVersion, "the newest state version");
        using var story = new ExampleStory(host, afterStep);
        await story.NodesAsync();
        await story.NetworksAsync();
        await story.MembersAsync();
        await story.ValuesAsync();
        await story.PeersAsync();
        await story.InvitesAndJoinRequestsAsync();
        await story.JoinKeysAsync();
        await story.EndsAsync();
        await story.RulesAndSuspensionAsync();
        await story.MachinesAsync();
        await story.ClusterAsync();
        return story._examples;
    }

    public void Dispose()
    {
        foreach (var key in _keys) key.Dispose();
    }

    private async Task NodesAsync()
    {
        await ShowAsync("register_node", $$"""{"public_key": "{{_keys[1].PublicKey}}", "external_id": "alice"}""");
        for (var node = 2; node <= 4; node++) await SendAsync("register_node", $$"""{"public_key": "{{_keys[node].PublicKey}}"}""");
        var proof = _keys[5].SignText(SignedText.RotateNodeKey(ReplicaHost.ClusterId, new(4), _keys[5].PublicKey.ToString()));
        await ShowAsync("rotate_node_key", $$"""{"node_id": 4, "public_key": "{{_keys[5].PublicKey}}", "new_key_proof": "{{proof}}"}""");
        await ShowAsync("set_external_id", """{"node_id": 2, "external_id": "bob"}""");
        await ShowAsync("set_task_exec", """{"node_id": 2, "enabled": true}""", signer: 2);
    }

    private async Task NetworksAsync()
    {
        await ShowAsync("create_network", """{"node_id": 1, "name": "office", "join_rule": "open"}""");
        await ShowAsync("rename_network", """{"network_id": 1, "name": "ops"}""", signer: 1);
        await ShowAsync("set_network_enterprise", """{"network_id": 1, "enterprise": true}""");
        await ShowAsync("set_join_rule", """{"network_id": 1, "join_rule": "token", "token": "a-long-random-text"}""");
        await ShowAsync("set_network_admin_token", """{"network_id": 1, "network_admin_token": "another-long-random-text"}""");
        var max = host.Replica.State.MemberCount + 49;
        await ShowAsync("set_network_policy", $$"""{"network_id": 1, "max_members": {{max}}, "allowed_ports": [22, 443]}""");
        await ShowAsync("get_network_policy", """{"network_id": 1}""");
        await ShowAsync("set_expr_policy", """{"network_id": 1, "expr_policy": {"version": 1, "rules": [{"name": "all"}]} }""");
        await ShowAsync("get_expr_policy", """{"network_id": 1}""");
        await SendAsync("set_expr_policy", """{"network_id": 1, "expr_policy": null}""");
        await ShowAsync("set_rbac_preassignments", """{"network_id": 1, "roles": [{"external_id": "erin", "role": "admin"}]}""");
        await ShowAsync("get_rbac_preassignments", """{"network_id": 1}""");
        await ShowAsync("get_network", """{"network_id": 1}""");
        await ShowAsync("list_networks", "{}");
    }

    private async Task MembersAsync()
    {
        var joined = await ShowAsync("join_network", """{"node_id": 2, "network_id": 1, "token": "a-long-random-text"}""", signer: 2);
        var revision = joined["revision"];
        await ShowAsync("watch", $$"""{"from_revision": {{revision}}, "network_id": 1, "max": 100, "wait_ms": 10000}""");
        await ShowAsync("get_audit", """{"network_id": 1, "action": "network.joined"}""");
        await ShowAsync("promote_member", """{"network_id": 1, "target_node_id": 2}""", signer: 1);
        await ShowAsync("demote_member", """{"network_id": 1, "target_node_id": 2}""", signer: 1);
        await ShowAsync("set_member_tags", """{"network_id": 1, "target_node_id": 2, "tags": ["gateway", "test"]}""");
        await ShowAsync("add_member_tags", """{"network_id": 1, "target_node_id": 2, "tags": ["eu"]}""");
        await ShowAsync("remove_member_tags", """{"network_id": 1, "target_node_id": 2, "tags": ["test"]}""");
        await ShowAsync("get_member_tags", """{"network_id": 1, "target_node_id": 2}""");
        await ShowAsync("get_member_role", """{"network_id": 1, "target_node_id": 2}""");
        await ShowAsync("list_nodes", """{"network_id": 1, "limit": 100}""");
        await ShowAsync("get_node", """{"node_id": 2}""");
    }

    private async Task ValuesAsync()
    {
        await ShowAsync("declare_value", """{"name": "hostname", "unique": true, "readers": "peers", "writers": "holder"}""");
        await ShowAsync("set_value", """{"node_id": 2, "name": "hostname", "text": "gateway-1"}""", signer: 2);
        await ShowAsync("get_value", """{"node_id": 2, "name": "hostname"}""");
        await ShowAsync("find_value", """{"name": "hostname", "text": "gateway-1"}""");
        await ShowAsync("list_values", """{"node_id": 2}""");
        await ShowAsync("list_value_declarations", "{}");
        await ShowAsync("dry_run", """{"steps": [{"type": "rename_network", "network_id": 1, "name": "operations"}]}""");
    }

    private async Task PeersAsync()
    {
        await ShowAsync("list_peers", """{"node_id": 1, "value_names": ["hostname"]}""", signer: 1);
        await ShowAsync("watch_peers", """{"node_id": 1}""", signer: 1);
        await ShowAsync("are_peers", """{"node_id": 1, "target_node_id": 2}""");
        await ShowAsync("get_certificate", """{"network_id": 1, "node_id": 2}""", signer: 2);
        await ShowAsync("get_certificate_keys", "{}");
        await ShowAsync("rotate_signing_key", "{}");
    }

    private async Task InvitesAndJoinRequestsAsync()
    {
        const string Invite = """{"network_id": 1, "inviter_id": 1, "target_node_id": 3}""";
        const string JoinRequest = """{"node_id": 3, "network_id": 1}""";
        await SendAsync("set_join_rule", """{"network_id": 1, "join_rule": "approval"}""");
        await ShowAsync("invite_to_network", Invite, signer: 1);
        await ShowAsync("poll_invites", """{"node_id": 3}""", signer: 3);
        await ShowAsync("list_invites", """{"network_id": 1}""");
        await ShowAsync("revoke_invite", """{"network_id": 1, "target_node_id": 3}""");
        await SendAsync("invite_to_network", Invite);
        await ShowAsync("respond_invite", """{"node_id": 3, "network_id": 1, "accept": true}""", signer: 3);
        await ShowAsync("leave_network", """{"node_id": 3, "network_id": 1}""", signer: 3);
        await ShowAsync("request_join", JoinRequest, signer: 3);
        await ShowAsync("list_join_requests", """{"network_id": 1}""");
        await ShowAsync("withdraw_join_request", JoinRequest, signer: 3);
        await SendAsync("request_join", JoinRequest);
        await ShowAsync("decide_join_request", """{"network_id": 1, "target_node_id": 3, "approve": true}""", signer: 1);
    }

    private async Task JoinKeysAsync()
    {
        var created = await ShowAsync("create_join_key", """{"network_id": 1, "label": "build machines", "uses": 10, "tags": ["ci"], "enrols": true}""");
        var key = (string)created["key"]!;
        var machine = _keys[6].PublicKey;
        var proof = Enrolment.Create(_keys[6], key, ReplicaHost.ClusterId).Proof;
        await ShowAsync("join_with_key", $$"""{"node_id": 4, "key": "{{key}}"}""");
        var enrolled = await ShowAsync("enrol_node", $$"""{"public_key": "{{machine}}", "key": "{{key}}", "key_proof": "{{proof}}"}""");
        _enrolled = (uint)enrolled["node_id"]!;
        await ShowAsync("list_join_keys", """{"network_id": 1}""");
        await ShowAsync("kick_member", $$"""{"network_id": 1, "target_node_id": {{_enrolled}} }""", signer: 1);
        await ShowAsync("list_removals", """{"network_id": 1}""");
        await ShowAsync("lift_removal", $$"""{"network_id": 1, "public_key": "{{machine}}"}""");
        await ShowAsync("revoke_join_key", $$"""{"network_id": 1, "key_id": {{created["key_id"]}} }""");
    }

    private async Task EndsAsync()
    {
        await ShowAsync("set_member", $$"""{"network_id": 1, "target_node_id": {{_enrolled}}, "role": "admin"}""");
        await ShowAsync("transfer_ownership", """{"network_id": 1, "new_owner_id": 2}""", signer: 1);
        await ShowAsync("set_member_expiry", """{"network_id": 1, "target_node_id": 3, "expires_in_s": 86400}""");
        await ShowAsync("set_node_expiry", """{"node_id": 3, "expires_in_s": 2592000}""");
        await ShowAsync("set_node_ephemeral", """{"node_id": 2, "lifetime_s": 300}""", signer: 2);
        await ShowAsync("renew_node", """{"node_id": 2}""", signer: 2);
        await ShowAsync("remove_value", """{"node_id": 2, "name": "hostname"}""", signer: 2);
        await ShowAsync("run_transaction", """
            {
                "conditions": [{"check": "exists", "node_id": 2}],
                "steps": [
                    {"type": "create_network", "node_id": 1, "name": "lab", "join_rule": "invite", "enterprise": true},
                    {"type": "set_member", "network_id": {"step": 0}, "target_node_id": 2, "role": "member"}
                ]
            }
            """);
        await ShowAsync("delete_network", """{"network_id": 2}""", signer: 1);
        await ShowAsync("deregister_node", """{"node_id": 4}""");
    }

    private async Task RulesAndSuspensionAsync()
    {
        await ShowAsync("set_peer_rules", """{"network_id": 1, "pairs": ["laptop:server", "gateway:*"]}""", signer: 1);
        await SendAsync("declare_value", """{"name": "address", "unique": true, "readers": "peers"}""");
        await ShowAsync("allocate_value", """{"network_id": 1, "node_id": 2, "name": "address", "first": 1, "last": 254}""");
        await ShowAsync("set_member_suspended", """{"network_id": 1, "target_node_id": 3, "suspended": true}""", signer: 1);
        await ShowAsync("set_node_suspended", """{"node_id": 3, "suspended": true}""");
    }

    private async Task MachinesAsync()
    {
        await SendAsync("set_address_range", """{"range": "100.64.0.0/10"}""");
        var key = (string)(await SendAsync("create_join_key", """{"network_id": 1, "enrols": "after_approval"}"""))["key"]!;
        var proof = Enrolment.Create(_keys[7], key, ReplicaHost.ClusterId).Proof;
        var node = (await SendAsync("enrol_node", $$"""{"public_key": "{{_keys[7].PublicKey}}", "key": "{{key}}", "key_proof": "{{proof}}"}"""))["node_id"];
        await ShowAsync("approve_member", $$"""{"network_id": 1, "target_node_id": {{node}} }""", signer: 1);
        await ShowAsync("rename_member", $$"""{"network_id": 1, "target_node_id": {{node}}, "name": "laptop"}""", signer: 1);
        await ShowAsync("set_address_range", """{"range": "10.8.0.0/16"}""");
        await ShowAsync("get_address_range", "{}");
    }

    // The cluster has one voter, so the commands that add it and make it the leader find their work done.
    private async Task ClusterAsync()
    {
        await ShowAsync("status", "{}");
        var voter = (await ShowAsync("cluster_status", "{}"))["replicas"]![0]!;
        await ShowAsync("snapshot_read", """{"offset": 0, "length": 12}""");
        await ShowAsync("correct_cluster_time", "{}");
        await ShowAsync("cluster_add", $$"""{"replica": "r1", "raft_address": "{{voter["raft_address"]}}", "peer_address": "{{voter["peer_address"]}}"}""");
        await ShowAsync("cluster_transfer", """{"replica": "r1"}""");
        await ShowAsync("cluster_add_reader", """{"replica": "far", "peer_address": "127.0.0.2:7002"}""");
        await ShowAsync("cluster_remove", """{"replica": "far"}""");
    }

    // Sends the example of a command.
    private async Task<JsonNode> ShowAsync(string command, string fields, uint? signer = null)
    {
        var before = host.Replica.State;
        var answer = await SendAsync(command, fields, signer);
        var request = RegistryClient.Fields(command, FieldsOf(fields));
        _examples.Add(command, Example.Of(request, answer, signer));
        if (afterStep is not null) await afterStep(new(command, request, signer, before));
        return answer;
    }

    // Without a signer, a registry admin sends the request.
    private async Task<JsonNode> SendAsync(string command, string fields, uint? signer = null)
    {
        RegistryClient.Ok(signer is { } node
            ? await _client.SignedAsync(new(new(node), _keys[node]), command, FieldsOf(fields))
            : await _client.AdminAsync(command, FieldsOf(fields)));
        return JsonNode.Parse(_client.Last.Content.Span)!;
    }

    private static (string, object?)[] FieldsOf(string json) => [.. JsonNode.Parse(json)!.AsObject().Select(field => (field.Key, (object?)field.Value))];
}
