using System.Text;
using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>A plan with <c>--prune</c> concerns all networks, so these tests have a cluster of their own.</summary>
[Trait("Category", "Extended")]
public sealed class PlanTests(RunningCluster cluster) : IClassFixture<RunningCluster>
{
    [Fact]
    [RunsCommand("export")]
    [RunsCommand("plan")]
    [RunsCommand("apply")]
    public async Task An_edited_export_is_planned_and_applied_once_and_removes_only_with_prune()
    {
        var (network, _) = await cluster.CreateAsync(JoinRule.Token, "the-secret-join-token");
        var (leaving, joining, file) = (await cluster.RegisterAsync(), await cluster.RegisterAsync(), cluster.NewPath());
        (await cluster.Client.SetMemberAsync(network, leaving.Id, Role.Member)).Require();

        // A node cannot hide from a plan by an end of its own.
        (await cluster.RunAsync(leaving, $"node ephemeral {leaving.Id} 3000d")).Succeeded();
        (await cluster.RunAsync($"export {file}")).Succeeded();
        Assert.Equal("0", (await cluster.RunAsync($"plan {file} --prune")).Value("steps"));

        var text = await File.ReadAllTextAsync(file);
        Assert.DoesNotContain("secret", text, StringComparison.Ordinal);
        await File.WriteAllTextAsync(file, text.Replace($"\"node_id\": {leaving.Id},", $"\"node_id\": {joining.Id},", StringComparison.Ordinal));
        Assert.Equal((1, 0), CountsOf(await cluster.RunAsync($"plan {file} -o json")));
        Assert.Contains($"node {leaving.Id} loses access", (await cluster.RunAsync($"plan {file} --prune")).Output, StringComparison.Ordinal);
        Assert.Equal(ExitCode.NotConfirmed, (await cluster.RunAsync($"apply {file}")).ExitCode);

        Assert.Equal((1, 0), CountsOf(await cluster.RunAsync($"apply {file} --yes -o json")));
        Assert.Equal((0, 1), CountsOf(await cluster.RunAsync($"apply {file} --yes --prune -o json")));
        var after = await cluster.Client.ListNodesAsync(network);
        Assert.Equal((0, 0), CountsOf(await cluster.RunAsync($"apply {file} --prune -o json")));
        Assert.Equal((joining.Id, after.Revision), (after.Require().Items[1].Address.Node, (await cluster.Client.ListNodesAsync(network)).Revision));
    }

    [Fact]
    public async Task An_export_restores_peer_rules_and_suspensions()
    {
        var (network, _) = await cluster.CreateAsync();
        var member = await cluster.JoinAsync(network);
        await cluster.JoinAsync(network);
        var plain = await ExportAsync();
        Assert.Contains("\"*:*\"", plain, StringComparison.Ordinal);
        Assert.DoesNotContain("suspended", plain, StringComparison.Ordinal);

        (await cluster.Client.SetPeerRulesAsync(network, new(new TagPair("hub", "*")))).Require();
        (await cluster.Client.SetMemberSuspendedAsync(network, member.Id, suspended: true)).Require();
        Assert.Equal("1", (await cluster.RunAsync($"plan {cluster.Write(plain)} --prune")).Value("peers_gained"));
        var withoutRules = plain.Replace("\"peer_rules\": [\n        \"*:*\"\n      ],", "", StringComparison.Ordinal);
        Assert.Equal("0", (await cluster.RunAsync($"plan {cluster.Write(withoutRules)} --prune")).Value("steps"));
        var export = await ExportAsync();
        Assert.Contains("\"*:hub\"", export, StringComparison.Ordinal);
        Assert.Contains("\"suspended\": true", export, StringComparison.Ordinal);

        var opened = cluster.Write(export.Replace("*:hub", "*:*", StringComparison.Ordinal));
        Assert.Contains("pairs of peers: 1 gained, 0 lost", (await cluster.RunAsync($"plan {opened}")).Succeeded().Output, StringComparison.Ordinal);
        foreach (var wrong in new[] { "hub", "*:Hub", "*: hub" })
        {
            var refused = await cluster.RunAsync($"plan {cluster.Write(export.Replace("*:hub", wrong, StringComparison.Ordinal))}");
            Assert.Matches("line [0-9]+: .*peer_rules", refused.Failed(ExitCode.WrongArgument, "wrong_argument").Error);
        }

        var name = (await cluster.Client.GetNetworkAsync(network)).Require().Name;
        (await cluster.Client.DeleteNetworkAsync(network)).Require();
        (await cluster.RunAsync($"apply {cluster.Write(export)} --yes")).Succeeded();
        Assert.Equal(export, await ExportAsync());
        (await cluster.RunAsync($"network delete {name} --yes")).Succeeded();

        async Task<string> ExportAsync()
        {
            var file = cluster.NewPath();
            (await cluster.RunAsync($"export {file}")).Succeeded();
            return await File.ReadAllTextAsync(file);
        }
    }

    [Fact]
    public async Task One_error_names_all_missing_nodes_and_a_flag_skips_them()
    {
        var (network, _) = await cluster.CreateAsync();
        NodeId[] retired = [(await cluster.JoinAsync(network)).Id, (await cluster.JoinAsync(network)).Id];
        var name = (await cluster.Client.GetNetworkAsync(network)).Require().Name;
        var members = string.Join(',', retired.Select(node => $$"""{"node_id":{{node}}}"""));
        var file = cluster.Write($$"""{"networks":[{"name":"{{name}}","description":"new","members":[{{members}}]}]}""");
        foreach (var node in retired) (await cluster.Client.DeregisterNodeAsync(node)).Require();

        var failed = (await cluster.RunAsync($"apply {file} --yes")).Failed(ExitCode.Refused, "node_not_found");

        Assert.Matches($"nodes {retired[0]}, {retired[1]} are not registered.*--skip-missing", failed.Error);
        Assert.Equal("1", (await cluster.RunAsync($"apply {file} --yes --skip-missing")).Value("steps"));
    }

    [Fact]
    public async Task Another_cluster_needs_a_flag()
    {
        var file = cluster.Write("""{"cluster":"staging","networks":[]}""");
        (await cluster.RunAsync($"apply {file} --prune --yes")).Failed(ExitCode.Refused, "wrong_cluster");
        (await cluster.RunAsync($"apply {cluster.Write("""{"networks":[]}""")} --cluster staging --prune --yes")).Failed(ExitCode.Refused, "wrong_cluster");
        Assert.Equal(RunningCluster.ClusterId, (await cluster.RunAsync($"apply {file} --allow-other-cluster")).Value("cluster"));
    }

    [Theory]
    [InlineData("1e9999999999999", 1)]
    [InlineData("\"\u202e\U000E0041\"", 1)]
    [InlineData("\"😀😀😀😀😀😀😀😀😀😀\"", 1_400)]
    [InlineData("[[[[[[[[[[0]]]]]]]]]]", 2_000)]
    public async Task An_export_restores_any_policy_and_hides_no_character(string rule, int count)
    {
        var ((network, _), file) = (await cluster.CreateAsync(), cluster.NewPath());
        var guest = await cluster.JoinAsync(network);
        (await cluster.Client.SetMemberExpiryAsync(network, guest.Id, TimeSpan.FromDays(1))).Require();
        (await cluster.Client.SetExprPolicyAsync(network, $$"""{"version":1,"rules":[{{string.Join(',', Enumerable.Repeat(rule, count))}}]}""")).Require();
        (await cluster.Client.SetNetworkPolicyAsync(network, new() { Description = "a\u202eb\u200b\uffff" })).Require();
        (await cluster.RunAsync($"export {file}")).Succeeded();
        var text = await File.ReadAllTextAsync(file);
        Assert.Equal((true, true), (Ascii.IsValid(text), text.Length < 1_000_000));
        Assert.Equal("0", (await cluster.RunAsync($"plan {file} --prune")).Value("steps"));

        (await cluster.Client.SetExprPolicyAsync(network, null)).Require();
        (await cluster.Client.SetMemberExpiryAsync(network, guest.Id, Expiry.Never)).Require();
        Assert.Equal("2", (await cluster.RunAsync($"apply {file} --yes")).Value("steps"));
        (await cluster.Client.DeleteNetworkAsync(network)).Require();
    }

    [Theory]
    [InlineData("\"30d\"")]
    [InlineData("\"01/02/2030\"")]
    [InlineData("3600")]
    [InlineData("1900000000000")]
    public async Task An_expiry_that_is_not_clearly_a_date_is_refused(string expiry)
    {
        var file = cluster.Write($$"""{"networks":[{"name":"ops","members":[{"node_id":1,"expires_at":{{expiry}}}]}]}""");
        Assert.Contains("line 1: expires_at must be a date", (await cluster.RunAsync($"plan {file}")).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_plan_is_refused_after_another_change()
    {
        var ((network, _), guest) = (await cluster.CreateAsync(), await cluster.RegisterAsync());
        var name = (await cluster.Client.GetNetworkAsync(network)).Require().Name;
        var file = cluster.Write($$"""{"networks":[{"name":"{{name}}","members":[{"node_id":{{guest.Id}},"role":"admin"}]}]}""");
        var id = (await cluster.RunAsync($"plan {file}")).Value("plan");
        var plan = await Client.MembershipPlans.PlanAsync(cluster.Client, [new(name) { Members = [new(guest.Id, Role.Admin)] }]);

        (await cluster.Client.JoinNetworkAsync(guest.Id, network)).Require();

        (await cluster.RunAsync($"apply {file} --yes --plan {id}")).Failed(ExitCode.Refused, "condition_failed");
        Assert.Contains("condition", (await Assert.ThrowsAsync<Client.MembershipRequestException>(() => plan.ApplyAsync())).Message, StringComparison.Ordinal);
        Assert.Equal(Role.Member, (await cluster.Client.GetMemberRoleAsync(network, guest.Id)).Require().Role);
    }

    [Fact]
    public async Task A_plan_does_not_bring_back_a_temporary_member_that_was_kicked_after_the_review()
    {
        var (network, _) = await cluster.CreateAsync();
        var (name, guest) = ((await cluster.Client.GetNetworkAsync(network)).Require().Name, await cluster.JoinAsync(network));
        (await cluster.Client.SetMemberExpiryAsync(network, guest.Id, TimeSpan.FromDays(1))).Require();
        var file = cluster.Write($$"""{"networks":[{"name":"{{name}}","description":"new","members":[{"node_id":{{guest.Id}}}]}]}""");
        var id = (await cluster.RunAsync($"plan {file}")).Value("plan");

        (await cluster.Client.KickMemberAsync(network, guest.Id)).Require();

        var applied = await cluster.RunAsync($"apply {file} --yes --plan {id}");
        Assert.Contains($"node {guest.Id} stays out (kicked", applied.Output + applied.Error, StringComparison.Ordinal);
        Assert.Equal(Code.NotAMember, (await cluster.Client.GetMemberRoleAsync(network, guest.Id)).Code);
    }

    [Theory]
    [InlineData("", "", true)]
    [InlineData("", " --skip-missing", true)]
    [InlineData(""","optional":true""", "", false)]
    public async Task Apply_does_the_rest_and_then_fails_for_a_required_member_that_was_kicked(string more, string options, bool fails)
    {
        var (network, _) = await cluster.CreateAsync();
        var (name, node) = ((await cluster.Client.GetNetworkAsync(network)).Require().Name, (await cluster.JoinAsync(network)).Id);
        var file = cluster.Write($$"""{"networks":[{"name":"{{name}}","description":"new","members":[{"node_id":{{node}}{{more}}}]}]}""");
        (await cluster.Client.KickMemberAsync(network, node)).Require();

        var first = await cluster.RunAsync($"apply {file} --yes{options}");
        var again = await cluster.RunAsync($"apply {file} --yes{options}");

        Assert.All([first, again], run => Assert.Equal(fails ? ExitCode.MembersKeptOut : ExitCode.Ok, run.ExitCode));
        Assert.Equal(fails, first.Error.Contains($"keeps out node {node} of {name}", StringComparison.Ordinal));
        Assert.Equal("new", (await cluster.Client.GetNetworkPolicyAsync(network)).Require().Policy!.Description);
        (await cluster.RunAsync($"member set {network} {node} member")).Succeeded();
        (await cluster.RunAsync($"apply {file} --yes{options}")).Succeeded();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_confirmation_outlasts_the_departure_of_an_optional_member_but_not_a_kick(bool departs)
    {
        var (network, _) = await cluster.CreateAsync();
        var name = (await cluster.Client.GetNetworkAsync(network)).Require().Name;
        var node = (await cluster.JoinAsync(network)).Id;
        var file = cluster.Write($$"""{"networks":[{"name":"{{name}}","description":"new","members":[{"node_id":{{node}},"tags":["a"],"optional":true}]}]}""");
        var change = departs ? new Client.Transaction().DeregisterNode(node) : new Client.Transaction().KickMember(network, node);

        var run = await cluster.AnswerAsync(_ => cluster.Client.RunTransactionAsync(change).GetAwaiter().GetResult().IsDone, $"apply {file}");

        Assert.Equal(departs ? ExitCode.Ok : ExitCode.Refused, run.ExitCode);
        Assert.Equal(departs ? "new" : "", (await cluster.Client.GetNetworkAsync(network)).Require().Description);
    }

    [Fact]
    public async Task A_plan_with_more_members_than_the_limit_is_refused_before_any_step()
    {
        var (owner, guest) = ((await cluster.RegisterAsync()).Id, (await cluster.RegisterAsync()).Id);
        var file = cluster.Write(
            $$"""{"networks":[{"name":"full","join_rule":"open","max_members":1,"members":[{"node_id":{{owner}},"role":"owner"},{"node_id":{{guest}}}]}]}""");

        Assert.Contains("would have 2 members", (await cluster.RunAsync($"plan {file}")).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_plan_beyond_one_transaction_needs_consent()
    {
        var owner = await cluster.RegisterAsync();
        var networks = Enumerable.Range(0, 202).Select(i => $$"""
            {"name":"part-{{i}}","join_rule":"open","enterprise":true,"max_members":5,"allowed_ports":[22],"description":"d",
             "members":[{"node_id":{{owner.Id}},"role":"owner","tags":["a"]}]}
            """);
        var file = cluster.Write($$"""{"networks":[{{string.Join(',', networks)}}]}""");

        Assert.Contains("1010 steps", (await cluster.RunAsync($"plan {file}")).Error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.NotConfirmed, (await cluster.RunAsync($"apply {file} --yes")).ExitCode);

        using var interrupter = new Interrupter();
        string[] words = ["apply", file, "--yes", "--in-parts", "--endpoints", cluster.EndPoints, "--token-file", cluster.TokenFile, "--timeout", "1m"];
        var exitCode = await Tool.CommandLine.RunAsync(words, new(TextWriter.Null, interrupter), new(_ => null, ""), TextWriter.Null, interrupter.Stop.Token);
        Assert.Equal(ExitCode.Interrupted, exitCode);
        Assert.Contains("at least 5 of 1010 steps were applied, run 'apply' again", $"{interrupter}", StringComparison.Ordinal);

        Assert.Equal(ExitCode.Ok, (await cluster.RunAsync($"apply {file} --yes --in-parts")).ExitCode);
        Assert.Equal("0", (await cluster.RunAsync($"plan {file}")).Value("steps"));
    }

    [Fact]
    public async Task A_file_gives_the_same_plan_however_it_was_saved()
    {
        var owner = (await cluster.RegisterAsync()).Id;
        var plain = $$"""
            { "networks": [
              { "name": "saved", "join_rule": "open", "enterprise": true, "description": "größe", "members": [{ "node_id": {{owner}}, "role": "owner" }] }
            ] }
            """;
        var edited = $$"""
            // reviewed
            { "networks": [ /* one */
              { "members": [{ "role": "owner", "node_id": {{owner}}, },],
              "description": "gr\u00f6ße", "enterprise": true, "join_rule": "open", "name": "saved" },
            ] }
            """;
        var expected = (await cluster.RunAsync($"plan {cluster.Write(plain)}")).Succeeded().Output;

        foreach (var encoding in new[] { Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode })
        {
            foreach (var text in new[] { plain, edited, edited.ReplaceLineEndings("\r\n\t") })
            {
                var file = cluster.NewPath();
                await File.WriteAllTextAsync(file, text, encoding);
                Assert.Equal(expected, (await cluster.RunAsync($"plan {file}")).Succeeded().Output);
            }
        }
    }

    [Theory]
    [InlineData(""" "joinRule": "open" """, "joinRule")]
    [InlineData(""" "max_members": "5" """, "max_members must be a whole number (found \"5\")")]
    [InlineData(""" "enterprise": true, "allowed_ports": [70000] """, "allowed_ports")]
    [InlineData(""" "enterprise": true, "allowed_ports": [70000] """, "(found [70000])")]
    [InlineData(""" "description": "a", "description": "b" """, "description")]
    [InlineData(""" "expr_policy": { "version": 2 } """, "expr_policy")]
    public async Task An_error_names_file_line_and_field(string fields, string field)
    {
        var owner = (await cluster.RegisterAsync()).Id;
        var file = cluster.Write($$"""
            { "networks": [
              { "name": "wrong", "join_rule": "open", "members": [{ "node_id": {{owner}}, "role": "owner" }],
                {{fields}} }
            ] }
            """);

        var run = await cluster.RunAsync($"plan {file}");

        Assert.NotEqual(ExitCode.Ok, run.ExitCode);
        Assert.All([file, "line 3", field], part => Assert.Contains(part, run.Error, StringComparison.Ordinal));
    }

    private static (int Gain, int Lose) CountsOf(ToolRun run) => (run.Document().GetProperty("gain").GetInt32(), run.Document().GetProperty("lose").GetInt32());

    // Presses Ctrl-C at the first line of progress.
    private sealed class Interrupter : StringWriter
    {
        public CancellationTokenSource Stop { get; } = new();

        public override void WriteLine(string? value)
        {
            base.WriteLine(value);
            Stop.Cancel();
        }
    }
}
