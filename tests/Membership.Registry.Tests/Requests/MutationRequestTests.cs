using Membership.Protocol.Requests;
using Membership.Protocol.Signing;
using Membership.Registry.Handling;
using Membership.Registry.Tests.Answers;

namespace Membership.Registry.Tests.Requests;

public sealed class MutationRequestTests : IDisposable
{
    private static readonly NetworkId Ops = new(3);
    private static readonly NodeId Alice = new(1001);
    private static readonly NodeId Bob = new(1002);

    private readonly World _world = new World().WithNodes(1);

    private StateInputs Inputs => new(() => new(_world.Present), _world.Secret);

    public void Dispose() => _world.Dispose();

    [Fact]
    public void Mutations_without_tokens_are_complete()
    {
        (string Json, Mutation Expected)[] rows =
        [
            ("""{"type":"deregister_node","node_id":1001}""", new DeregisterNode(Alice)),
            ("""{"type":"set_external_id","node_id":1001,"external_id":""}""", new SetExternalId(Alice, "")),
            ("""{"type":"set_task_exec","node_id":1001,"enabled":false}""", new SetTaskExec(Alice, false)),
            ("""{"type":"delete_network","network_id":3}""", new DeleteNetwork(Ops)),
            ("""{"type":"rename_network","network_id":3,"name":"Not valid","node_id":1001}""", new RenameNetwork(Ops, "Not valid", Alice)),
            ("""{"type":"set_network_enterprise","network_id":3,"enterprise":true}""", new SetNetworkEnterprise(Ops, true)),
            ("""{"type":"leave_network","node_id":1001,"network_id":3}""", new LeaveNetwork(Alice, Ops)),
            ("""{"type":"kick_member","network_id":3,"target_node_id":1002,"node_id":1001}""", new KickMember(Ops, Bob, Alice)),
            ("""{"type":"promote_member","network_id":3,"target_node_id":1002}""", new PromoteMember(Ops, Bob)),
            ("""{"type":"demote_member","network_id":3,"target_node_id":1002}""", new DemoteMember(Ops, Bob)),
            ("""{"type":"transfer_ownership","network_id":3,"new_owner_id":1002}""", new TransferOwnership(Ops, Bob)),
            ("""{"type":"invite_to_network","network_id":3,"inviter_id":1001,"target_node_id":1002}""", new InviteToNetwork(Ops, Alice, Bob)),
            ("""{"type":"respond_invite","node_id":1001,"network_id":3,"accept":false}""", new RespondInvite(Alice, Ops, false)),
            ("""{"type":"revoke_invite","network_id":3,"target_node_id":1002}""", new RevokeInvite(Ops, Bob)),
            ("""{"type":"correct_cluster_time"}""", new CorrectClusterTime()),
            ("""{"type":"set_join_rule","network_id":3,"join_rule":"invite"}""", new SetJoinRule(Ops, JoinRule.Invite)),
            ("""{"type":"set_network_policy","network_id":3,"max_members":10001}""", new SetNetworkPolicy { Network = Ops, MaxMembers = 10001 }),
        ];
        foreach (var (json, expected) in rows) Assert.Equal(expected, Wire.Complete<Mutation>(json, Inputs));
    }

    [Fact]
    public void A_range_that_ends_before_it_begins_is_refused()
    {
        var fault = Wire.Refuse("""{"type":"allocate_value","network_id":3,"node_id":1002,"name":"address","first":8,"last":7}""");

        Assert.Equal((Code.InvalidArgument, "last"), (fault.Code, fault.Field));
    }

    [Fact]
    public void Lists_are_read_in_order()
    {
        var tags = Wire.Mutation<SetMemberTags>("""{"type":"set_member_tags","network_id":3,"target_node_id":1002,"tags":["b","a","b","é"]}""");
        Assert.Equal(["b", "a", "b", "é"], tags.Tags.ToArray());
        var policy = Wire.Mutation<SetNetworkPolicy>("""{"type":"set_network_policy","network_id":3,"allowed_ports":[443,70000,443]}""");
        Assert.Equal([443u, 70000, 443], policy.AllowedPorts!.Value.ToArray());
        Assert.Equal((null, null), (policy.MaxMembers, policy.Description));
        var roles = Wire.Mutation<SetRbacPreassignments>(
            """{"type":"set_rbac_preassignments","network_id":3,"roles":[{"role":"admin","external_id":"A"},{"external_id":"","role":"owner"},{"external_id":"b","role":"member"}]}""");
        Assert.Equal([new("A", Role.Admin), new("", Role.None), new("b", Role.Member)], roles.Roles.ToArray());
    }

    [Fact]
    public void Oversized_lists_are_cut_but_stay_invalid()
    {
        var many = string.Join(',', Enumerable.Repeat("\"a\"", 100_000));
        Assert.Equal(1000, Wire.Mutation<SetMemberTags>($$"""{"type":"set_member_tags","network_id":3,"target_node_id":1002,"tags":[{{many}}]}""").Tags.Length);
        var ports = string.Join(',', Enumerable.Repeat("1", 100_000));
        Assert.Equal(1000, Wire.Mutation<SetNetworkPolicy>($$"""{"type":"set_network_policy","network_id":3,"allowed_ports":[{{ports}}]}""").AllowedPorts!.Value.Length);
    }

    [Theory]
    [InlineData("")]
    [InlineData("\"token\":\"\",\"network_admin_token\":\"\",\"rules\":\"\",\"expr_policy\":\"\",")]
    [InlineData("\"token\":null,\"network_admin_token\":null,\"rules\":null,\"expr_policy\":null,\"enterprise\":null,")]
    public void An_empty_text_of_create_network_is_absent(string fields)
    {
        var created = Wire.Complete<CreateNetwork>($$"""{"type":"create_network",{{fields}}"node_id":1001,"name":"ops","join_rule":"open"}""", Inputs);
        Assert.Equal(new CreateNetwork { Creator = Alice, Name = "ops", JoinRule = JoinRule.Open, Enterprise = false }, created);
    }

    [Fact]
    public void Tokens_become_verifiers_with_different_salts()
    {
        const string Json = """{"type":"create_network","node_id":1001,"name":"ops","join_rule":"token","token":"sesame","network_admin_token":"hush"}""";
        Assert.Equal((null, null), (Wire.Mutation<CreateNetwork>(Json).JoinToken, Wire.Mutation<CreateNetwork>(Json).AdminToken));
        var (first, second) = (Wire.Complete<CreateNetwork>(Json, Inputs), Wire.Complete<CreateNetwork>(Json, Inputs));
        Assert.True(_world.Secret.Verify(first.JoinToken!.Value, "sesame"));
        Assert.True(_world.Secret.Verify(first.AdminToken!.Value, "hush"));
        Assert.NotEqual(first.JoinToken.Value.Salt, second.JoinToken!.Value.Salt);

        var rule = Wire.Complete<SetJoinRule>("""{"type":"set_join_rule","network_id":3,"join_rule":"token","token":"sesame"}""", Inputs);
        Assert.True(_world.Secret.Verify(rule.Token!.Value, "sesame"));
        Assert.Equal("token", Wire.Refuse("""{"type":"set_join_rule","network_id":3,"join_rule":"invite","token":"sesame"}""").Field);
        Assert.Null(Wire.Complete<SetJoinRule>("""{"type":"set_join_rule","network_id":3,"join_rule":"token","token":""}""", Inputs).Token);

        var admin = Wire.Complete<SetNetworkAdminToken>("""{"type":"set_network_admin_token","network_id":3,"network_admin_token":"hush"}""", Inputs);
        Assert.True(_world.Secret.Verify(admin.Token!.Value, "hush"));
        Assert.Null(Wire.Complete<SetNetworkAdminToken>("""{"type":"set_network_admin_token","network_id":3,"network_admin_token":""}""", Inputs).Token);
    }

    [Theory]
    [InlineData("create_network", "\"join_rule\":\"Open\",")]
    [InlineData("set_join_rule", "\"join_rule\":\"\",")]
    [InlineData("set_join_rule", "\"join_rule\":\"closed\",")]
    public void The_parser_accepts_an_unknown_join_rule(string type, string field)
    {
        var subject = type == "create_network" ? "\"name\":\"ops\"" : "\"network_id\":3";
        var mutation = Wire.Mutation<Mutation>($$"""{"type":"{{type}}",{{field}}"node_id":1001,{{subject}}}""");
        Assert.Equal(default, mutation is CreateNetwork created ? created.JoinRule : ((SetJoinRule)mutation).JoinRule);
    }

    [Fact]
    public void A_join_token_becomes_a_proof()
    {
        foreach (var name in new[] { "one", "two", "ops" })
            _world.Change($$"""{"type":"create_network","node_id":1,"name":"{{name}}","join_rule":"token","token":"sesame"}""");
        var sesame = new Queries.CredentialRecords(_world.Present).JoinToken(Ops)!.Value;

        JoinNetwork Join(string fields) => Wire.Complete<JoinNetwork>($$"""{"type":"join_network","node_id":1001{{fields}}}""", Inputs);
        Assert.Equal(new TokenProof(sesame.Version, sesame.Verifier.Mac), Join(",\"network_id\":3,\"token\":\"sesame\"").Proof);
        Assert.NotEqual(sesame.Verifier.Mac, Join(",\"network_id\":3,\"token\":\"Sesame\"").Proof!.Mac);
        Assert.Null(Join(",\"network_id\":3,\"token\":\"\"").Proof);
        Assert.Null(Join(",\"network_id\":3").Proof);
        Assert.Null(Join(",\"network_id\":4,\"token\":\"sesame\"").Proof);
    }

    [Theory]
    [InlineData("")]
    [InlineData("AAAA")]
    [InlineData("not base64")]
    [InlineData("AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=")]
    [InlineData("AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA")]
    [InlineData("AgAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=")]
    public void An_invalid_key_has_the_code_key_invalid(string key)
    {
        Assert.Equal(Code.KeyInvalid, Wire.Complete<RegisterNode>($$"""{"type":"register_node","public_key":"{{key}}"}""", Inputs).Verdict);
        Assert.Equal(Code.KeyInvalid, Wire.Complete<RotateNodeKey>(
            $$"""{"type":"rotate_node_key","node_id":1,"public_key":"{{key}}","new_key_proof":""}""", Inputs).Verdict);
    }

    [Fact]
    public void A_registration_has_a_key_and_an_external_id()
    {
        using var key = NodeKey.FromSeed(new byte[32]);
        var registered = Wire.Complete<RegisterNode>($$"""{"type":"register_node","public_key":"{{key.PublicKey}}","external_id":"é"}""", Inputs);
        Assert.Equal(new RegisterNode(key.PublicKey, "é"), registered);
    }

    [Fact]
    public void Stock_commands_are_accepted_only_with_the_option()
    {
        using var key = NodeKey.FromSeed(new byte[32]);
        var json = $$"""{"type":"register","public_key":"{{key.PublicKey}}","listen_addr":"10.0.0.1:4000","external_id":["ignored"],"signature":"x"}""";
        Assert.Equal(new RegisterNode(key.PublicKey), Wire.Mutation<RegisterNode>(json, stock: true));
        Assert.Equal(new LegacyChallenge(NodeId.Nobody, $"register:10.0.0.1:4000:{key.PublicKey}"), Wire.Read(json, stock: true).Command.Challenge);
        Assert.Equal($"register::{key.PublicKey}", Wire.Read(json.Replace("listen_addr", "other"), stock: true).Command.Challenge!.Value.Text);
        Assert.Equal(new DeregisterNode(Alice), Wire.Mutation<DeregisterNode>("""{"type":"deregister","node_id":1001}""", stock: true));
        Assert.Equal(Code.UnknownCommand, Wire.Refuse(json).Code);
        Assert.Null(Wire.Read($$"""{"type":"register_node","public_key":"{{key.PublicKey}}"}""").Command.Challenge);
    }

    [Fact]
    public void Each_command_has_its_credential()
    {
        string[] admin =
        [
            "create_network", "set_external_id", "set_network_enterprise", "set_rbac_preassignments", "get_rbac_preassignments", "get_audit",
            "cluster_status", "cluster_add", "cluster_add_reader", "cluster_remove", "cluster_transfer", "snapshot_read", "correct_cluster_time", "declare_value",
            "list_value_declarations", "set_member", "set_node_expiry", "rotate_signing_key", "lift_removal", "set_node_suspended", "set_address_range",
            "get_address_range",
        ];
        string[] open =
        [
            "list_networks", "get_network", "list_nodes", "get_member_role", "get_member_tags", "get_network_policy", "get_expr_policy",
            "get_node", "status", "watch", "get_value", "find_value", "list_values", "get_certificate_keys",
        ];
        foreach (var type in RequestParser.Types)
        {
            var expected = admin.Contains(type) ? Credential.Admin : open.Contains(type) ? Credential.None : Credential.Any;
            Assert.Equal((type, expected), (type, Wire.Read(CommandTable.Request(type)).Command.Credential));
        }

        Assert.Equal(Credential.Admin, Wire.Read("""{"type":"list_nodes","network_id":0}""").Command.Credential);
    }

    [Fact]
    public void Each_command_names_its_network()
    {
        foreach (var (type, fields) in CommandTable.Commands)
        {
            var names = fields.Any(field => field.Name == "network_id" || field.Kind == "join_key");
            Assert.Equal((type, names ? new NetworkId(7) : null), (type, Wire.Read(CommandTable.Request(type)).Command.Network));
        }
    }

    [Theory]
    [InlineData("laptop", 1)]
    [InlineData("a:b:c", 1)]
    [InlineData("a:b", 257)]
    [InlineData("a:b", 1_001)]
    public void A_wrong_list_of_pairs_is_refused_and_never_cut(string pair, int count)
    {
        var fault = Wire.Refuse(CommandTable.Request("set_peer_rules", ("pairs", $"[{string.Join(',', Enumerable.Repeat($"\"{pair}\"", count))}]")));

        Assert.Equal((Code.InvalidArgument, "pairs", "must be at most 256 strings such as laptop:server"), (fault.Code, fault.Field, fault.Problem));
    }

    [Theory]
    [InlineData("")]
    [InlineData("mjk_7_7_aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa")]
    [InlineData("mjk_0_7_aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa")]
    [InlineData("mjk_7_-7_aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa")]
    public void A_damaged_join_key_is_refused_and_not_repeated(string key)
    {
        var fault = Wire.Refuse(CommandTable.Request("join_with_key", ("key", $"\"{key}\"")));

        Assert.Equal((Code.InvalidArgument, "key"), (fault.Code, fault.Field));
        Assert.DoesNotContain("aaaa", Membership.Protocol.Answers.ErrorAnswer.From(fault).Text, StringComparison.Ordinal);
    }
}
