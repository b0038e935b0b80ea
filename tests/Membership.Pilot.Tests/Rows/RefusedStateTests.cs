using System.Text.Json;

namespace Membership.Pilot.Tests.Rows;

/// <summary>States of the Pilot registry that the state machine refuses, and what the import does with each.</summary>
public sealed class RefusedStateTests
{
    private const string ByInvite = """{"join_rule":"invite","enterprise":true}""";

    // This text is 32 bytes in base64, but not a point of the curve.
    private const string NotOnTheCurve = "AgAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=";

    private static readonly string LongText = new('x', 257);

    [Theory]
    [InlineData("""{"1":"member","2":"admin","3":"admin"}""", "1 member, 2 owner, 3 admin")]
    [InlineData("""{"1":"member","2":"member","3":"member"}""", "1 member, 2 member, 3 member")]
    public void No_owner(string roles, string expected)
    {
        using var imported = Imported.Of(new OldState().Nodes(1, 2, 3).Network(8, [1, 2, 3], $$$"""{"member_roles":{{{roles}}}}"""));
        Assert.Equal(expected, imported.Members(8));
        Assert.StartsWith("owner_chosen network 8", Assert.Single(imported.ShortNotes), StringComparison.Ordinal);
    }

    [Fact]
    public void Several_owners()
    {
        using var imported = Imported.Of(new OldState().Nodes(1, 2, 3).Network(8, [3, 1, 2], """{"member_roles":{"1":"owner","2":"owner","3":"member"}}"""));
        Assert.Equal("3 member, 1 owner, 2 admin", imported.Members(8));
        Assert.Equal("owners_reduced", Assert.Single(imported.Notes).Code);
    }

    [Fact]
    public void No_roles()
    {
        using var imported = Imported.Of(new OldState().Nodes(1, 2).Network(8, [2, 1], """{"member_roles":null}"""));
        Assert.Equal("2 member, 1 member", imported.Members(8));
        Assert.True(imported.Network(8).IsOwnedByRegistry);
    }

    [Fact]
    public void Network_without_members_goes_to_nobody()
    {
        using var imported = Imported.Of(new OldState().Node(1).Network(11, []));
        Assert.NotEqual(Code.Ok, imported.Join(1, 11));
        Assert.Equal("", imported.Members(11));
        Assert.Equal(["network_empty network 11"], imported.ShortNotes);
    }

    [Fact]
    public void Network_without_members_can_get_an_owner()
    {
        using var imported = Imported.Of(new OldState().Nodes(1, 4).Network(11, []), new Dictionary<NetworkId, NodeId> { [new(11)] = new(4) });
        Assert.Equal(("4 owner", JoinRule.Open), (imported.Members(11), imported.Network(11).JoinRule));
        Assert.Equal(["owner_seated network 11 node 4"], imported.ShortNotes);
    }

    [Theory]
    [InlineData(11, 9)] // an unknown node
    [InlineData(12, 1)] // an unknown network
    [InlineData(1, 4)] // a network that has an owner
    public void Wrong_owner_is_refused(ushort network, uint node)
    {
        var file = new OldState().Nodes(1, 4).Network(1, [1]).Network(11, []);
        var refused = Assert.Throws<PilotStateException>(() => Imported.Of(file, new Dictionary<NetworkId, NodeId> { [new(network)] = new(node) }));
        Assert.Equal(PilotStateProblem.OwnerInvalid, refused.Problem);
    }

    [Theory]
    [InlineData("""{"join_rule":"friends"}""", "join_rule_unknown")]
    [InlineData("""{"join_rule":"token"}""", "join_token_missing")]
    [InlineData("""{"join_rule":"token","token":""}""", "join_token_missing")]
    [InlineData("""{"join_rule":"invite"}""", "invite_not_enterprise")]
    public void Network_with_an_unusable_join_rule_is_closed(string rule, string code)
    {
        using var imported = Imported.Of(new OldState().Nodes(1, 2).Network(6, [1], rule));
        Assert.Equal((JoinRule.Token, false), (imported.Network(6).JoinRule, imported.Network(6).Enterprise));
        Assert.All(new[] { null, "", "friends", "token" }, token => Assert.Equal(Code.JoinTokenInvalid, imported.Join(2, 6, token)));
        Assert.Equal("1 owner", imported.Members(6));
        Assert.Equal([$"{code} network 6"], imported.ShortNotes);
    }

    [Fact]
    public void Join_token_that_no_client_can_send_closes_the_network()
    {
        var token = $"s3cret{LongText}";
        using var imported = Imported.Of(new OldState().Nodes(1, 2).Network(6, [1], JsonSerializer.Serialize(new { join_rule = "token", token })));
        Assert.False(imported.IsJoinToken(6, token));
        Assert.Equal(Code.JoinTokenInvalid, imported.Join(2, 6));
        Assert.Equal(["join_token_too_long network 6"], imported.ShortNotes);
    }

    [Theory]
    [InlineData("")]
    [InlineData(NotOnTheCurve)]
    [InlineData("bm90IGEga2V5")]
    public void Node_without_a_valid_key_is_left_out(string key)
    {
        using var imported = Imported.Of(new OldState().Nodes(1, 2).Node(3, $$"""{"public_key":"{{key}}"}""").Network(1, [3, 2, 1]));
        Assert.Equal(("1, 2", "2 member, 1 member"), (imported.Members(0), imported.Members(1)));
        Assert.Contains("node_key_invalid node 3", imported.ShortNotes);
        Assert.Equal(new(4), imported.Apply(new RegisterNode(OldState.PublicKeyOf(3))).Results.Node);
    }

    [Fact]
    public void Sleeping_node_with_two_keys_is_left_out_unless_the_right_one_is_known()
    {
        var file = new OldState().Node(1).Sleeping(2).Sleeping(2, OldState.PublicKeyOf(99)).Network(1, [2, 1]);
        using var undecided = Imported.Of(file);
        Assert.Equal(("1", "1 member"), (undecided.Members(0), undecided.Members(1)));
        Assert.Contains("node_key_ambiguous node 2", undecided.ShortNotes);

        using var decided = Imported.Of(file, new Dictionary<NodeId, PublicKey> { [new(2)] = OldState.PublicKeyOf(99) });
        Assert.Equal(("1, 2", "2 owner, 1 member"), (decided.Members(0), decided.Members(1)));
        Assert.Equal(OldState.PublicKeyOf(99), decided.Node(2).PublicKey);
        Assert.Equal(["node_key_chosen node 2"], decided.ShortNotes);

        var refused = Assert.Throws<PilotStateException>(() => Imported.Of(file, new Dictionary<NodeId, PublicKey> { [new(2)] = OldState.PublicKeyOf(5) }));
        Assert.Equal(PilotStateProblem.KeyInvalid, refused.Problem);
    }

    [Fact]
    public void Member_twice_and_member_without_a_key()
    {
        using var imported = Imported.Of(new OldState().Nodes(1, 2).Network(1, [2, 1, 2]).Network(2, [1, 3]).With("""{"next_node":4}"""));
        Assert.Equal(("2 owner, 1 member", "1 owner"), (imported.Members(1), imported.Members(2)));
        Assert.Equal(["member_twice", "member_unknown"], imported.Notes.Select(note => note.Code).Order());
    }

    [Theory]
    [InlineData(4, 1, 1, "2026-11-01T09:00:00Z")] // expired
    [InlineData(4, 9, 1, "2026-12-10T09:00:00Z")] // to a network that is gone
    [InlineData(4, 2, 1, "2026-12-10T09:00:00Z")] // to a network that takes no invites
    [InlineData(2, 1, 1, "2026-12-10T09:00:00Z")] // to a member
    [InlineData(4, 1, 2, "2026-12-10T09:00:00Z")] // by a plain member
    [InlineData(4, 1, 3, "2026-12-10T09:00:00Z")] // by a node that has left
    [InlineData(8, 1, 1, "2026-12-10T09:00:00Z")] // to a node that is gone
    public void Invite_that_cannot_be_accepted_is_dropped(uint target, ushort network, uint inviter, string time)
    {
        // The second invite is valid. Its date is the present time of the cluster.
        using var imported = Imported.Of(new OldState().Nodes(1, 2, 3, 4, 5).Network(1, [1, 2], ByInvite).Network(2, [1])
            .Invite(target, network, inviter, time).Invite(5, 1, 1, "2026-12-19T09:00:00Z"));
        Assert.Equal((0, 1), (imported.View.PollInvites(new(target)).Answer?.Items.Length ?? 0, imported.View.PollInvites(new(5)).Answer!.Items.Length));
        Assert.Equal("invite_dropped", Assert.Single(imported.Notes).Code);
    }

    [Fact]
    public void Pre_assigned_owner_becomes_an_admin()
    {
        using var imported = Imported.Of(Assigned("""{"external_id":"heidi@corp.example","role":"owner"}"""));
        Assert.Equal([new PreAssignment("heidi@corp.example", Role.Admin)], imported.View.GetRbacPreassignments(new(3)).Answer!.Roles.ToArray());
        Assert.Equal("preassignment_lowered", Assert.Single(imported.Notes).Code);
    }

    [Fact]
    public void First_of_two_pre_assignments_counts()
    {
        using var imported = Imported.Of(Assigned("""{"external_id":"heidi","role":"admin"},{"external_id":"Heidi","role":"member"}"""));
        Assert.Equal([new PreAssignment("heidi", Role.Admin)], imported.View.GetRbacPreassignments(new(3)).Answer!.Roles.ToArray());
        Assert.Equal("preassignment_dropped", Assert.Single(imported.Notes).Code);
    }

    [Fact]
    public void Pre_assignment_without_the_enterprise_flag_is_dropped()
    {
        using var imported = Imported.Of(Assigned("""{"external_id":"heidi","role":"admin"}""", "false"));
        Assert.Empty(imported.View.GetRbacPreassignments(new(3)).Answer!.Roles.ToArray());
        Assert.Equal("preassignment_dropped", Assert.Single(imported.Notes).Code);
    }

    [Fact]
    public void Tag_twice()
    {
        using var imported = Imported.Of(new OldState().Node(1).Network(3, [1], """{"member_tags":{"1":["service","gpu","gpu"]}}"""));
        Assert.Equal(["service", "gpu"], imported.View.GetMemberTags(new(3), new(1)).Answer!.Tags.ToArray());
        Assert.Equal("tags_dropped", Assert.Single(imported.Notes).Code);
    }

    // A limit below the number of members made the network full, so it must stay full.
    [Theory]
    [InlineData(1, 2, 2)]
    [InlineData(10_001, 2, 0)]
    [InlineData(1, 10_001, 0)] // more members than a limit can name
    public void Limit_of_members_that_cannot_be_kept_is_replaced(int limit, int members, int expected)
    {
        uint[] nodes = [.. Enumerable.Range(1, members).Select(node => (uint)node)];
        using var imported = Imported.WithWiderAccess(new OldState().Nodes(nodes).Network(3, nodes, $$$"""
            {"policy":{"max_members":{{{limit}}},"allowed_ports":[80],"description":"the council"}}
            """));
        Assert.Equal(new NetworkPolicy(expected, [80], "the council"), imported.Network(3).Policy);
        Assert.Equal(expected == 0, Assert.Single(imported.Notes).WidensAccess);
        Assert.Equal(["policy_changed network 3"], imported.ShortNotes);
    }

    [Fact]
    public void First_100_ports_are_kept()
    {
        var ports = string.Join(',', Enumerable.Range(1, 120));
        using var imported = Imported.Of(new OldState().Node(1).Network(3, [1], $$$"""{"policy":{"allowed_ports":[{{{ports}}}]}}"""));
        Assert.Equal(Enumerable.Range(1, 100), imported.Network(3).Policy.AllowedPorts.Select(port => (int)port));
        Assert.Equal("policy_changed", Assert.Single(imported.Notes).Code);
    }

    [Theory]
    [InlineData("ops")] // taken by the network with the lower id
    [InlineData("Ops Team")]
    [InlineData("backbone")]
    [InlineData("")]
    public void Name_that_is_taken_or_invalid_is_replaced(string name)
    {
        using var imported = Imported.Of(new OldState().Node(1).Network(3, [1], """{"name":"ops"}""").Network(4, [1], $$"""{"name":"{{name}}"}"""));
        Assert.Equal(("ops", "net-4"), (imported.Network(3).Name, imported.Network(4).Name));
        Assert.Equal(["name_replaced network 4"], imported.ShortNotes);
    }

    [Fact]
    public void Replaced_name_can_be_taken_too()
    {
        using var imported = Imported.Of(new OldState().Node(1).Network(3, [1], """{"name":"net-4"}""").Network(4, [1], """{"name":"?"}""")
            .Network(5, [1], """{"name":""}""").Network(6, [1], """{"name":"net-5"}"""));
        string[] names = [.. imported.View.ListNetworks().Items.Select(network => network.Name)];
        Assert.Equal(5, names.Distinct().Count());
        Assert.Equal(("net-4", "net-5"), (names[1], names[4]));
    }

    [Fact]
    public void External_id_that_is_too_long_is_left_out()
    {
        using var imported = Imported.Of(new OldState().Node(1, JsonSerializer.Serialize(new { external_id = LongText })));
        Assert.Equal("", imported.Node(1).ExternalId);
        Assert.Equal(["external_id_dropped node 1"], imported.ShortNotes);
    }

    private static OldState Assigned(string roles, string enterprise = "true") =>
        new OldState().Node(1).Network(3, [1], $$$"""{"enterprise":{{{enterprise}}}}""").With($$$"""{"rbac_pre_assign":{"3":[{{{roles}}}]}}""");
}
