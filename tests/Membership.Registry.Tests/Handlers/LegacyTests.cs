using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using Membership.Protocol.Answers;
using Membership.Protocol.Signing;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Handlers;

[Collection(SharedReplicaCollection.Name)]
public sealed class LegacyTests(SharedReplica shared)
{
    private static readonly string[] Tags = ["a", "b"];

    private readonly RegistryClient _off = shared.Host.Client();
    private readonly RegistryClient _on = shared.Host.Client(new() { LegacySignatures = true });
    private readonly RegistryClient _pilot = shared.Host.Client(StockOptions.Create());

    [Fact]
    public async Task Legacy_signatures_are_valid_only_with_the_option()
    {
        var (node, owner) = (await _on.RegisterAsync(), await _on.RegisterAsync());
        var net = await _on.CreateAsync(owner, ("join_rule", "invite"), ("enterprise", true));
        var open = await _on.CreateAsync(owner);
        (TestNode Signer, string Text, JsonObject Request)[] requests =
        [
            (owner, SignedText.Invite(owner.Id, Net(net), node.Id),
                Fields("invite_to_network", ("inviter_id", owner.Id), ("network_id", net), ("target_node_id", node.Id))),
            (node, SignedText.PollInvites(node.Id), Fields("poll_invites", ("node_id", node.Id))),
            (node, SignedText.RespondInvite(node.Id, Net(net)), Fields("respond_invite", ("node_id", node.Id), ("network_id", net), ("accept", true))),
            (node, SignedText.JoinNetwork(node.Id, Net(open)), Fields("join_network", ("node_id", node.Id), ("network_id", open))),
            (node, SignedText.ListNetworks(node.Id), Fields("list_networks", ("node_id", node.Id))),
            (node, SignedText.ListNodes(node.Id, Net(net)), Fields("list_nodes", ("requester_id", node.Id), ("network_id", net))),
            (node, SignedText.SetTaskExec(node.Id), Fields("set_task_exec", ("node_id", node.Id), ("enabled", true))),
            (node, SignedText.LeaveNetwork(node.Id, Net(net)), Fields("leave_network", ("node_id", node.Id), ("network_id", net))),
            (node, SignedText.Deregister(node.Id), Fields("deregister_node", ("node_id", node.Id))),
        ];
        foreach (var (signer, text, request) in requests)
        {
            request["signature"] = signer.Key.SignText(text);
            Refused(Code.LegacyDisabled, await _off.SendAsync(request));
            request["signature"] = signer.Key.SignText(text + "0");
            Refused(Code.SignatureInvalid, await _on.SendAsync(request));
            request["signature"] = "nonsense";
            Refused(Code.SignatureInvalid, await _on.SendAsync(request));
            request["signature"] = signer.Key.SignText(text);
            Ok(await _on.SendAsync(request));
            Assert.True(_on.Last.HasShownCredential);
        }

        Refused(Code.UnknownSigner, await _on.SendAsync(requests[^1].Request));
    }

    [Fact]
    public async Task An_invalid_signature_falls_back_to_an_admin_token()
    {
        var node = await _on.RegisterAsync();
        var request = Fields("set_task_exec", ("node_id", node.Id), ("enabled", true), ("signature", "nonsense"), ("admin_token", AdminToken));
        Assert.StartsWith("admin:", await ActorOfAsync(Ok(await _on.SendAsync(request))), StringComparison.Ordinal);
        request["admin_token"] = "wrong";
        Refused(Code.SignatureInvalid, await _on.SendAsync(request));
        Refused(Code.LegacyDisabled, await _off.SendAsync(request));
    }

    [Fact]
    public async Task A_token_that_was_not_checked_does_not_count_as_valid()
    {
        var node = await _on.RegisterAsync();
        var source = new RequestSource(IPAddress.Loopback, IsEncrypted: false) { History = new() };
        var request = Fields("set_task_exec", ("node_id", node.Id), ("enabled", true), ("admin_token", "guess"));
        request["signature"] = node.Key.SignText(SignedText.SetTaskExec(node.Id));
        Ok(await _on.SendAsync(request, source));
        Assert.Null(source.History.ValidToken);
        request["signature"] = "nonsense";
        request["admin_token"] = AdminToken;
        Ok(await _on.SendAsync(request, source));
        Assert.Equal(AdminToken, source.History.ValidToken);
    }

    [Fact]
    public async Task A_valid_signature_decides_even_beside_an_admin_token()
    {
        var node = await _on.RegisterAsync();
        var request = Fields("set_task_exec", ("node_id", node.Id), ("enabled", true), ("admin_token", AdminToken));
        request["signature"] = node.Key.SignText(SignedText.SetTaskExec(node.Id));
        Assert.Equal($"node:{node.Id}", await ActorOfAsync(Ok(await _on.SendAsync(request))));
    }

    private async Task<string?> ActorOfAsync(Answer change)
    {
        var trail = Ok(await _on.AdminAsync("get_audit", ("from_revision", change.Revision), ("limit", 1)));
        return trail.Fields.GetProperty("records")[0].GetProperty("actor").GetString();
    }

    [Fact]
    public async Task Only_the_present_key_is_valid()
    {
        var node = await _on.RegisterAsync();
        var request = Fields("poll_invites", ("node_id", node.Id), ("signature", node.Key.SignText(SignedText.PollInvites(node.Id))));
        Ok(await _on.SendAsync(request));
        using var next = TestNode.NewKey();
        var proof = next.SignText(SignedText.RotateNodeKey(ReplicaHost.ClusterId, node.Id, next.PublicKey.ToString()));
        Ok(await _on.SignedAsync(node, "rotate_node_key", ("node_id", node.Id), ("public_key", next.PublicKey.ToString()), ("new_key_proof", proof)));
        Refused(Code.SignatureInvalid, await _on.SendAsync(request));
    }

    [Theory]
    [InlineData("ffffffffffffffff", "fffffffffffffffe")]
    [InlineData("0000000000000005", null)]
    public async Task An_unsigned_request_id_does_not_affect_sessions(string sequence, string? settled)
    {
        // With a captured signature, anyone can send any request id. The ids of a node are visible in its events.
        var node = await _on.RegisterAsync();
        var client = $"{Random.Shared.NextInt64():x16}";
        Ok(await SignedAsync("0000000000000001"));
        var captured = Fields("set_task_exec", ("node_id", node.Id), ("enabled", false), ("request_id", client + sequence));
        captured["signature"] = node.Key.SignText(SignedText.SetTaskExec(node.Id));
        if (settled is not null) captured["settled"] = settled;
        Ok(await _on.SendAsync(captured));

        Ok(await SignedAsync("0000000000000002"));
        Ok(await SignedAsync("0000000000000005"));

        async Task<Answer> SignedAsync(string own)
        {
            var payload = _on.Payload(node, "set_task_exec", ("node_id", node.Id), ("enabled", true));
            payload["request_id"] = client + own;
            return await _on.SendAsync(Sign(node, payload));
        }
    }

    [Fact]
    public async Task A_signature_for_a_command_without_a_legacy_text_is_invalid() =>
        Refused(Code.SignatureInvalid, await _on.SendAsync(Fields("rename_network", ("network_id", 1), ("name", "x"), ("signature", "AAAA"))));

    [Fact]
    public async Task Stock_clients_can_register_and_deregister()
    {
        using var key = TestNode.NewKey();
        var request = Fields("register", ("public_key", key.PublicKey.ToString()), ("listen_addr", "10.0.0.1:4000"), ("hostname", 5));
        Refused(Code.UnknownCommand, await _on.SendAsync(request));
        Refused(Code.SignatureRequired, await _pilot.SendAsync(request));
        request["signature"] = key.SignText(SignedText.Register("10.0.0.2:4000", key.PublicKey.ToString()));
        Refused(Code.SignatureInvalid, await _pilot.SendAsync(request));
        request["signature"] = key.SignText(SignedText.Register("10.0.0.1:4000", key.PublicKey.ToString()));
        var registered = Ok(await _pilot.SendAsync(request));
        Assert.Equal("register_ok", registered.Type);
        var node = new NodeId((uint)registered.Number("node_id")!);
        Assert.Equal(0UL, registered.Number("network_id"));
        Assert.Equal(new NodeAddress(NetworkId.Backbone, node).ToString(), registered.Text("address"));
        Assert.Equal(key.PublicKey.ToString(), registered.Text("public_key"));
        Assert.Equal((ulong)node.Value, Ok(await _pilot.SendAsync(request)).Number("node_id"));

        var gone = Ok(await _pilot.SendAsync(Fields("deregister", ("node_id", node), ("signature", key.SignText(SignedText.Deregister(node))))));
        Assert.Equal("deregister_ok", gone.Type);

        // The signature has no time, so the captured request registers the key again, with a new id.
        Assert.NotEqual((ulong)node.Value, Ok(await _pilot.SendAsync(request)).Number("node_id"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Stock_clients_can_replace_their_key(bool isEarly)
    {
        var node = await _off.RegisterAsync();
        using var next = TestNode.NewKey();
        var key = next.PublicKey.ToString();
        var request = Fields("rotate_key", ("node_id", node.Id), ("new_public_key", key));
        Refused(Code.UnknownCommand, await _on.SendAsync(request));
        Refused(Code.SignatureRequired, await _pilot.SendAsync(request));
        request["signature"] = node.Key.SignText(SignedText.RotateKey(node.Id, node.PublicKey));
        Refused(Code.SignatureInvalid, await _pilot.SendAsync(request));
        request["signature"] = node.Key.SignText(isEarly ? SignedText.RotateKey(node.Id) : SignedText.RotateKey(node.Id, key));
        var rotated = Ok(await _pilot.SendAsync(request));
        Assert.Equal(((ulong)node.Id.Value, key), (rotated.Number("node_id"), rotated.Text("public_key")));
        Assert.Equal(new NodeAddress(NetworkId.Backbone, node.Id).ToString(), rotated.Text("address"));
        Assert.Equal(key, Ok(await _pilot.SendAsync(Fields("get_node", ("node_id", node.Id)))).Text("public_key"));

        // A recorded request is worthless, because the former key signed it.
        Refused(Code.SignatureInvalid, await _pilot.SendAsync(request));
        var invalid = Fields("rotate_key", ("node_id", node.Id), ("new_public_key", "x"), ("signature", next.SignText(SignedText.RotateKey(node.Id, "x"))));
        Refused(Code.KeyInvalid, await _pilot.SendAsync(invalid));
    }

    [Fact]
    public async Task Stock_clients_read_the_audit_trail_newest_first()
    {
        var (owner, member) = (await _off.RegisterAsync(), await _off.RegisterAsync());
        var net = await _off.CreateAsync(owner, ("enterprise", true));
        Ok(await _off.SignedAsync(member, "join_network", ("node_id", member.Id), ("network_id", net)));
        var joined = ClusterTime();
        Ok(await _off.AdminAsync("set_member_tags", ("network_id", net), ("target_node_id", member.Id), ("tags", Tags)));
        var time = ClusterTime();
        Refused(Code.UnknownCommand, await _on.AdminAsync("get_audit_log"));
        Refused(Code.AdminRequired, await _pilot.SendAsync(Fields("get_audit_log")));

        var entries = Ok(await _pilot.AdminAsync("get_audit_log", ("network_id", net), ("limit", 2))).Fields.GetProperty("entries");
        Assert.Equal(
            [
                $$"""{"timestamp":"{{time}}","action":"member_tags.changed","network_id":{{net}},"details":"target_node_id={{member.Id}}, tags=[a b]"}""",
                $$"""{"timestamp":"{{joined}}","action":"network.joined","network_id":{{net}},"node_id":{{member.Id}},"details":"role=member"}""",
            ],
            entries.EnumerateArray().Select(entry => entry.GetRawText()));
        Assert.Equal(3, Ok(await _pilot.AdminAsync("get_audit_log", ("network_id", net))).Fields.GetProperty("entries").GetArrayLength());
        Assert.Equal(
            entries[0].GetRawText(), Ok(await _pilot.AdminAsync("get_audit_log", ("network_id", 0))).Fields.GetProperty("entries")[0].GetRawText());

        string ClusterTime() =>
            DateTimeOffset.FromUnixTimeMilliseconds(shared.Host.Replica.State.ClusterTime).ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture);
    }

    [Fact]
    public async Task The_backbone_has_no_limits_and_no_tags()
    {
        var policy = Ok(await _off.SendAsync(Fields("get_network_policy", ("network_id", 0))));
        Assert.EndsWith("""
            "network_id":0,"max_members":0,"allowed_ports":[],"description":""}
            """, policy.Fields.GetRawText(), StringComparison.Ordinal);
        Assert.False(Ok(await _off.SendAsync(Fields("get_expr_policy", ("network_id", 0)))).Fields.TryGetProperty("expr_policy", out _));
        var tags = Ok(await _off.SendAsync(Fields("get_member_tags", ("network_id", 0), ("target_node_id", 1))));
        Assert.Equal(0, tags.Fields.GetProperty("tags").GetArrayLength());
        Refused(Code.NetworkNotFound, await _off.SendAsync(Fields("get_member_tags", ("network_id", 0))));
    }

    [Fact]
    public async Task Stock_clients_use_a_network_token_as_owner_and_see_all_networks()
    {
        var owner = await _off.RegisterAsync();
        var net = await _off.CreateAsync(owner, ("join_rule", "token"), ("token", "t"), ("network_admin_token", "net"));
        var request = Fields("set_join_rule", ("network_id", net), ("join_rule", "open"), ("admin_token", "net"));
        Refused(Code.NetworkNotFound, await _off.SendAsync(Fields("get_network", ("network_id", net))));
        Ok(await _pilot.SendAsync(Fields("get_network", ("network_id", net))));
        Refused(Code.RoleRequired, await _off.SendAsync(request));
        Ok(await _pilot.SendAsync(request));
    }

    private static NetworkId Net(int id) => new((ushort)id);
}
