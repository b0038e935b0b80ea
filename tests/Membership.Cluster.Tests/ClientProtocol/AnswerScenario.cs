using System.Text.Json;
using Membership.Protocol.Signing;
using static Membership.Cluster.Tests.ClientProtocol.WireClient;

namespace Membership.Cluster.Tests.ClientProtocol;

/// <summary>
/// Rejections, retries, and writes that directly precede or follow a request whose response depends on them. In the end nothing remains, so the sequence can
/// be repeated. It need not list every command, because <c>StoryTransportTests</c> does.
/// </summary>
/// <param name="client">Signs the requests.</param>
/// <param name="lastNode">The last node id in use.</param>
/// <param name="lastNetwork">The last network id in use.</param>
/// <param name="lastRevision">The current revision.</param>
internal sealed class AnswerScenario(WireClient client, uint lastNode, int lastNetwork, ulong lastRevision)
{
    private const string Rules = """{"links":3,"cycle":"24h","prune":1,"fill":2,"prune_by":"age","fill_how":"random"}""";

    private static readonly string[] Tags = ["x", "y"];
    private static readonly string[] NoTags = [];
    private static readonly string[] Pairs = ["y:x"];
    private static readonly string[] Everybody = ["*:*"];
    private static readonly int[] Ssh = [22];
    private static readonly int[] Web = [80, 443];

    private readonly WireNode _owner = New(lastNode + 1);
    private readonly WireNode _admin = New(lastNode + 2);
    private readonly WireNode _member = New(lastNode + 3);
    private readonly WireNode _stranger = New(lastNode + 4);
    private readonly int _open = lastNetwork + 1;
    private readonly int _closed = lastNetwork + 2;

    public IEnumerable<string> Requests() =>
    [
        .. Nodes(), .. Networks(), .. Refusals(), .. Policies(), .. Members(), .. Invites(), .. Values(),
        .. RulesAndSuspension(), .. Transactions(), .. Repetitions(), .. Ends(),
    ];

    private IEnumerable<string> Nodes()
    {
        foreach (var node in new[] { _owner, _admin, _member, _stranger }) yield return Admin("register_node", ("public_key", node.PublicKey));
        yield return Admin("register_node", ("public_key", _owner.PublicKey));
        yield return Admin("set_external_id", ("node_id", _admin.Id), ("external_id", "Admin@x"));
        yield return client.Signed(_owner, "set_task_exec", ("node_id", _owner.Id), ("enabled", true));
        var next = WireNode.NewKey();
        yield return client.Signed(
            _member, "rotate_node_key", ("node_id", _member.Id), ("public_key", next.PublicKey.ToString()),
            ("new_key_proof", next.SignText(SignedText.RotateNodeKey("alpha", new(_member.Id), next.PublicKey.ToString()))));
        yield return client.Signed(_member, "set_task_exec", ("node_id", _member.Id), ("enabled", true));
        yield return client.Signed(new(lastNode + 9, _member.Key), "set_task_exec", ("node_id", lastNode + 9), ("enabled", true));
        yield return client.Signed(_owner, "get_node", ("node_id", _owner.Id));
    }

    private IEnumerable<string> Networks()
    {
        yield return Admin("create_network", ("node_id", _owner.Id), ("name", "open"), ("join_rule", "open"), ("enterprise", true));
        yield return Admin(
            "create_network", ("node_id", _owner.Id), ("name", "closed"), ("join_rule", "token"), ("token", "t"), ("network_admin_token", "net"),
            ("rules", JsonElement.Parse(Rules)), ("expr_policy", Policy(0)));
        yield return Admin("create_network", ("node_id", _owner.Id), ("name", "closed"), ("join_rule", "open"));
        yield return client.Signed(_owner, "rename_network", ("network_id", _closed), ("name", "park"));
        yield return Admin("set_network_enterprise", ("network_id", _closed), ("enterprise", true));
        yield return client.Signed(_owner, "set_network_admin_token", ("network_id", _closed), ("network_admin_token", "new"));

        // After a query, a follower knows that the token was replaced. Without the query it might propose the next request first, which takes a
        // revision.
        yield return client.Signed(_owner, "get_network", ("network_id", _closed));
        yield return Request("rename_network", ("network_id", _closed), ("name", "garden"), ("admin_token", "net")).ToJsonString();
        yield return Request("rename_network", ("network_id", _closed), ("name", "garden"), ("admin_token", "new")).ToJsonString();
        object[] roles = [new { external_id = "admin@x", role = "admin" }];
        yield return Admin("set_rbac_preassignments", ("network_id", _open), ("roles", roles));
        yield return Admin("get_rbac_preassignments", ("network_id", _open));
        yield return Admin("list_networks");
        yield return client.Signed(_stranger, "list_networks");
    }

    // A node that may not see a network is not told that the network exists, but it may be allowed to see it a moment later.
    private IEnumerable<string> Refusals()
    {
        yield return Admin("create_network", ("node_id", _owner.Id), ("name", "short"), ("join_rule", "open"));
        yield return Tag(_stranger, _open + 2);
        yield return client.Signed(_owner, "delete_network", ("network_id", _open + 2));
        yield return Tag(_stranger, _open + 2);
        yield return Tag(_stranger, _open);
        yield return Tag(_stranger, _closed);
        yield return client.Signed(_owner, "set_join_rule", ("network_id", _open), ("join_rule", "invite"));
        yield return Tag(_stranger, _open);
        yield return client.Signed(_owner, "set_join_rule", ("network_id", _open), ("join_rule", "open"));
        yield return Tag(_stranger, _open);
        yield return client.Signed(_stranger, "get_network", ("network_id", _closed));
        yield return Admin("watch_peers", ("node_id", 0));
    }

    private IEnumerable<string> Policies()
    {
        yield return client.Signed(_owner, "set_network_policy", ("network_id", _open), ("max_members", 9));
        yield return client.Signed(_owner, "set_network_policy", ("network_id", _open), ("description", "first"), ("allowed_ports", Ssh));
        yield return Admin("set_network_policy", ("network_id", _open), ("description", "second"), ("max_members", 8));
        yield return Admin("set_network_policy", ("network_id", _open), ("allowed_ports", Web));
        yield return client.Signed(_stranger, "set_network_policy", ("network_id", _open), ("max_members", 1));
        yield return client.Signed(_owner, "get_network_policy", ("network_id", _open));
    }

    private IEnumerable<string> Members()
    {
        yield return client.Signed(_owner, "set_expr_policy", ("network_id", _open), ("expr_policy", Policy(1)));
        yield return Join(_admin, _open);
        yield return client.Signed(_owner, "set_expr_policy", ("network_id", _open), ("expr_policy", Policy(2)));
        yield return Join(_stranger, _open);
        yield return client.Signed(_stranger, "leave_network", ("node_id", _stranger.Id), ("network_id", _open));
        yield return client.Signed(_owner, "set_expr_policy", ("network_id", _open), ("expr_policy", ""));
        yield return Join(_stranger, _open);
        yield return Join(_stranger, _open);
        yield return client.Signed(_owner, "set_expr_policy", ("network_id", _open), ("expr_policy", Policy(3)));
        yield return client.Signed(_owner, "get_expr_policy", ("network_id", _open));
        yield return client.Signed(_admin, "join_network", ("node_id", _admin.Id), ("network_id", _closed), ("token", "wrong"));
        yield return client.Signed(_admin, "join_network", ("node_id", _admin.Id), ("network_id", _closed), ("token", "t"));
        (string, object?)[] target = [("network_id", _open), ("target_node_id", _stranger.Id)];
        foreach (var change in new[] { "promote_member", "promote_member", "demote_member" }) yield return client.Signed(_owner, change, target);
        yield return client.Signed(_admin, "set_member_tags", [.. target, ("tags", Tags)]);
        yield return client.Signed(_admin, "remove_member_tags", [.. target, ("tags", Tags[..1])]);
        yield return client.Signed(_admin, "add_member_tags", [.. target, ("tags", Tags)]);
        foreach (var query in new[] { "get_member_role", "get_member_tags" }) yield return Admin(query, target);
        yield return Admin("get_member_tags", ("network_id", _open));
        yield return Admin("list_nodes", ("network_id", _open));
        yield return client.Signed(_admin, "kick_member", target);
        yield return client.Signed(_owner, "transfer_ownership", ("network_id", _open), ("new_owner_id", _admin.Id));
        yield return client.Signed(_admin, "transfer_ownership", ("network_id", _open), ("new_owner_id", _owner.Id));
    }

    private IEnumerable<string> Invites()
    {
        yield return client.Signed(_owner, "set_join_rule", ("network_id", _open), ("join_rule", "invite"));
        (string, object?)[] invite = [("network_id", _open), ("inviter_id", _owner.Id), ("target_node_id", _stranger.Id)];
        yield return client.Signed(_owner, "invite_to_network", invite);
        yield return client.Signed(_owner, "invite_to_network", invite);
        yield return client.Signed(_stranger, "poll_invites", ("node_id", _stranger.Id));
        yield return client.Signed(_owner, "list_invites", ("network_id", _open));
        yield return client.Signed(_owner, "revoke_invite", ("network_id", _open), ("target_node_id", _stranger.Id));
        foreach (var accepts in new[] { false, true })
        {
            yield return client.Signed(_owner, "invite_to_network", invite);
            yield return client.Signed(_stranger, "respond_invite", ("node_id", _stranger.Id), ("network_id", _open), ("accept", accepts));
            yield return client.Signed(_owner, "set_expr_policy", ("network_id", _open), ("expr_policy", Policy(accepts ? 4 : 5)));
        }

        yield return client.Signed(_stranger, "get_certificate", ("network_id", _open), ("node_id", _stranger.Id));
        yield return client.Signed(_stranger, "leave_network", ("node_id", _stranger.Id), ("network_id", _open));
        yield return client.Signed(_stranger, "get_certificate", ("network_id", _open), ("node_id", _stranger.Id));
        yield return client.Signed(_owner, "set_join_rule", ("network_id", _open), ("join_rule", "open"));
    }

    private IEnumerable<string> Values()
    {
        (string, object?)[] host = [("node_id", _owner.Id), ("name", "host")];
        yield return client.Signed(_owner, "set_value", [.. host, ("text", "gate")]);
        yield return Admin("declare_value", ("name", "host"), ("unique", true), ("readers", "holder"), ("writers", "holder"));
        yield return client.Signed(_owner, "set_value", [.. host, ("text", "gate")]);
        yield return client.Signed(_admin, "set_value", ("node_id", _admin.Id), ("name", "host"), ("text", "gate"));
        foreach (var reader in new[] { _owner, _stranger }) yield return client.Signed(reader, "get_value", host);
        yield return Admin("find_value", ("name", "host"), ("text", "gate"));
        yield return Admin("list_values", ("nested", true));
        yield return Admin("list_value_declarations");
        yield return client.Signed(_owner, "remove_value", host);
        yield return Admin("declare_value", ("name", "host"));
    }

    // The network and the declarations end as they began.
    private IEnumerable<string> RulesAndSuspension()
    {
        (string, object?)[] target = [("network_id", _open), ("target_node_id", _stranger.Id)];
        yield return Admin("set_member", [.. target, ("role", "member")]);
        yield return client.Signed(_owner, "set_peer_rules", ("network_id", _open), ("pairs", Pairs));
        yield return client.Signed(_stranger, "get_network", ("network_id", _open));
        yield return client.Signed(_stranger, "get_node", ("node_id", _owner.Id));
        yield return client.Signed(_owner, "set_peer_rules", ("network_id", _open), ("pairs", Everybody));

        yield return Admin("declare_value", ("name", "host"), ("unique", true));
        foreach (var node in new[] { _stranger, _stranger, _owner })
            yield return Admin("allocate_value", ("network_id", _open), ("node_id", node.Id), ("name", "host"), ("first", 5), ("last", 5));

        foreach (var suspended in new[] { true, false })
        {
            yield return client.Signed(_owner, "set_member_suspended", [.. target, ("suspended", suspended)]);
            yield return Admin("set_node_suspended", ("node_id", _stranger.Id), ("suspended", suspended));
            yield return Admin("list_nodes", ("network_id", _open));
            yield return client.Signed(_stranger, "leave_network", ("node_id", _stranger.Id), ("network_id", _open));
        }

        yield return Admin("declare_value", ("name", "host"));
    }

    // The second attempt fails at its condition, and the third one at its first step.
    private IEnumerable<string> Transactions()
    {
        object[] steps =
        [
            new { type = "join_network", node_id = _member.Id, network_id = _open },
            new { type = "set_network_policy", network_id = _open, description = "joined" },
            new { type = "set_value", network_id = _open, node_id = _member.Id, name = "seat", text = "7" },
        ];
        object[] conditions = [new { check = "exists", network_id = _open }, new { check = "absent", network_id = _open, node_id = _member.Id }];
        foreach (var required in new[] { conditions, conditions, [] })
        {
            foreach (var type in new[] { "dry_run", "run_transaction" }) yield return Admin(type, ("steps", steps), ("conditions", required));
        }
    }

    // The answer to a repeated request describes the network's current content. The query after the repetition waits for all earlier answers.
    private IEnumerable<string> Repetitions()
    {
        var join = Join(_stranger, _open);
        var refused = Tag(_stranger, _closed);
        yield return join;
        yield return refused;
        yield return client.Signed(_owner, "set_expr_policy", ("network_id", _open), ("expr_policy", Policy(6)));
        yield return join;
        yield return refused;
        yield return """{"type":"status"}""";
        yield return client.Signed(_stranger, "leave_network", ("node_id", _stranger.Id), ("network_id", _open));
        yield return join;
        yield return Admin("snapshot_read", ("offset", 0), ("length", 8));
    }

    private IEnumerable<string> Ends()
    {
        yield return Tag(_stranger, _open);
        yield return client.Signed(_owner, "set_network_policy", ("network_id", _open), ("description", "last"));
        yield return client.Signed(_owner, "delete_network", ("network_id", _open));
        yield return client.Signed(_owner, "set_network_policy", ("network_id", _open), ("description", "late"));
        yield return client.Signed(_owner, "delete_network", ("network_id", _closed));
        yield return client.Signed(_stranger, "deregister_node", ("node_id", _stranger.Id));
        foreach (var node in new[] { _owner, _admin, _member, _stranger }) yield return Admin("deregister_node", ("node_id", node.Id));
        yield return Admin("correct_cluster_time");
        yield return Admin("get_audit", ("from_revision", lastRevision + 1), ("limit", 1000));
        yield return Admin("watch", ("from_revision", lastRevision + 1), ("max", 1000), ("wait_ms", 0));

        // This request follows queries. If it were sent earlier, it might be proposed before its node is deregistered, which takes a revision.
        yield return client.Signed(_stranger, "set_task_exec", ("node_id", _stranger.Id), ("enabled", true));
    }

    private string Tag(WireNode node, int network) =>
        client.Signed(node, "set_member_tags", ("network_id", network), ("target_node_id", _owner.Id), ("tags", NoTags));

    private string Join(WireNode node, int network) => client.Signed(node, "join_network", ("node_id", node.Id), ("network_id", network));

    private static JsonElement Policy(int number) => JsonElement.Parse($$"""{"version":1,"rules":[{{number}}]}""");

    private static WireNode New(uint id) => new(id, WireNode.NewKey());
}
