namespace Membership.Pilot.Tests.Rows;

/// <summary>An import gives nobody more access than the old registry did, unless the operator accepts that.</summary>
public sealed class WiderAccessTests
{
    private const string Policy = """ "expr_policy":{"version":1,"rules":[{"name":"a","on":"connect","match":"true","actions":[{"type":"deny"}]}]} """;

    [Theory]
    [InlineData("2026-07-05T09:00:00Z")]
    [InlineData("2026-12-20T12:00:00Z")]
    [InlineData("2026-12-20T13:00:00+02:00")]
    public void A_node_with_an_expired_key_is_left_out_with_its_memberships_and_invites(string date)
    {
        using var imported = Imported.Of(new OldState().Nodes(1, 2).Node(3, $$"""{"key_expires":"{{date}}"}""").Network(1, [1, 3, 2])
            .Network(2, [1], """{"join_rule":"invite","enterprise":true}""").Invite(3, network: 2, inviter: 1, "2026-12-01T09:00:00Z"));
        Assert.Equal(("1, 2", "1 owner, 2 member"), (imported.Members(0), imported.Members(1)));
        Assert.Empty(imported.View.ListInvites(new(2)).Answer!.Items);
        Assert.Contains("key_expired node 3", imported.ShortNotes);

        var returned = imported.Apply(new RegisterNode(OldState.PublicKeyOf(3))).Results;
        Assert.Equal(new(4), returned.Node);
    }

    [Fact]
    public void A_future_key_expiry_expires_the_node_at_that_date()
    {
        const string Expiry = "2027-01-01T00:00:00Z";
        using var imported = Imported.Of(new OldState().Node(1).Node(2, $$"""{"key_expires":"{{Expiry}}"}""").Network(1, [1, 2]));
        Assert.Equal(["key_expiry_moved node 2"], imported.ShortNotes);
        Assert.Equal(Imported.Ms(Expiry), imported.Node(2).ExpiresAt);

        Assert.Equal(Code.Ok, imported.Apply(new SetTaskExec(new(2), true), at: Imported.Date(Expiry).AddSeconds(-1)).Code);
        Assert.Equal("1 owner, 2 member", imported.Members(1));
        Assert.Equal(Code.NodeNotFound, imported.Apply(new SetTaskExec(new(2), false), at: Imported.Date(Expiry)).Code);
        Assert.Equal(("1", "1 owner"), (imported.Members(0), imported.Members(1)));
    }

    [Theory]
    [InlineData("key_expiry_dropped", """{"key_expires":"soon"}""", "{}")]
    [InlineData("expr_policy_dropped", "{}", """{"expr_policy":["deny"]}""")]
    [InlineData("rules_dropped", "{}", """{"rules":{"links":0,"cycle":"never"}}""")]
    [InlineData("policy_changed", "{}", """{"policy":{"max_members":2000000000}}""")]
    [InlineData("policy_changed", "{}", """{"policy":{"allowed_ports":[0]}}""")]
    [InlineData("tags_dropped", "{}", $$"""{"member_tags":{"1":["Not a tag!"]},{{Policy}}}""")]
    public void A_lost_restriction_stops_the_import_until_it_is_accepted(string code, string node, string network)
    {
        var file = new OldState().Node(1, node).Network(1, [1], network);
        var error = Assert.Throws<PilotStateException>(() => Imported.Of(file));
        using var imported = Imported.WithWiderAccess(file);

        var note = Assert.Single(imported.Notes);
        Assert.Equal((PilotStateProblem.WiderAccess, code, true), (error.Problem, note.Code, note.WidensAccess));
        Assert.Contains(note.Text, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"member_tags":{"1":["Not a tag!"]}}""")]
    [InlineData($$"""{"member_tags":{"1":["gpu","gpu"]},{{Policy}}}""")]
    [InlineData("""{"policy":{"allowed_ports":[0,80,80]}}""")]
    [InlineData("""{"policy":{"max_members":1}}""")]
    [InlineData("""{"join_rule":"unheard-of"}""")]
    public void A_change_that_widens_nothing_needs_no_acceptance(string network)
    {
        using var imported = Imported.Of(new OldState().Nodes(1, 2).Network(1, [1, 2], network));
        Assert.False(Assert.Single(imported.Notes).WidensAccess);
    }
}
