using System.Text;

namespace Membership.Pilot.Tests.Import;

/// <summary>Unusual states that a Pilot registry accepts and writes.</summary>
public sealed class UnusualStateTests
{
    [Fact]
    public void Policies_and_tags_of_the_backbone_are_reported()
    {
        using var imported = Imported.Of(new OldState().Nodes(1, 2).Network(0, [1, 2], """
            {"name":"backbone","member_roles":null,"member_tags":{"1":["gpu"],"2":["gpu"]},"policy":{"max_members":0,"allowed_ports":[80],"description":""},
            "expr_policy":{"version":1,"rules":[{"name":"no-ssh"}]}}
            """));
        Assert.Equal("1, 2", imported.Members(0));
        Assert.Equal(["stays_behind x2", "stays_behind x2"], imported.ShortNotes);
    }

    [Fact]
    public void A_policy_with_many_levels_does_not_make_the_file_unreadable()
    {
        const int Levels = 5000;
        var rules = new string('[', Levels) + new string(']', Levels);
        using var imported = Imported.WithWiderAccess(FileWithPolicy($$"""{"version":1,"rules":{{rules}}}"""));
        Assert.Equal("1 member", imported.Members(1));
        Assert.Contains("expr_policy_dropped network 1", imported.ShortNotes);
    }

    [Fact]
    public void An_expression_policy_has_the_characters_that_its_author_wrote()
    {
        using var imported = Imported.Of(FileWithPolicy("""{"version":1,"rules":[{"match":"port \u003e 1 \u0026\u0026 port \u003c 9 \\u0026 \\\u0026 \"\u00e9\""}]}"""));
        Assert.Equal(
            """{"version":1,"rules":[{"match":"port > 1 && port < 9 \\u0026 \\& \"\u00e9\""}]}""",
            Encoding.UTF8.GetString(imported.View.GetExprPolicy(new(1)).Answer!.Document!.Value.Span));
    }

    [Fact]
    public void A_full_network_stays_full()
    {
        using var imported = Imported.Of(new OldState().Nodes(1, 2, 3).Network(3, [1, 2], """{"policy":{"max_members":1}}"""));
        Assert.Equal(Code.NetworkFull, imported.Join(3, 3));
        Assert.Equal(2, imported.Network(3).Policy.MaxMembers);
        Assert.Equal(["policy_changed network 3"], imported.ShortNotes);
    }

    [Fact]
    public void A_list_without_valid_ports_is_reported_as_allowing_all_ports()
    {
        using var imported = Imported.WithWiderAccess(new OldState().Node(1).Network(3, [1], """{"policy":{"allowed_ports":[0]}}"""));
        Assert.Empty(imported.Network(3).Policy.AllowedPorts);
        Assert.Contains("all ports are allowed", Assert.Single(imported.Notes).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void The_notes_say_that_an_owner_or_all_members_are_left_out()
    {
        using var imported = Imported.Of(new OldState().Node(1).Sleeping(2).Sleeping(2, OldState.PublicKeyOf(99)).Network(1, [2, 1]).Network(2, [2]));
        Assert.Contains("The owner of network 1 is left out", TextOf(imported, PilotImportCodes.OwnerChosen), StringComparison.Ordinal);
        Assert.Contains("All members of network 2 are left out", TextOf(imported, PilotImportCodes.NetworkEmpty), StringComparison.Ordinal);
    }

    [Fact]
    public void A_live_node_whose_key_is_missing_does_not_get_one_of_several_keys()
    {
        using var imported = Imported.Of(new OldState().Node(1, """{"public_key":null}""").Sleeping(1).Sleeping(1, OldState.PublicKeyOf(99)).Node(2));
        Assert.Equal("2", imported.Members(0));
        Assert.Equal(["node_key_ambiguous node 1"], imported.ShortNotes);
    }

    [Fact]
    public void A_later_registration_of_a_key_does_not_take_over_a_silent_node()
    {
        using var imported = Imported.Of(new OldState().Node(1).Node(6, $$"""{"public_key":"{{OldState.PublicKeyOf(2)}}"}""").Sleeping(2).Network(1, [2, 1]));
        Assert.Equal(("1, 2", "2 owner, 1 member"), (imported.Members(0), imported.Members(1)));
        Assert.Equal(["node_key_invalid node 6"], imported.ShortNotes);
    }

    // The text of the policy stays as it is, also its escapes.
    private static byte[] FileWithPolicy(string policy) => OldState.Seal($$$"""
        {"version":1,"next_node":2,"next_net":2,"nodes":{},"networks":{"1":{"id":1,"name":"n1","join_rule":"open","members":[1],
        "expr_policy":{{{policy}}}
        }},"pub_key_idx":{"{{{OldState.PublicKeyOf(1)}}}":1}}
        """);

    private static string TextOf(Imported imported, string code) => Assert.Single(imported.Notes, note => note.Code == code).Text;
}
