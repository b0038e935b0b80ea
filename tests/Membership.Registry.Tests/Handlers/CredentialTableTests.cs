using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Membership.Protocol.Answers;
using Membership.Registry.Tests.Requests;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Handlers;

/// <summary>Tries each command with credentials that are not sufficient. A new command needs a row here.</summary>
public sealed class CredentialTableTests
{
    private const string ClosedName = "closed-network";
    private const string ClosedTag = "closed-tag";
    private const string ReadOnlyToken = "the-token-that-only-reads";
    private const string ForeignToken = "the-other-networks-token";

    // The commands refer to a closed network, its owner and a member. The columns are the answers to a caller without a credential, and to a non-member.
    private const string Table = """
        register_node           admin_required     invalid_argument
        deregister_node         signature_required not_authorized
        rotate_node_key         signature_required not_authorized
        set_external_id         admin_required     admin_required
        set_task_exec           signature_required not_authorized
        create_network          admin_required     admin_required
        delete_network          signature_required network_not_found
        rename_network          signature_required network_not_found
        set_network_enterprise  admin_required     admin_required
        set_join_rule           signature_required network_not_found
        set_network_admin_token signature_required network_not_found
        set_network_policy      signature_required network_not_found
        set_expr_policy         signature_required network_not_found
        set_rbac_preassignments admin_required     admin_required
        join_network            signature_required not_authorized
        leave_network           signature_required not_authorized
        kick_member             signature_required network_not_found
        promote_member          signature_required network_not_found
        demote_member           signature_required network_not_found
        transfer_ownership      signature_required network_not_found
        set_member_tags         signature_required network_not_found
        invite_to_network       signature_required not_authorized
        respond_invite          signature_required not_authorized
        revoke_invite           signature_required network_not_found
        correct_cluster_time    admin_required     admin_required
        add_member_tags         signature_required network_not_found
        remove_member_tags      signature_required network_not_found
        declare_value           admin_required     admin_required
        set_value               signature_required not_authorized
        remove_value            signature_required not_authorized
        run_transaction         signature_required not_authorized
        dry_run                 signature_required not_authorized
        set_member              admin_required     admin_required
        set_member_expiry       signature_required network_not_found
        set_node_expiry         admin_required     admin_required
        set_node_ephemeral      signature_required not_authorized
        renew_node              signature_required not_authorized
        create_join_key         signature_required network_not_found
        revoke_join_key         signature_required network_not_found
        join_with_key           signature_required not_authorized
        enrol_node              signature_required invalid_argument
        lift_removal            admin_required     admin_required
        request_join            signature_required not_authorized
        decide_join_request     signature_required network_not_found
        withdraw_join_request   signature_required not_authorized
        rotate_signing_key      admin_required     admin_required
        set_peer_rules          signature_required network_not_found
        set_member_suspended    signature_required network_not_found
        set_node_suspended      admin_required     admin_required
        allocate_value          signature_required not_authorized
        approve_member          signature_required network_not_found
        rename_member           signature_required network_not_found
        set_address_range       admin_required     admin_required
        get_address_range       admin_required     admin_required
        list_join_keys          signature_required network_not_found
        list_removals           signature_required network_not_found
        list_join_requests      signature_required network_not_found
        get_certificate         signature_required not_authorized
        get_certificate_keys    ok                 ok
        get_value               not_authorized     not_authorized
        find_value              value_not_unique   value_not_unique
        list_values             ok                 ok
        list_value_declarations admin_required     admin_required
        list_peers              signature_required not_authorized
        are_peers               signature_required not_authorized
        watch_peers             signature_required not_authorized
        list_networks           ok                 ok
        get_network             network_not_found  network_not_found
        list_nodes              network_not_found  network_not_found
        get_member_role         network_not_found  network_not_found
        get_member_tags         network_not_found  network_not_found
        get_network_policy      network_not_found  network_not_found
        get_expr_policy         network_not_found  network_not_found
        get_node                node_not_found     node_not_found
        poll_invites            signature_required not_authorized
        list_invites            signature_required network_not_found
        get_rbac_preassignments admin_required     admin_required
        get_audit               admin_required     admin_required
        status                  ok                 ok
        watch                   ok                 ok
        cluster_status          admin_required     admin_required
        cluster_add             admin_required     admin_required
        cluster_add_reader      admin_required     admin_required
        cluster_remove          admin_required     admin_required
        cluster_transfer        admin_required     admin_required
        snapshot_read           admin_required     admin_required
        """;

    // These credentials are refused for every command.
    private static readonly Dictionary<string, Code> Wrong = new()
    {
        ["forged"] = Code.SignatureInvalid,
        ["former"] = Code.StaleCredential,
        ["gone"] = Code.UnknownSigner,
        ["elsewhere"] = Code.WrongCluster,
        ["old"] = Code.RequestExpired,
        ["ahead"] = Code.RequestFromFuture,
        ["wrong_token"] = Code.AdminTokenInvalid,
        ["foreign_token"] = Code.AdminTokenInvalid,
    };

    [Fact]
    public async Task No_command_accepts_an_insufficient_credential()
    {
        await using var host = await ReplicaHost.StartAsync();
        var client = host.Client(new() { ReadOnlyTokens = { ReadOnlyToken } });
        var owner = await client.RegisterAsync();
        var member = await client.RegisterAsync();
        var closed = (int)Ok(await client.AdminAsync(
            "create_network", ("node_id", owner.Id), ("name", ClosedName), ("join_rule", "token"), ("token", "join"), ("enterprise", true))).Number("network_id")!;
        Ok(await client.SignedAsync(member, "join_network", ("node_id", member.Id), ("network_id", closed), ("token", "join")));
        Ok(await client.AdminAsync("set_member_tags", ("network_id", closed), ("target_node_id", member.Id), ("tags", new[] { ClosedTag })));
        await client.CreateAsync(owner, ("network_admin_token", ForeignToken));
        var stranger = await client.RegisterAsync();
        var former = await RotateAsync(client, await client.RegisterAsync());
        var gone = await client.RegisterAsync();
        Ok(await client.SignedAsync(gone, "deregister_node", ("node_id", gone.Id)));
        var before = await DescribeAsync(client, closed);
        await Wait.UntilAsync(() => host.Replica.Status is var status && status.StateVersion == status.NewestStateVersion, "all commands to count");

        var rows = new StringBuilder();
        foreach (var command in CommandTable.Commands.Keys)
        {
            var mayRead = command is "dry_run" or "status" or "watch" or "cluster_status" or "snapshot_read" or "are_peers" or "watch_peers"
                || command.Split('_')[0] is "get" or "list" or "find" or "poll";
            rows.Append(CultureInfo.InvariantCulture, $"{command,-24}{await AskAsync("nobody"),-19}{await AskAsync("stranger")}\n");

            // The signature of a node cannot register another node.
            var isSigned = command is not ("register_node" or "enrol_node");
            foreach (var (kind, code) in Wrong.Where(wrong => isSigned || wrong.Key.EndsWith("token", StringComparison.Ordinal)))
                Assert.Equal((command, kind, code.ToName()), (command, kind, await AskAsync(kind)));

            var (asReader, isRefused) = (await SendAsync(WithToken(ReadOnlyToken)), !mayRead || command == "get_certificate");
            Assert.Equal((command, isRefused), (command, asReader.Code == Code.ReadOnly));
            Assert.True(asReader.Code is not (Code.AdminRequired or Code.AdminTokenInvalid or Code.NotAuthorized), $"{command}: {asReader.Code}");

            async Task<string> AskAsync(string kind)
            {
                var answer = await SendAsync(kind switch
                {
                    "nobody" => Request().ToJsonString(),
                    "stranger" => Signed(stranger),
                    "forged" => Signed(owner with { Key = stranger.Key }),
                    "former" => Signed(former),
                    "gone" => Signed(gone),
                    "elsewhere" => Signed(owner, ("cluster", "beta")),
                    "old" => Signed(owner, ("issued_at", host.Time.UnixSeconds - 400)),
                    "ahead" => Signed(owner, ("issued_at", host.Time.UnixSeconds + 400)),
                    "wrong_token" => WithToken("wrong"),
                    "foreign_token" => WithToken(ForeignToken),
                    _ => throw new InvalidOperationException(kind),
                });
                var text = Encoding.UTF8.GetString(client.Last.Content.Span);
                Assert.DoesNotContain(ClosedName, text, StringComparison.Ordinal);
                Assert.DoesNotContain(ClosedTag, text, StringComparison.Ordinal);
                return answer.Code?.ToName() ?? "none";
            }

            // A change that is refused before the log cannot know of an earlier attempt, so its code must not count as the outcome.
            async Task<Answer> SendAsync(string request)
            {
                var revision = RevisionOf(host);
                var answer = await client.SendAsync(request);
                var isBeforeLog = !mayRead && RevisionOf(host) == revision;
                Assert.False(isBeforeLog && answer.Code.Row().IsOutcome, $"{command} got {answer.CodeName} before the log.");
                return answer;
            }

            string Signed(TestNode node, params (string Name, object Value)[] changed)
            {
                var payload = client.Payload(node, command);
                foreach (var (name, value) in Request()) payload[name] = value?.DeepClone();
                foreach (var (name, value) in changed) payload[name] = JsonValue.Create(value);
                return Sign(node, payload);
            }

            string WithToken(string token)
            {
                var request = Request();
                request["admin_token"] = token;
                return request.ToJsonString();
            }

            JsonObject Request() => Aimed(command, closed, owner, member);
        }

        Assert.Equal(Table, rows.ToString().TrimEnd());
        Assert.Equal(before, await DescribeAsync(client, closed));
    }

    private static ulong RevisionOf(ReplicaHost host) => host.Replica.Read(0, static (state, _) => state.Revision);

    // Returns the command with fields that refer to the closed network and its owner.
    private static JsonObject Aimed(string command, int closed, TestNode owner, TestNode member)
    {
        var request = new JsonObject { ["type"] = command };
        foreach (var field in CommandTable.Commands[command].Where(field => !field.IsOptional))
        {
            request[field.Name] = field.Name switch
            {
                "node_id" or "inviter_id" => owner.Id.Value,
                "target_node_id" or "new_owner_id" => member.Id.Value,
                "network_id" => closed,
                "public_key" => TestNode.NewKey().PublicKey.ToString(),
                "from_revision" => 1,
                "wait_ms" => 0,
                _ => JsonNode.Parse(field.ValidLiteral),
            };
        }

        if (command == "watch_peers") request["wait_ms"] = 0;
        return request;
    }

    private static async Task<TestNode> RotateAsync(RegistryClient client, TestNode node)
    {
        var next = TestNode.NewKey();
        var key = next.PublicKey.ToString();
        var proof = next.Sign(Encoding.UTF8.GetBytes($"rotate_node_key:{ReplicaHost.ClusterId}:{node.Id}:{key}"));
        Ok(await client.SignedAsync(node, "rotate_node_key", ("node_id", node.Id), ("public_key", key), ("new_key_proof", Convert.ToBase64String(proof))));
        return node;
    }

    private static async Task<string> DescribeAsync(RegistryClient client, int network)
    {
        var text = new StringBuilder();
        foreach (var query in new[] { "get_network", "list_nodes", "list_invites", "get_rbac_preassignments" })
        {
            var fields = JsonNode.Parse(Ok(await client.AdminAsync(query, ("network_id", network))).Fields.ToString())!.AsObject();
            fields.Remove("revision");
            text.AppendLine(fields.ToJsonString());
        }

        return text.ToString();
    }
}
