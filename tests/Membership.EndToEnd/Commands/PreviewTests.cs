using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>Risky commands show what they will do, and their errors name the cause.</summary>
[Trait("Category", "Extended")]
public sealed class PreviewTests(RunningCluster cluster) : IClassFixture<RunningCluster>
{
    public static TheoryData<string, string, string> Departures()
    {
        (string Caller, string Command)[] runs =
        [
            ("admin", "member kick NETWORK NODE"), ("admin", "member suspend NETWORK NODE"), ("admin", "node deregister NODE"), ("admin", "node suspend NODE"),
            ("admin", "apply \"suspended\":true"), ("admin", "apply \"expires_at\":\"2020-01-01\""),
            ("owner", "member kick NETWORK NODE"), ("owner", "member suspend NETWORK NODE"),
        ];
        TheoryData<string, string, string> all = [];
        foreach (var (caller, command) in runs)
        {
            all.Add(caller, command, "permanent");
            all.Add(caller, command, "guest");
            if (!command.Contains("suspend", StringComparison.Ordinal)) all.Add(caller, command, "suspended");
        }

        return all;
    }

    // The test knows no rule: it tries each secret afterwards.
    [Theory]
    [MemberData(nameof(Departures))]
    public async Task The_preview_names_exactly_the_secrets_that_stop_working(string caller, string command, string standing)
    {
        var (network, setter) = await cluster.CreateAsync();
        var owner = await cluster.JoinAsync(network);
        var token = cluster.Write($"{Guid.NewGuid()}");
        (await cluster.RunAsync(setter, $"network admin-token {network} --new-token-file", token)).Succeeded();
        (await cluster.RunAsync(setter, $"network join-rule {network} token --join-token a-join-token")).Succeeded();
        var create = $"join-key create {network}";
        ToolRun[] keys = [await cluster.RunAsync(create), await cluster.RunAsync(setter, create), await RunWithAsync(token, create)];
        (await cluster.Client.SetMemberAsync(network, owner.Id, Role.Owner)).Require();
        if (standing == "guest") (await cluster.Client.SetMemberExpiryAsync(network, setter.Id, TimeSpan.FromDays(1))).Require();
        if (standing == "suspended") (await cluster.Client.SetMemberSuspendedAsync(network, setter.Id, suspended: true)).Require();

        var words = await FillAsync(command, network, setter.Id);
        var run = caller == "owner" ? await cluster.RunAsync(owner, words, "--yes") : await cluster.RunAsync(words, "--yes");

        Assert.Equal(ExitCode.Ok, run.ExitCode);
        var said = run.Output + run.Error;
        var manages = await RunWithAsync(token, $"join-key list {network}");
        Assert.Matches($"admin token, which {FateOf(manages.ExitCode == ExitCode.Ok)}", said);
        var joined = await cluster.Client.JoinNetworkAsync((await cluster.RegisterAsync()).Id, network, "a-join-token");
        Assert.Matches($"join token, which {FateOf(joined.Code == Code.Ok)}", said);
        foreach (var key in keys)
        {
            var used = await cluster.Client.JoinWithKeyAsync((await cluster.RegisterAsync()).Id, key.Value("key"));
            if (used.Code == Code.Ok) Assert.DoesNotContain($"join key {key.Value("key_id")} ", said, StringComparison.Ordinal);
            else Assert.Matches($"join key {key.Value("key_id")} {FateOf(works: false)}", said);
        }

        static string FateOf(bool works) => works ? "stays valid" : "(is revoked|stops working)";
    }

    [Theory]
    [InlineData("network peer-rules NETWORK --set tag:laptop", "peer rule laptop:tag is added", false)]
    [InlineData("network peer-rules NETWORK --nobody", "peer rule *:* is removed", false)]
    [InlineData("member suspend NETWORK NODE", "'membership node ephemeral NODE off'", false)]
    [InlineData("node suspend NODE", "'membership node ephemeral NODE off'", false)]
    [InlineData("member kick NETWORK NODE", "loses its values: previewed=53", true)]
    [InlineData("node deregister NODE", "loses its values: previewed=53", true)]
    public async Task A_terminal_and_a_dry_run_show_the_preview_before_any_change(string command, string line, bool scriptNeedsYes)
    {
        var (network, owner) = await cluster.CreateAsync();
        var node = (await cluster.JoinAsync(network)).Id;
        (await cluster.RunAsync($"value set previewed 53 --network {network} --of {node}")).Succeeded();
        (await cluster.Client.SetNodeEphemeralAsync(node, TimeSpan.FromDays(1))).Require();
        var words = await FillAsync(command, network, node);

        var declined = await cluster.AnswerAsync(false, words);
        var tried = await cluster.AnswerAsync(false, $"{words} --dry-run");

        Assert.Equal((ExitCode.NotConfirmed, ExitCode.Ok), (declined.ExitCode, tried.ExitCode));
        foreach (var said in new[] { declined.Error, tried.Output + tried.Error })
        {
            Assert.Contains("pairs of peers: 0 gained, 1 lost", said, StringComparison.Ordinal);
            Assert.Contains(await FillAsync(line, network, node), said, StringComparison.Ordinal);
        }

        Assert.Single((await cluster.Client.GetPeersAsync(new(owner.Id))).Require());
        Assert.Equal(ExitCode.Ok, (await cluster.AnswerAsync(true, words)).ExitCode);
        Assert.Empty((await cluster.Client.GetPeersAsync(new(owner.Id))).Require());
        Assert.Equal(scriptNeedsYes ? ExitCode.NotConfirmed : ExitCode.Ok, (await cluster.RunAsync(words)).ExitCode);
    }

    [Theory]
    [InlineData("member kick NETWORK NODE")]
    [InlineData("node suspend NODE")]
    [InlineData("member transfer-ownership NETWORK NODE")]
    [InlineData("value remove dns --network NETWORK --of NODE")]
    [InlineData("apply \"role\":\"admin\"")]
    public async Task A_confirmation_names_the_machine(string command)
    {
        var (network, _) = await cluster.CreateAsync();
        var node = (await cluster.JoinAsync(network)).Id;
        (await cluster.Client.SetExternalIdAsync(node, "[red]laptop")).Require();

        var declined = await cluster.AnswerAsync(false, await FillAsync(command, network, node));

        Assert.Contains($"node {node} ('[red]laptop') ", declined.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_preview_shows_a_new_owner_and_an_open_join_rule()
    {
        var (network, owner) = await cluster.CreateAsync();
        var node = (await cluster.JoinAsync(network)).Id;

        Assert.Matches("the registry becomes the owner", (await cluster.AnswerAsync(false, $"node deregister {owner.Id}")).Error);
        (await cluster.Client.PromoteMemberAsync(network, node)).Require();
        Assert.Matches($"node {node} becomes the owner", (await cluster.AnswerAsync(false, $"node deregister {owner.Id}")).Error);
        Assert.Matches($"open, so node {node} can rejoin", (await cluster.AnswerAsync(false, $"member kick {network} {node}")).Error);
    }

    [Fact]
    public async Task A_kick_warns_that_the_join_token_readmits_the_machine()
    {
        var (network, _) = await cluster.CreateAsync();
        var node = await cluster.JoinAsync(network);
        (await cluster.Client.SetJoinRuleAsync(network, JoinRule.Token, "a-shared-password")).Require();
        var warning = $"node {node.Id} can rejoin with the join token";

        Assert.Contains(warning, (await cluster.AnswerAsync(false, $"member kick {network} {node.Id}")).Error, StringComparison.Ordinal);
        Assert.DoesNotContain(warning, (await cluster.AnswerAsync(false, $"node deregister {node.Id}")).Error, StringComparison.Ordinal);
        Assert.DoesNotContain(warning, (await cluster.RunAsync(node, $"member leave {network} {node.Id} --dry-run")).Error, StringComparison.Ordinal);
        var kick = await cluster.RunAsync($"member kick {network} {node.Id} --yes");
        Assert.Equal(ExitCode.Ok, kick.ExitCode);
        Assert.Contains(warning, kick.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_deletion_asks_with_the_name_and_the_member_count()
    {
        var (network, _) = await cluster.CreateAsync();
        var name = (await cluster.Client.GetNetworkAsync(network)).Require().Name;
        await cluster.JoinAsync(network);
        List<string> questions = [];

        (await cluster.AnswerAsync(Confirm, $"network delete {network}")).Succeeded();
        (await cluster.AnswerAsync(Confirm, $"network delete {network}")).Failed(ExitCode.Refused, "network_not_found");

        Assert.StartsWith($"network {network} ('{name}') will be deleted with its 2 members", questions[0], StringComparison.Ordinal);
        Assert.StartsWith($"network {network} will be deleted with its members", questions[1], StringComparison.Ordinal);

        bool Confirm(string question)
        {
            questions.Add(question);
            return true;
        }
    }

    [Fact]
    public async Task A_network_token_learns_the_admitting_key_from_the_removal_and_can_retry()
    {
        var (network, _) = await cluster.CreateAsync(JoinRule.Invite);
        var token = cluster.Write($"{Guid.NewGuid()}");
        (await cluster.RunAsync($"network admin-token {network} --new-token-file", token)).Succeeded();
        var key = (await cluster.Client.CreateJoinKeyAsync(network, new() { Uses = 2 })).Require();
        var node = (await cluster.RegisterAsync()).Id;
        (await cluster.Client.JoinWithKeyAsync(node, key.Key)).Require();
        var kick = $"member kick {network} {node} --yes --idempotency-key {Guid.NewGuid()}";

        var suspended = await RunWithAsync(token, $"member suspend {network} {node}");
        var kicked = await RunWithAsync(token, kick);

        Assert.Equal((ExitCode.Ok, ExitCode.Ok), (suspended.ExitCode, kicked.ExitCode));
        Assert.Contains($"join-key list {network}", suspended.Error, StringComparison.Ordinal);
        Assert.Contains($"join-key revoke {network} {key.KeyId}", kicked.Error, StringComparison.Ordinal);
        Assert.Equal(kicked.Output, (await RunWithAsync(token, kick)).Succeeded().Output);
    }

    [Theory]
    [InlineData("member resume NETWORK NODE", "not_a_member")]
    [InlineData("node resume NODE", "node_not_found")]
    public async Task A_failed_resume_names_the_removal(string command, string code)
    {
        var (network, _) = await cluster.CreateAsync();
        var node = (await cluster.Client.GetNodeAsync((await cluster.JoinAsync(network)).Id)).Require();
        (await cluster.Client.SetMemberSuspendedAsync(network, node.Node, suspended: true)).Require();
        Assert.Contains($"still suspended in network {network}", (await cluster.RunAsync($"node resume {node.Node}")).Error, StringComparison.Ordinal);
        (await cluster.Client.DeregisterNodeAsync(node.Node)).Require();

        var run = (await cluster.RunAsync(await FillAsync(command, network, node.Node))).Failed(ExitCode.Refused, code);

        Assert.Contains($"'membership removal lift {network} {node.PublicKey}'", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("network peer-rules NETWORK --set Laptop:server", "tag_invalid", "'Laptop'.*a-z")]
    [InlineData("member tags NETWORK NODE --add eu,Laptop", "tag_invalid", "'Laptop'.*a-z")]
    [InlineData("join-key create NETWORK --tags eu,Laptop", "tag_invalid", "'Laptop'.*a-z")]
    [InlineData("apply \"tags\":[\"eu\",\"Laptop\"]", "tag_invalid", "line 1.*'Laptop'.*a-z")]
    [InlineData("value allocate undeclared 1 9 --of NODE", "value_not_unique", "'undeclared'.*--unique")]
    [InlineData("value allocate mistyped 1 9 --of NODE --network NETWORK", "value_invalid", "'100.64.0.5'.*decimal number")]
    [InlineData("value allocate mistyped 1 9 --of NODE", "not_authorized", "scope member, not node")]
    [InlineData("value set mistyped 5 --of NODE", "not_authorized", "scope member, not node")]
    public async Task An_error_names_the_value_and_the_accepted_format(string command, string code, string pattern)
    {
        var (network, owner) = await cluster.CreateAsync();
        (await cluster.RunAsync("value declare mistyped --unique --scopes member")).Succeeded();
        (await cluster.RunAsync($"value set mistyped 100.64.0.5 --network {network} --of {owner.Id}")).Succeeded();

        Assert.Matches(pattern, (await cluster.RunAsync(await FillAsync(command, network, owner.Id))).Failed(ExitCode.Refused, code).Error);
    }

    private Task<ToolRun> RunWithAsync(string tokenFile, string words) =>
        Tool.RunAsync([.. words.Split(' '), "--endpoints", cluster.EndPoints, "--token-file", tokenFile]);

    // "apply FIELDS" applies a file that gives the member these fields.
    private async Task<string> FillAsync(string command, NetworkId network, NodeId node)
    {
        if (command.Split(' ') is not ["apply", var fields])
            return command.Replace("NETWORK", $"{network}", StringComparison.Ordinal).Replace("NODE", $"{node}", StringComparison.Ordinal);
        var name = (await cluster.Client.GetNetworkAsync(network)).Require().Name;
        return "apply " + cluster.Write($$"""{"networks":[{"name":"{{name}}","members":[{"node_id":{{node}},{{fields}} }]}]}""");
    }
}
