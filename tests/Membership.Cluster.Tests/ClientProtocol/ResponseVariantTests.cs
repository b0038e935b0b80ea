using System.Text.Json;
using Membership.Cluster.Tests.Replicas;
using Membership.Cluster.Tests.Support;
using Membership.Protocol.Signing;
using Xunit;
using static Membership.Cluster.Tests.ClientProtocol.WireClient;

namespace Membership.Cluster.Tests.ClientProtocol;

/// <summary>
/// Checks every field of the responses that the golden rows lack: those to members and anonymous callers, and to requests that change nothing. It need not
/// list every command, because <c>StoryTransportTests</c> does.
/// </summary>
[Trait("Category", "Extended")]
public sealed class ResponseVariantTests(ITestOutputHelper output)
{
    private const string Rules = """{"links":3,"cycle":"24h","prune":1,"fill":2,"prune_by":"age","fill_how":"random"}""";
    private const string Policy = """{ "version":1, "rules":[ 7 ] }""";

    private static readonly string[] TagsAB = ["a", "b"];
    private static readonly int[] Ports = [22, 443];
    private static readonly string[] Pairs = ["server:laptop", "hub:*", "laptop:server"];

    private WireClient _client = null!;
    private JsonElement _last;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Each_variant_is_answered_as_specified(bool byLeader)
    {
        await using var group = await ServedGroup.StartAsync(output);
        var replica = byLeader ? await group.Replicas.LeaderAsync() : await group.Replicas.FollowerAsync();
        await Wait.UntilAsync(() => replica.Status.StateVersion == replica.Status.NewestStateVersion, "the newest commands to be in force");
        using (_client = await group.ConnectAsync(replica))
        {
            var (alice, bob, carol) = (await NodesAsync(), await _client.RegisterAsync(), await _client.RegisterAsync());
            await NodeQueriesAsync(alice);
            var net = await NetworkAsync(alice);
            await MembersAsync(net, alice, bob, carol);
            await NetworkQueriesAsync(net, alice);
            await InvitesAsync(alice, bob, carol);
            await ValuesAsync(alice);
            await TransactionsAsync(alice);
            await JoinsAsync(alice, carol);
            await LifetimesAsync(alice, carol);
            await RulesAndSuspensionAsync(alice, carol);
            await OperatorQueriesAsync(group.Replicas.ClusterId, replica.Status.ReplicaId, replica.Status.Leader!);
            await EndsAsync(net, alice, carol);
        }

        await group.Replicas.AgreeAsync((await group.Replicas.LeaderAsync()).Status.Revision);
    }

    private async Task<WireNode> NodesAsync()
    {
        var node = new WireNode(0, WireNode.NewKey());
        await SignedAsync(node, "register_node", """ "node_id":1,"existing":false """, ("public_key", node.PublicKey));
        await AdminAsync("register_node", """ "node_id":1,"existing":true """, ("public_key", node.PublicKey));
        node = node with { Id = 1 };
        await AdminAsync("set_external_id", """ "node_id":1,"external_id":"Alice@x" """, ("node_id", 1), ("external_id", "Alice@x"));
        await SignedAsync(node, "set_task_exec", """ "node_id":1,"task_exec":true """, ("node_id", 1), ("enabled", true));
        var next = new WireNode(1, WireNode.NewKey());
        var proof = next.Key.SignText(SignedText.RotateNodeKey("alpha", new(1), next.PublicKey));
        await SignedAsync(
            node, "rotate_node_key", """ "node_id":1,"key_version":2 """, ("node_id", 1), ("public_key", next.PublicKey), ("new_key_proof", proof));
        return next;
    }

    private async Task NodeQueriesAsync(WireNode alice)
    {
        var seen = $""" "node_id":1,"public_key":"{alice.PublicKey}","key_version":2,"task_exec":true,"registered_at":"*","networks":[] """;
        await SignedAsync(alice, "get_node", $"""{seen},"external_id":"Alice@x" """, ("node_id", 1));
        await SignedAsync(alice, "poll_invites", """ "invites":[] """, ("node_id", 1));
        await AdminAsync(
            "list_nodes",
            """ "network_id":0,"nodes":[{"node_id":1,"address":"0:0000.0000.0001","task_exec":true,"joined_at":"*"}],"next":1 """,
            ("network_id", 0), ("limit", 1));
    }

    private async Task<int> NetworkAsync(WireNode alice)
    {
        await AdminAsync(
            "create_network", """ "network_id":1,"name":"plain","join_rule":"open","enterprise":false """,
            ("node_id", alice.Id), ("name", "plain"), ("join_rule", "open"));
        await AdminAsync(
            "create_network", """ "network_id":2,"name":"garden","join_rule":"token","enterprise":true,"managed":true """,
            ("node_id", alice.Id), ("name", "garden"), ("join_rule", "token"), ("token", "t"), ("network_admin_token", "net"), ("enterprise", true),
            ("rules", JsonElement.Parse(Rules)), ("expr_policy", JsonElement.Parse(Policy)));
        await SignedAsync(alice, "rename_network", """ "network_id":2,"name":"park" """, ("network_id", 2), ("name", "park"));
        await AdminAsync("set_network_enterprise", """ "network_id":1,"enterprise":true """, ("network_id", 1), ("enterprise", true));
        await SignedAsync(alice, "set_join_rule", """ "network_id":2,"join_rule":"token" """, ("network_id", 2), ("join_rule", "token"), ("token", "u"));
        await SignedAsync(alice, "set_network_admin_token", """ "network_id":2 """, ("network_id", 2), ("network_admin_token", "park"));
        await SignedAsync(
            alice, "set_network_policy", """ "network_id":2,"max_members":0,"allowed_ports":[22,443],"description":"" """,
            ("network_id", 2), ("allowed_ports", Ports));
        await SignedAsync(
            alice, "set_network_policy", """ "network_id":2,"max_members":9,"allowed_ports":[22,443],"description":"d" """,
            ("network_id", 2), ("max_members", 9), ("description", "d"));
        await SignedAsync(alice, "set_expr_policy", """ "network_id":1 """, ("network_id", 1), ("expr_policy", JsonElement.Parse(Policy)));
        await SignedAsync(alice, "set_expr_policy", """ "network_id":1,"cleared":true """, ("network_id", 1), ("expr_policy", ""));
        object[] roles = [new { external_id = "bob@x", role = "admin" }];
        await AdminAsync("set_rbac_preassignments", """ "network_id":2,"count":1 """, ("network_id", 2), ("roles", roles));
        return 2;
    }

    private async Task MembersAsync(int net, WireNode alice, WireNode bob, WireNode carol)
    {
        await AdminAsync("set_external_id", $""" "node_id":{bob.Id},"external_id":"BOB@x" """, ("node_id", bob.Id), ("external_id", "BOB@x"));
        var documents = $""" "rules":{Rules},"expr_policy":{Policy} """;
        await SignedAsync(
            bob, "join_network", $""" "network_id":{net},"address":"2:0002.0000.0002","role":"admin",{documents} """,
            ("node_id", bob.Id), ("network_id", net), ("token", "u"));
        await SignedAsync(
            carol, "join_network", $""" "network_id":{net},"address":"2:0002.0000.0003","role":"member",{documents} """,
            ("node_id", carol.Id), ("network_id", net), ("token", "u"));
        (string, object?)[] target = [("network_id", net), ("target_node_id", carol.Id)];
        var about = $""" "network_id":{net},"target_node_id":{carol.Id} """;
        await SignedAsync(alice, "promote_member", $"""{about},"role":"admin" """, target);
        await SignedAsync(alice, "demote_member", $"""{about},"role":"member" """, target);
        await SignedAsync(bob, "set_member_tags", $"""{about},"tags":["a","b"] """, [.. target, ("tags", TagsAB)]);
        await SignedAsync(bob, "remove_member_tags", about, [.. target, ("tags", TagsAB[1..])]);
        await SignedAsync(bob, "add_member_tags", about, [.. target, ("tags", TagsAB)]);
        await MemberQueriesAsync(net);
        await SignedAsync(bob, "kick_member", about, target);
        await SignedAsync(
            carol, "join_network", $""" "network_id":{net},"address":"2:0002.0000.0003","role":"member",{documents} """,
            ("node_id", carol.Id), ("network_id", net), ("token", "u"));
        await SignedAsync(
            alice, "transfer_ownership", $""" "network_id":{net},"old_owner":{alice.Id},"new_owner":{bob.Id} """, ("network_id", net), ("new_owner_id", bob.Id));
        await SignedAsync(
            bob, "transfer_ownership", $""" "network_id":{net},"old_owner":{bob.Id},"new_owner":{alice.Id} """, ("network_id", net), ("new_owner_id", alice.Id));
        await SignedAsync(bob, "leave_network", $""" "network_id":{net} """, ("node_id", bob.Id), ("network_id", net));
    }

    private async Task MemberQueriesAsync(int net)
    {
        static string Member(int node, string role, string tags) =>
            $$"""{"node_id":{{node}},"address":"2:0002.0000.000{{node}}","role":"{{role}}","member_tags":{{tags}},"task_exec":{{(node == 1 ? "true" : "false")}},"joined_at":"*"}""";
        const string Tags = """ ["a","b"],"tags_set_by":"node:2" """;
        const string OfAlice = """ [],"external_id":"Alice@x" """, OfBob = """ [],"external_id":"BOB@x" """;
        await AdminAsync(
            "list_nodes",
            $""" "network_id":{net},"nodes":[{Member(1, "owner", OfAlice)},{Member(2, "admin", OfBob)},{Member(3, "member", Tags)}] """,
            ("network_id", net));
    }

    private async Task NetworkQueriesAsync(int net, WireNode alice)
    {
        const string Backbone = """{"id":0,"name":"backbone","join_rule":"open","enterprise":false,"created":"*"}""";
        const string Plain = """{"id":1,"name":"plain","join_rule":"open","enterprise":true,"created":"*","members":1}""";
        const string Park = $$""" "id":2,"name":"park","join_rule":"token","enterprise":true,"created":"*","members":2, """
            + $$""" "max_members":9,"description":"d","managed":true,"rules":{{Rules}},"has_expr_policy":true,"join_token_set_by":1,"admin_token_set_by":1 """;
        await AskAsync("list_networks", $""" "networks":[{Backbone},{Plain}] """, """{"type":"list_networks"}""");
        await SignedAsync(alice, "list_networks", $$""" "networks":[{{Backbone}},{{Plain}},{{{Park}}}] """);
        await SignedAsync(alice, "get_network", $""" "network_id":{net},{Park} """, ("network_id", net));
        await AdminAsync("get_network", $""" "network_id":{net},{Park} """, ("network_id", net));
        await SignedAsync(
            alice, "get_network_policy", $""" "network_id":{net},"max_members":9,"allowed_ports":[22,443],"description":"d" """, ("network_id", net));
        await SignedAsync(alice, "get_network_policy", """ "network_id":1,"max_members":0,"allowed_ports":[],"description":"" """, ("network_id", 1));
        await SignedAsync(alice, "get_expr_policy", $""" "network_id":{net},"expr_policy":{Policy} """, ("network_id", net));
        await SignedAsync(alice, "get_expr_policy", """ "network_id":1 """, ("network_id", 1));
    }

    private async Task InvitesAsync(WireNode alice, WireNode bob, WireNode carol)
    {
        await SignedAsync(alice, "set_join_rule", """ "network_id":1,"join_rule":"invite" """, ("network_id", 1), ("join_rule", "invite"));
        foreach (var guest in new[] { bob, carol })
        {
            var about = $""" "network_id":1,"target_node_id":{guest.Id} """;
            (string, object?)[] invite = [("network_id", 1), ("inviter_id", alice.Id), ("target_node_id", guest.Id)];
            await SignedAsync(alice, "invite_to_network", about, invite);
            await SignedAsync(alice, "invite_to_network", $"""{about},"status":"already_invited" """, invite);
            await SignedAsync(guest, "poll_invites", """ "invites":[{"network_id":1,"inviter_id":1,"timestamp":"*"}] """, ("node_id", guest.Id));
            await SignedAsync(
                alice, "list_invites", $$""" "network_id":1,"invites":[{"target_node_id":{{guest.Id}},"inviter_id":1,"timestamp":"*"}] """, ("network_id", 1));
            await SignedAsync(alice, "revoke_invite", about, ("network_id", 1), ("target_node_id", guest.Id));
            await SignedAsync(alice, "invite_to_network", about, invite);
            var accepts = guest == bob;
            await SignedAsync(
                guest, "respond_invite",
                accepts ? """ "network_id":1,"accepted":true,"address":"1:0001.0000.0002","role":"member" """ : """ "network_id":1,"accepted":false """,
                ("node_id", guest.Id), ("network_id", 1), ("accept", accepts));
        }
    }

    private async Task ValuesAsync(WireNode alice)
    {
        const string Value = """{"node_id":1,"name":"host","text":"gate","revision":"*"}""";
        (string, object?)[] host = [("node_id", alice.Id), ("name", "host")];
        await AdminAsync(
            "declare_value", """ "name":"host" """, ("name", "host"), ("unique", true), ("readers", "viewers"), ("writers", "holder"), ("max_bytes", 9));
        await AdminAsync(
            "list_value_declarations",
            """ "declarations":[{"name":"host","unique":true,"readers":"viewers","writers":"holder","max_bytes":9,"quiet":false}] """);
        await SignedAsync(alice, "set_value", """ "name":"host","existing":false """, [.. host, ("text", "gate")]);
        await SignedAsync(alice, "get_value", $""" "value":{Value} """, host);
        await SignedAsync(alice, "find_value", $""" "value":{Value} """, ("name", "host"), ("text", "gate"));
        await SignedAsync(alice, "list_values", $""" "values":[{Value}] """, ("node_id", alice.Id));
        await SignedAsync(alice, "remove_value", """ "name":"host","existing":true """, host);
    }

    private async Task TransactionsAsync(WireNode alice)
    {
        const string Answers = """ "steps":[{"type":"set_value_ok","name":"host","existing":false}] """;
        const string Event = """{"revision":"*","time":"*","actor":"*","actor_role":"*","action":"value.set","request_id":"*","""
            + """ "attributes":{"node_id":1,"name":"host"}}""";
        object[] steps = [new { type = "set_value", node_id = alice.Id, name = "host", text = "door" }];
        object[] conditions = [new { check = "absent", node_id = alice.Id, name = "host" }];
        await SignedAsync(alice, "dry_run", $"""{Answers},"events":[{Event}] """, ("steps", steps), ("conditions", conditions));
        await SignedAsync(alice, "run_transaction", Answers, ("steps", steps), ("conditions", conditions));
    }

    private async Task JoinsAsync(WireNode alice, WireNode carol)
    {
        (string, object?)[] own = [("node_id", carol.Id), ("network_id", 1)];
        await SignedAsync(alice, "set_join_rule", """ "network_id":1,"join_rule":"approval" """, ("network_id", 1), ("join_rule", "approval"));
        await SignedAsync(carol, "request_join", """ "network_id":1,"existing":false """, own);
        await SignedAsync(alice, "list_join_requests", """ "requests":[{"network_id":1,"node_id":3,"timestamp":"*"}] """, ("network_id", 1));
        await SignedAsync(alice, "decide_join_request", """ "network_id":1,"target_node_id":3 """, ("network_id", 1), ("target_node_id", 3), ("approve", false));

        await SignedAsync(
            alice, "create_join_key", """ "network_id":1,"key_id":"*","key":"*","uses":2,"member_lifetime_s":0,"tags":[] """,
            ("network_id", 1), ("label", "ci"), ("uses", 2), ("expires_in_s", 0));
        var (id, key) = (_last.GetProperty("key_id").GetUInt32(), _last.GetProperty("key").GetString());
        await SignedAsync(carol, "join_with_key", """ "network_id":1,"address":"1:0001.0000.0003","role":"member" """, ("node_id", carol.Id), ("key", key));
        var listed = $$"""{"key_id":{{id}},"label":"ci","creator_node_id":1,"created":"*","uses":2,"used":1,"tags":[],"member_lifetime_s":0}""";
        await SignedAsync(alice, "list_join_keys", $""" "network_id":1,"keys":[{listed}] """, ("network_id", 1));
        await SignedAsync(alice, "revoke_join_key", $""" "network_id":1,"key_id":{id} """, ("network_id", 1), ("key_id", id));

        await AdminAsync(
            "create_join_key", """ "network_id":1,"key_id":"*","key":"*","uses":0,"member_lifetime_s":0,"tags":[],"enrols":true """,
            ("network_id", 1), ("enrols", true), ("uses", 0), ("expires_in_s", 0));
        await SignedAsync(
            carol with { Id = 0 }, "enrol_node", """ "node_id":3,"network_id":1,"address":"1:0001.0000.0003","role":"member","existing":true """,
            ("public_key", carol.PublicKey), ("key", _last.GetProperty("key").GetString()));

        (string, object?)[] target = [("network_id", 1), ("target_node_id", carol.Id)];
        await SignedAsync(alice, "kick_member", """ "network_id":1,"target_node_id":3 """, target);
        const string Removal = """{"public_key":"*","node_id":3,"cause":"kicked","removed_at":"*","key_ids":["*"]}""";
        await SignedAsync(alice, "list_removals", $""" "network_id":1,"removals":[{Removal}] """, ("network_id", 1));
        await AdminAsync("lift_removal", """ "network_id":1,"public_key":"*","existing":true """, ("network_id", 1), ("public_key", carol.PublicKey));
        await AdminAsync("set_member", """ "network_id":1,"target_node_id":3,"role":"member","existing":false """, [.. target, ("role", "member")]);
    }

    private async Task LifetimesAsync(WireNode alice, WireNode carol)
    {
        (string, object?)[] target = [("network_id", 1), ("target_node_id", carol.Id)];
        await AdminAsync("set_member", """ "network_id":1,"target_node_id":3,"role":"admin","existing":true """, [.. target, ("role", "admin")]);
        await SignedAsync(alice, "set_member_expiry", """ "network_id":1,"target_node_id":3,"expires_at":"*" """, [.. target, ("expires_in_s", 3600)]);
        await SignedAsync(carol, "set_node_ephemeral", """ "node_id":3,"expires_at":"*" """, ("node_id", 3), ("lifetime_s", 3600));

        await SignedAsync(carol, "are_peers", """ "node_id":3,"target_node_id":1,"are_peers":true """, ("node_id", 3), ("target_node_id", 1));
        const string Peer = """{"node_id":1,"public_key":"*","networks":[{"network_id":1,"role":"owner","tags":[]}],"values":[]}""";
        await SignedAsync(carol, "list_peers", $""" "peers":[{Peer}],"next":1 """, ("node_id", 3), ("network_id", 1), ("limit", 1));

        static string Key(int number) => $$"""{"kty":"OKP","crv":"Ed25519","alg":"EdDSA","use":"sig","kid":"alpha:{{number}}","x":"*"}""";
        await AdminAsync("rotate_signing_key", """ "key_id":1 """);
        await AdminAsync("get_certificate_keys", $""" "keys":[{Key(1)},{Key(2)},{Key(0)}] """);
    }

    private async Task RulesAndSuspensionAsync(WireNode alice, WireNode carol)
    {
        (string, object?)[] target = [("network_id", 1), ("target_node_id", carol.Id)];
        await SignedAsync(alice, "set_peer_rules", """ "network_id":1,"pairs":["*:hub","laptop:server"] """, ("network_id", 1), ("pairs", Pairs));

        (string, object?)[] address = [("network_id", 1), ("node_id", carol.Id), ("name", "address"), ("first", 10), ("last", 20)];
        await AdminAsync("declare_value", """ "name":"address" """, ("name", "address"), ("unique", true));
        await AdminAsync("allocate_value", """ "number":10,"existing":false """, address);
        await AdminAsync("allocate_value", """ "number":10,"existing":true """, address);

        await SignedAsync(alice, "set_member_suspended", """ "network_id":1,"target_node_id":3,"suspended":true """, [.. target, ("suspended", true)]);
        await SignedAsync(alice, "get_member_role", """ "network_id":1,"target_node_id":3,"role":"admin","suspended":true """, target);
        await SignedAsync(alice, "set_member_suspended", """ "network_id":1,"target_node_id":3,"suspended":false """, [.. target, ("suspended", false)]);
        await AdminAsync("set_node_suspended", """ "node_id":3,"suspended":false """, ("node_id", 3), ("suspended", false));
    }

    private async Task OperatorQueriesAsync(string cluster, string replica, string leader)
    {
        const string Record = """{"number":"*","revision":"*","time":"*","actor":"*","actor_role":"*","action":"node.key_rotated","""
            + """ "request_id":"*","attributes":{"node_id":1,"key_version":2},"previous_hash":"*","hash":"*"}""";
        await AdminAsync("get_audit", $""" "records":[{Record}],"oldest":1 """, ("action", "node.key_rotated"));
        await AskAsync(
            "status",
            $""" "cluster":"{cluster}","replica":"{replica}","leader":"{leader}","term":"*","commit":"*","applied":"*","digest":"*","version":"*", """
            + """ "lag":"*","lag_ms":0,"cluster_time":"*","clock":"*" """,
            """{"type":"status"}""");
        await AdminAsync(
            "snapshot_read", """ "index":"*","size":"*","sha256":"*","offset":0,"data":"*","more":true """, ("offset", 0), ("length", 8));
    }

    private async Task EndsAsync(int net, WireNode alice, WireNode carol)
    {
        await SignedAsync(alice, "delete_network", $""" "network_id":{net} """, ("network_id", net));
        await SignedAsync(carol, "deregister_node", $""" "node_id":{carol.Id},"existing":true """, ("node_id", carol.Id));
        await AdminAsync("deregister_node", $""" "node_id":{carol.Id},"existing":false """, ("node_id", carol.Id));
    }

    private Task AdminAsync(string type, string fields, params (string Name, object? Value)[] request) => AskAsync(type, fields, Admin(type, request));

    private Task SignedAsync(WireNode node, string type, string fields, params (string Name, object? Value)[] request) =>
        AskAsync(type, fields, _client.Signed(node, type, request));

    private async Task AskAsync(string type, string fields, string request) => Expected.Success(type, fields, _last = await _client.AskAsync(request));
}
