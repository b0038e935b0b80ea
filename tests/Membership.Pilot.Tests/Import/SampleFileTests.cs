using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Membership.Queries;
using Membership.Snapshots;
using Membership.State;

namespace Membership.Pilot.Tests.Import;

/// <summary>The translation of files that old registries wrote, compared with the expected states.</summary>
public sealed class SampleFileTests
{
    [Fact]
    public void A_file_of_february_has_nodes_only()
    {
        var (state, notes) = SampleFiles.Import(SampleFiles.February);

        Assert.Equal([1u, 2, 3, 4, 5, 6], NodesOf(state));
        Assert.Equal(0, state.NetworkCount);
        Assert.Equal(["date_replaced", "recovery_by_owner"], StateText.Of(notes).Order());
    }

    [Fact]
    public void Networks_of_a_live_registry_come_over()
    {
        var (state, notes) = SampleFiles.Import(SampleFiles.Live);

        Assert.Equal([1u, 2, 3, 4, 5, 6, 7, 8, 9, 10], NodesOf(state));
        Assert.Equal(
            [
                "1 lab open: 1 owner, 4 member, 2 member, 8 member",
                "2 vault token: 2 owner, 1 member, 8 member",
                "3 council invite enterprise: 3 admin, 2 admin [service gpu], 1 owner, 8 member [eu-west]",
                "4 herd open: 1 owner, 2 member",
                "6 odd token: 4 owner",
                "7 emptytoken token: 4 owner",
                "8 orphan open: 6 member, 7 member",
                "9 frozen token: 6 member",
                "10 two-owners open enterprise: 7 owner, 8 admin",
                "11 deserted token: ",
                "12 corp open enterprise: 4 admin, 8 owner",
            ],
            StateText.NetworksOf(state));
        Assert.Subset(
            StateText.Of(notes).ToHashSet(),
            new HashSet<string>
            {
                "former_member_dropped 1",
                "tags_dropped 3 2",
                "join_rule_unknown 6",
                "join_token_missing 7",
                "owner_chosen 8 0",
                "owner_chosen 9 0",
                "invite_not_enterprise 9",
                "owners_reduced 10 7",
                "network_empty 11",
                "invite_dropped 9 9",
                "preassignment_lowered 12",
                "recovery_by_owner",
                "stays_behind",
            });
    }

    [Fact]
    public void An_aged_registry_keeps_its_dates()
    {
        var (state, notes) = SampleFiles.Import(SampleFiles.Aged);
        var seen = new Viewer(state, Actor.Admin());

        Assert.Equal([1u, 2, 3, 4, 6, 7, 8, 9, 10], NodesOf(state));
        Assert.Equal(new DateTimeOffset(2026, 6, 3, 9, 0, 0, TimeSpan.Zero).ToUnixTimeMilliseconds(), NetworkVersion.Find(state, new(1))!.Network!.CreatedAt);
        Assert.Equal(
            new DateTimeOffset(2026, 8, 4, 9, 0, 0, TimeSpan.Zero).ToUnixTimeMilliseconds(), seen.GetMember(new(1), new(4)).Answer!.JoinedAt);
        Assert.Contains("1 lab open: 1 owner, 4 member, 2 member, 8 member", StateText.NetworksOf(state));
        Assert.Contains("4 herd2 open: 1 owner, 2 member", StateText.NetworksOf(state));

        Assert.Equal(new InboxAnswer(new(3), new(3), new DateTimeOffset(2026, 12, 5, 9, 0, 0, TimeSpan.Zero).ToUnixTimeMilliseconds()), InvitesOf(seen, 4).Single());
        Assert.Empty(InvitesOf(seen, 9));
        Assert.Contains("invite_dropped 3 9", StateText.Of(notes));
        Assert.Contains("invite_dropped 5 9", StateText.Of(notes));
        Assert.Contains("node_key_invalid 12", StateText.Of(notes));
    }

    [Fact]
    public void Tokens_and_policies_come_over()
    {
        var (state, _) = SampleFiles.Import(SampleFiles.Live);
        var records = new CredentialRecords(state);
        var seen = new Viewer(state, Actor.Admin());

        Assert.True(SampleFiles.Secret.Verify(records.JoinToken(new(2))!.Value.Verifier, "s3cret-join"));
        Assert.True(SampleFiles.Secret.Verify(records.AdminToken(new(2))!.Value.Verifier, "vault-admin"));
        Assert.True(SampleFiles.Secret.Verify(records.AdminToken(new(3))!.Value.Verifier, "council-admin"));
        Assert.Equal(new NetworkPolicy(10, [80, 443, 1001], "the council"), seen.GetNetworkPolicy(new(3)).Answer);
        Assert.Equal(5u, NetworkVersion.Find(state, new(4))!.Network!.Rules!.Links);
        Assert.Equal(
            [new("heidi@corp.example", Role.Admin), new("dave@corp.example", Role.Admin), new("new@corp.example", Role.Member)],
            seen.GetRbacPreassignments(new(12)).Answer!.Roles.OrderBy(role => role.ExternalId == "new@corp.example").ThenByDescending(role => role.ExternalId));

        const string policy =
            """{"version":1,"default_verdict":"allow","rules":[{"name":"no-ssh","on":"connect","match":"port == 22","actions":[{"type":"deny"}]}]}""";
        Assert.Equal(policy, Encoding.UTF8.GetString(seen.GetExprPolicy(new(1)).Answer!.Document!.Value.Span));
    }

    [Theory]
    [InlineData(SampleFiles.February)]
    [InlineData(SampleFiles.Live)]
    [InlineData(SampleFiles.Aged)]
    public void The_state_is_a_valid_backup(string name)
    {
        var (state, _) = SampleFiles.Import(name);
        using var backup = new MemoryStream();
        SnapshotWriter.Write(state, backup);
        backup.Position = 0;

        Assert.Empty(Invariants.Check(state));
        Assert.Equal(state.Digest, SnapshotReader.Read(backup).Digest);
    }

    [Fact]
    public void Silent_nodes_keep_their_memberships()
    {
        var file = JsonNode.Parse(SampleFiles.Read(SampleFiles.Live))!;
        file["nodes"] = new JsonObject();
        var (state, _) = SampleFiles.Import(JsonSerializer.SerializeToUtf8Bytes(file), new() { Secret = SampleFiles.Secret, IgnoreChecksum = true });

        Assert.Equal([1u, 2, 3, 4, 5, 6, 7, 8, 9, 10], NodesOf(state));
        Assert.Equal(StateText.NetworksOf(SampleFiles.Import(SampleFiles.Live).State), StateText.NetworksOf(state));
    }

    [Fact]
    public void An_empty_network_gets_the_chosen_owner()
    {
        var options = new PilotImportOptions { Secret = SampleFiles.Secret, Owners = new Dictionary<NetworkId, NodeId> { [new(11)] = new(9) } };
        var (state, notes) = SampleFiles.Import(SampleFiles.Read(SampleFiles.Live), options);

        Assert.Contains("11 deserted open: 9 owner", StateText.NetworksOf(state));
        Assert.Contains("owner_seated 11 9", StateText.Of(notes));
        Assert.DoesNotContain("network_empty 11", StateText.Of(notes));
    }

    [Fact]
    public void An_admin_can_seat_the_owner_of_an_empty_network_later()
    {
        using var imported = Imported.Of(SampleFiles.Read(SampleFiles.Live));
        Assert.Equal(Code.JoinTokenInvalid, imported.Join(1, 11));
        Assert.True(imported.Apply(new SetMember(new(11), new(9), Role.Owner)).IsOk);
        Assert.True(imported.Apply(new SetJoinRule(new(11), JoinRule.Open)).IsOk);
        Assert.Equal(Code.Ok, imported.Join(1, 11));
        Assert.Equal("9 owner, 1 member", imported.Members(11));
    }

    private static IEnumerable<uint> NodesOf(MembershipState state) =>
        new Viewer(state, Actor.Admin()).ListAllNodes(selection: null).Answer!.Items.Select(node => node.Address.Node.Value);

    private static ImmutableArray<InboxAnswer> InvitesOf(Viewer seen, uint node) => seen.PollInvites(new(node)).Answer!.Items;
}
