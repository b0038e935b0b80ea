using Membership.Queries;

namespace Membership.Pilot.Tests.Rows;

/// <summary>Each field of the file and of its nodes, with its place in the new state.</summary>
public sealed class FieldTests
{
    private const string InSummer = "2026-07-05T09:00:00Z";

    [Theory]
    [InlineData("null")]
    [InlineData("0")]
    [InlineData("1")]
    public void Known_version(string version)
    {
        using var imported = Imported.Of(new OldState().Node(1).With($$"""{"version":{{version}}}"""));
        Assert.Equal("1", imported.Members(0));
        Assert.Empty(imported.ShortNotes);
    }

    [Theory]
    [InlineData("2")]
    [InlineData("4000000000")]
    public void Newer_version_is_refused(string version) =>
        Assert.Equal(PilotStateProblem.Newer, ProblemOf(new OldState().Node(1).With($$"""{"version":{{version}}}""").ToBytes()));

    [Fact]
    public void Wrong_checksum_is_refused_unless_it_is_ignored()
    {
        var file = new OldState().Node(1, """{"external_id":"alice"}""").ToBytes();
        file[file.AsSpan().IndexOf("alice"u8)] = (byte)'A';
        Assert.Equal(PilotStateProblem.ChecksumWrong, ProblemOf(file));
        using var imported = Imported.Of(file, ignoreChecksum: true);
        Assert.Equal("Alice", imported.Node(1).ExternalId);
    }

    [Fact]
    public void Next_ids_are_carried_over()
    {
        using var imported = Imported.Of(new OldState().Node(1).Network(2, [1]).With("""{"next_node":8,"next_net":6}"""));
        Assert.Equal(new(8), imported.Apply(new RegisterNode(OldState.PublicKeyOf(99))).Results.Node);
        Assert.Equal(new(6), imported.Apply(new CreateNetwork { Creator = new(1), Name = "new" }).Results.Network);
    }

    [Fact]
    public void Next_network_0_means_that_all_ids_are_out()
    {
        using var imported = Imported.Of(new OldState().Node(1).Network(1, [1]).Network(ushort.MaxValue, [1]).With("""{"next_net":0}"""));
        var created = imported.Apply(new CreateNetwork { Creator = new(1), Name = "new" });
        Assert.Equal(Code.Ok, created.Code);
        Assert.DoesNotContain(created.Results.Network.Value, new ushort[] { 0, 1, ushort.MaxValue });
    }

    [Fact]
    public void Nodes_keep_their_ids_and_keys()
    {
        using var imported = Imported.Of(new OldState().Nodes(3, 70_000));
        Assert.Equal((OldState.PublicKeyOf(3), OldState.PublicKeyOf(70_000)), (imported.Node(3).PublicKey, imported.Node(70_000).PublicKey));
        Assert.Equal(new(3), imported.Apply(new RegisterNode(OldState.PublicKeyOf(3))).Results.Node);
    }

    [Fact]
    public void Nodes_that_were_silent_are_not_lost()
    {
        using var imported = Imported.Of(new OldState().Node(1).Sleeping(2).Sleeping(3).Network(1, [2, 1]));
        Assert.Equal(("1, 2, 3", "2 owner, 1 member"), (imported.Members(0), imported.Members(1)));
        Assert.Equal(OldState.PublicKeyOf(3), imported.Node(3).PublicKey);
        Assert.Empty(imported.ShortNotes);
    }

    [Fact]
    public void All_nodes_were_silent()
    {
        using var imported = Imported.Of(new OldState().Sleeping(1).Sleeping(2).Network(1, [2, 1]));
        Assert.Equal(("1, 2", "2 owner, 1 member"), (imported.Members(0), imported.Members(1)));
        Assert.Empty(imported.ShortNotes);
    }

    [Fact]
    public void External_id_and_task_exec()
    {
        using var imported = Imported.Of(new OldState().Node(1, """{"external_id":"Alice@corp.example","task_exec":true}""").Node(2));
        Assert.Equal(("Alice@corp.example", true), (imported.Node(1).ExternalId, imported.Node(1).TaskExec));
        Assert.Equal(("", false), (imported.Node(2).ExternalId, imported.Node(2).TaskExec));
    }

    [Theory]
    [InlineData(InSummer)]
    [InlineData("2026-07-05T11:00:00+02:00")]
    public void Date_of_the_key_is_the_date_of_registration(string date)
    {
        using var imported = Imported.Of(new OldState().Node(1, $$"""{"key_created":"{{date}}"}"""));
        Assert.Equal(Imported.Ms(InSummer), imported.Node(1).RegisteredAt);
    }

    [Fact]
    public void Rotations_of_a_key_are_not_counted()
    {
        using var imported = Imported.Of(new OldState().Node(1, $$"""{"key_rot_count":4,"key_rotated":"{{InSummer}}"}"""));
        Assert.Equal(1u, imported.Node(1).KeyVersion);
    }

    [Fact]
    public void List_of_members_counts_if_the_nodes_differ()
    {
        // Node 2 is a member, but does not list the network. Node 3 lists it, but is not a member.
        using var imported = Imported.Of(new OldState().Node(1).Network(1, [1, 2]).Node(2).Node(3, """{"networks":[0,1]}"""));
        Assert.Equal("1 owner, 2 member", imported.Members(1));
        Assert.Equal(["membership_differs"], imported.Notes.Select(note => note.Code).Distinct());
    }

    [Fact]
    public void Recovery_by_an_email_address_is_named_once()
    {
        using var imported = Imported.Of(new OldState().Node(1, """{"owner":"a@example.org"}""").Node(2).Node(3, """{"owner":"c@example.org"}"""));
        Assert.Equal(["recovery_by_owner x2"], imported.ShortNotes);
    }

    [Fact]
    public void Directory_of_addresses_stays_behind_without_a_note()
    {
        using var imported = Imported.Of(new OldState().Node(1, """
            {"hostname":"box","tags":["gpu"],"public":true,"real_addr":"192.0.2.1:4000","lan_addrs":["10.0.0.5:4000"],"version":"1.7.2","relay_only":true,
            "polo_score":7,"badge":"b","badge_issued":"2026-07-05T09:00:00Z","recovery_hash":"r"}
            """));
        Assert.Equal("1", imported.Members(0));
        Assert.Empty(imported.ShortNotes);
    }

    [Fact]
    public void Backbone_has_its_date_and_all_nodes()
    {
        using var imported = Imported.Of(new OldState().Nodes(1, 2).Sleeping(4).With("""{"next_node":9}"""));
        Assert.Equal((Imported.Ms(OldState.Founded), 3), (imported.Network(0).CreatedAt, imported.Network(0).Members));
        Assert.Equal("1, 2, 4", imported.Members(0));
    }

    [Fact]
    public void Invites_keep_their_dates_and_their_order()
    {
        const string Rule = """{"join_rule":"invite","enterprise":true}""";
        using var imported = Imported.Of(new OldState().Nodes(1, 2).Network(1, [1], Rule).Network(2, [1], Rule)
            .Invite(2, network: 2, inviter: 1, "2026-12-01T09:00:00.784384706Z").Invite(2, network: 1, inviter: 1, "2026-12-05T09:00:00Z"));
        Assert.Equal(
            [new(new(2), new(1), Imported.Ms("2026-12-01T09:00:00.784Z")), new(new(1), new(1), Imported.Ms("2026-12-05T09:00:00Z"))],
            imported.View.PollInvites(new(2)).Answer!.Items.ToArray());
        Assert.Equal(Code.Ok, imported.Apply(new RespondInvite(new(2), new(2), Accept: true), Actor.ForNode(new(2))).Code);
        Assert.Equal("1 owner, 2 member", imported.Members(2));
        Assert.Empty(imported.ShortNotes);
    }

    [Fact]
    public void Pre_assigned_roles()
    {
        using var imported = Imported.Of(new OldState().Node(1).Network(3, [1], """{"enterprise":true}""")
            .With("""{"rbac_pre_assign":{"3":[{"external_id":"new@corp.example","role":"member"},{"external_id":"Dave@corp.example","role":"admin"}]}}"""));
        Assert.Equal(
            [new PreAssignment("Dave@corp.example", Role.Admin), new PreAssignment("new@corp.example", Role.Member)],
            imported.View.GetRbacPreassignments(new(3)).Answer!.Roles.ToArray());
        Assert.Empty(imported.ShortNotes);
    }

    [Fact]
    public void Statistics_stay_behind_without_a_note()
    {
        using var imported = Imported.Of(new OldState().Node(1).Network(1, [1], """{"request_count":12}""").With("""
            {"total_requests":64,"total_nodes":9,"online_nodes":9,"trust_links":1,"task_executors":1,"unique_tags":2,"start_time":"2026-12-18T01:19:40Z",
            "hourly_history":[{"ts":1797556780,"total_nodes":0}],"daily_history":[],"net_hourly_history":{"0":[{"ts":1,"id":0}]},"net_daily_history":{}}
            """));
        Assert.Equal("1 owner", imported.Members(1));
        Assert.Empty(imported.ShortNotes);
    }

    [Fact]
    public void Records_that_stay_behind_are_counted()
    {
        using var imported = Imported.Of(new OldState().Nodes(1, 2, 3).With("""
            {"trust_pairs":["1:2","2:3"],"handshake_inbox":{"1":[{"from_node_id":2},{"from_node_id":3}],"2":[{"from_node_id":3}]},
            "handshake_responses":{"3":[{"from_node_id":1}]},"idp_config":{"type":"oidc","url":"https://example.org/s3cret"},
            "audit_export_config":{"format":"json","endpoint":"https://example.org","token":"s3cret"}}
            """));
        Assert.All(imported.Notes, note => Assert.Equal(("stays_behind", null, null), (note.Code, note.Network, note.Node)));
        Assert.Equal([1, 1, 1, 2, 2], imported.Notes.Select(note => note.Count).Order());
    }

    private static PilotStateProblem ProblemOf(byte[] file) => Assert.Throws<PilotStateException>(() => Imported.Of(file)).Problem;
}
