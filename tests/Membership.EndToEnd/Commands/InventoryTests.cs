using System.Text.Json;
using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>The commands that list, approve, rename and find machines.</summary>
public sealed class InventoryTests
{
    private const string Range = "10.8.0.0/24";

    [Fact]
    public async Task The_member_list_has_each_name_address_person_and_status()
    {
        await using var server = await MachineServer.StartAsync(Range);
        var key = await server.CreateAsync("ops", new() { ExternalId = "ann" });
        var laptop = await server.EnrolAsync(key, "Laptop.corp.example", seed: 1);
        var lost = await server.EnrolAsync(key, "laptop", seed: 2);
        var waiting = await server.EnrolAsync(await server.CreateKeyAsync(new(1), new() { RequiresApproval = true, Label = "desks" }), "desk", seed: 3);
        (await server.Client.SetMemberSuspendedAsync(new(1), lost.Id, suspended: true)).Require();

        var rows = (await server.RunAsync("member list ops")).Succeeded().Rows();
        Assert.Equal(
            ["node_id name ip_address status", "1 laptop 10.8.0.1 active", "2 laptop-2 10.8.0.2 suspended", "3 - - waiting"],
            rows.Select(row => string.Join(' ', row[..4])));
        Assert.Equal(["claimed_name", "fingerprint", "join_key_id", "join_key_label"], rows[0][^4..]);
        Assert.Equal(("desk", waiting.Key.Fingerprint, "desks"), (rows[3][^4], rows[3][^3], rows[3][^1]));

        var owned = await MembersAsync(server, "node list --external-id ann");
        Assert.Equal(["laptop 10.8.0.1", "laptop-2 10.8.0.2"], owned.Select(node => $"{Text(node, "name")} {Text(node, "ip_address")}"));

        var first = (await MembersAsync(server, "member list ops"))[0];
        Assert.Equal(("laptop", "10.8.0.1", "active"), (Text(first, "name"), Text(first, "ip_address"), Text(first, "status")));
        Assert.Equal("ann", Text(first, "external_id"));
        Assert.NotEqual(JsonValueKind.Null, first.GetProperty("last_seen").ValueKind);
        Assert.DoesNotContain("ann", (await server.RunWithTokenOfAsync("ops", "member list ops")).Succeeded().Output, StringComparison.Ordinal);

        Assert.Equal([laptop.Id], await IdsAsync(server, "member list ops --status active"));
        Assert.Equal([lost.Id], await IdsAsync(server, "member list ops --status suspended"));
        Assert.Equal([waiting.Id], await IdsAsync(server, "member list ops --status waiting"));
        Assert.Empty(await IdsAsync(server, "member list ops --status enrolling"));
        (await server.RunAsync("member list ops --status asleep")).Failed(ExitCode.WrongArgument, "wrong_argument");
    }

    [Fact]
    public async Task Machines_are_filtered_by_their_last_seen_time()
    {
        await using var server = await MachineServer.StartAsync(Range);
        var key = await server.CreateAsync("ops");
        var (silent, running) = ((await server.EnrolAsync(key, "silent", seed: 1)).Id, (await server.EnrolAsync(key, "running", seed: 2)).Id);
        var enrolled = await LastSeenAsync();
        var renewed = await Wait.ForAsync(
            async () =>
            {
                (await server.Client.RenewNodeAsync(running)).Require();
                return await LastSeenAsync();
            },
            time => time > enrolled,
            "a renewal in a later second");

        foreach (var list in new[] { "member list ops", "node list" })
        {
            Assert.Equal([silent], await IdsAsync(server, $"{list} --not-seen-since {renewed.UtcDateTime:s}Z"));
            Assert.Empty(await IdsAsync(server, $"{list} --not-seen-since 30d"));
            (await server.RunAsync($"{list} --not-seen-since yesterday")).Failed(ExitCode.WrongArgument, "wrong_argument");
        }

        async Task<DateTimeOffset> LastSeenAsync() => (await server.Client.GetNodeAsync(running)).Require().LastSeen!.Value;
    }

    [Fact]
    [RunsCommand("member approve")]
    public async Task An_approver_sees_the_claim_and_never_lifts_a_suspension()
    {
        await using var server = await MachineServer.StartAsync(Range);
        var key = await server.CreateAsync("ops", new() { RequiresApproval = true, Label = "desks" });
        var (node, publicKey) = await server.EnrolAsync(key, "Desk", seed: 1);

        var question = "";
        (await server.AnswerAsync(asked => (question = asked) is null, $"member approve ops {node}")).Failed(ExitCode.NotConfirmed, "not_confirmed");
        Assert.All(["'Desk'", "'desks'", publicKey.Fingerprint], part => Assert.Contains(part, question, StringComparison.Ordinal));
        Assert.Equal([node], await IdsAsync(server, "member list ops --status waiting"));

        Assert.Equal(publicKey.Fingerprint, (await server.RunAsync($"member approve ops {node}")).Value("fingerprint"));
        Assert.Equal(["desk", "10.8.0.1", "active"], (await server.RunAsync("member list ops")).Succeeded().Rows()[1][1..4]);
        Assert.Equal(node.Value, (await server.RunAsync("member approve ops desk -o json")).Document().GetProperty("target_node_id").GetUInt32());

        (await server.Client.SetMemberSuspendedAsync(new(1), node, suspended: true)).Require();
        (await server.RunAsync("member approve ops desk")).Failed(ExitCode.Refused, "suspended");
        Assert.Equal([node], await IdsAsync(server, "member list ops --status suspended"));
    }

    [Fact]
    public async Task An_approver_is_warned_of_an_earlier_removal()
    {
        await using var server = await MachineServer.StartAsync(Range);
        var node = (await server.EnrolAsync(await server.CreateAsync("ops"), "desk", seed: 1)).Id;
        (await server.Client.KickMemberAsync(new(1), node)).Require();
        await server.EnrolAsync(await server.CreateKeyAsync(new(1), new() { RequiresApproval = true }), "desk", seed: 1);

        Assert.Equal("kicked", Text((await MembersAsync(server, "member list ops"))[0], "earlier_removal"));
        var approved = await server.RunAsync($"member approve ops {node}");
        Assert.Equal(ExitCode.Ok, approved.ExitCode);
        Assert.StartsWith("warning: this key pair was removed from the network before (kicked", approved.Error, StringComparison.Ordinal);
    }

    [Fact]
    [RunsCommand("member rename")]
    public async Task A_new_name_lasts_through_an_enrolment()
    {
        await using var server = await MachineServer.StartAsync(Range);
        var key = await server.CreateAsync("ops");
        await server.EnrolAsync(key, "laptop", seed: 1);
        await server.EnrolAsync(key, "db", seed: 2);

        Assert.Equal("kitchen", (await server.RunAsync("member rename ops laptop kitchen")).Value("name"));
        Assert.Equal("front-desk", Text((await server.RunAsync("member rename ops kitchen front-desk -o json")).Document(), "name"));
        (await server.RunAsync("member rename ops front-desk db")).Failed(ExitCode.Refused, "member_name_taken");
        (await server.RunAsync("member rename ops front-desk 42")).Failed(ExitCode.Refused, "member_name_invalid");

        await server.EnrolAsync(key, "laptop", seed: 1);
        Assert.Equal(["front-desk", "db"], (await MembersAsync(server, "member list ops")).Select(member => Text(member, "name")));
    }

    [Fact]
    public async Task A_name_selects_a_member_only_within_its_network()
    {
        await using var server = await MachineServer.StartAsync(Range);
        var (ops, lab) = (await server.CreateAsync("ops"), await server.CreateAsync("lab"));
        var (first, second) = ((await server.EnrolAsync(ops, "db", seed: 1)).Id, (await server.EnrolAsync(lab, "db", seed: 2)).Id);
        await server.EnrolAsync(lab, "printer", seed: 3);

        Assert.Equal($"{first}", (await server.RunAsync("member role ops DB")).Value("target_node_id"));
        var found = await server.RunAsync("node get db.lab");
        Assert.Equal(($"{second}", "db", "10.8.0.2"), (found.Value("node_id"), found.Value("names"), found.Value("ip_addresses")));

        var ambiguous = (await server.RunAsync("node deregister db --yes")).Failed(ExitCode.WrongArgument, "wrong_argument");
        Assert.Contains($"nodes {first}, {second}", ambiguous.Error, StringComparison.Ordinal);
        (await server.RunAsync("node deregister printer --yes")).Failed(ExitCode.WrongArgument, "wrong_argument");
        (await server.RunAsync("member set ops printer admin")).Failed(ExitCode.Refused, "node_not_found");
        (await server.RunAsync("node get db.nowhere")).Failed(ExitCode.Refused, "network_not_found");

        // A network's token learns nothing about the names of other networks.
        Assert.Equal($"{first}", (await server.RunWithTokenOfAsync("ops", "member role ops db")).Value("target_node_id"));
        var hidden = (await server.RunWithTokenOfAsync("ops", "member role ops printer")).Failed(ExitCode.Refused, "node_not_found");
        Assert.DoesNotContain("matches", hidden.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("10.8.0.0/30", "10.8.0.1", "10.8.0.2", "10.8.0.3")]
    [InlineData("fd00::/126", "fd00::1", "FD00:0::2", "fd00::3")]
    public async Task An_IP_address_selects_a_node_unless_several_have_it(string range, string shared, string unique, string unused)
    {
        await using var server = await MachineServer.StartAsync(range);
        var (ops, lab) = (await server.CreateAsync("ops"), await server.CreateAsync("lab"));
        var (first, second) = ((await server.EnrolAsync(ops, "a", seed: 1)).Id, (await server.EnrolAsync(ops, "b", seed: 2)).Id);
        var third = (await server.EnrolAsync(lab, "c", seed: 3)).Id;

        Assert.Equal($"{second}", (await server.RunAsync($"node get {unique}")).Value("node_id"));
        (await server.RunAsync($"node get {unused}")).Failed(ExitCode.Refused, "node_not_found");
        var ambiguous = (await server.RunAsync($"node deregister {shared} --yes")).Failed(ExitCode.WrongArgument, "wrong_argument");
        Assert.Contains($"nodes {first}, {third} have", ambiguous.Error, StringComparison.Ordinal);

        // The command's network decides first. Without a match there, the machine may be about to join it.
        Assert.Equal($"{third}", (await server.RunAsync($"member role lab {shared}")).Value("target_node_id"));
        (await server.RunWithTokenOfAsync("lab", $"member role lab {unique}")).Failed(ExitCode.Refused, "node_not_found");
        Assert.Equal($"{second}", (await server.RunAsync($"member set lab {unique} member")).Value("target_node_id"));
    }

    [Fact]
    public async Task A_join_key_gives_its_machines_an_external_id()
    {
        await using var server = await MachineServer.StartAsync(Range);
        await server.CreateAsync("ops");
        (await server.RunAsync("join-key create ops --external-id ann")).Failed(ExitCode.WrongArgument, "wrong_argument");
        (await server.RunWithTokenOfAsync("ops", "join-key create ops --enrols --external-id ann")).Failed(ExitCode.Refused, "admin_required");

        var created = await server.RunAsync("join-key create ops --enrols --external-id ann");
        Assert.Equal("ann", created.Value("external_id"));
        Assert.Equal(["external_id", "-", "ann"], (await server.RunAsync("join-key list ops")).Succeeded().Rows().Select(row => row[^1]));
        Assert.DoesNotContain("ann", (await server.RunWithTokenOfAsync("ops", "join-key list ops")).Succeeded().Output, StringComparison.Ordinal);

        var node = (await server.EnrolAsync(created.Value("key"), "laptop", seed: 1)).Id;
        Assert.Equal([node], await IdsAsync(server, "node list --external-id ann"));
    }

    // The CLI is upgraded before the replicas.
    [Fact]
    public async Task A_node_is_shown_by_a_replica_that_cannot_select_members()
    {
        await using var server = await MachineServer.StartAsync(Range);
        var (node, key) = await server.EnrolAsync(await server.CreateAsync("ops"), "laptop", seed: 1);
        await using var former = new FormerReplica(server.EndPoint, unknownField: "target_node_id");

        var shown = await Tool.RunAsync("node", "get", $"{node}", "--endpoints", $"{former.EndPoint}", "--token", RunningCluster.AdminToken, "-o", "json");
        Assert.Equal((key.Fingerprint, 0), (Text(shown.Document(), "fingerprint"), shown.Document().GetProperty("names").GetArrayLength()));
    }

    private static string? Text(JsonElement json, string name) => json.GetProperty(name).GetString();

    private static async Task<List<JsonElement>> MembersAsync(MachineServer server, string words) =>
        [.. (await server.RunAsync($"{words} -o json")).Document().GetProperty("nodes").EnumerateArray()];

    private static async Task<List<NodeId>> IdsAsync(MachineServer server, string words) =>
        (await MembersAsync(server, words)).ConvertAll(member => new NodeId(member.GetProperty("node_id").GetUInt32()));
}
