using Membership.Cli.Errors;
using Membership.Client;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

[Collection(RunningCluster.Name)]
public sealed class JoinTests(RunningCluster cluster)
{
    [Fact]
    [RunsCommand("join-key create")]
    [RunsCommand("join-key list")]
    [RunsCommand("join-key use")]
    [RunsCommand("join-key revoke")]
    public async Task Keys()
    {
        var (network, owner) = await cluster.CreateAsync(JoinRule.Invite);
        var (first, second) = (await cluster.RegisterAsync(), await cluster.RegisterAsync());
        var created = await cluster.RunAsync(owner, $"join-key create {network} --uses 2 --expires 1h --tags ci,eu --member-lifetime 8h --label", "build farm");
        Assert.StartsWith("warning: a guest can rejoin", created.Error, StringComparison.Ordinal);
        created = created with { Error = "" };
        var (id, file) = (created.Value("key_id"), cluster.Write($"\uFEFF{created.Value("key")}\r\n"));

        Assert.Equal("member", (await cluster.RunAsync(first, $"join-key use {first.Id} --join-key-file", file)).Value("role"));
        Assert.Equal([id, "2", "1"], (await cluster.RunAsync(owner, $"join-key list {network}")).Succeeded().Rows()[1][..3]);
        var listed = (await cluster.RunAsync($"join-key list {network} -o json")).Document().GetProperty("keys")[0];
        Assert.Equal(("build farm", 28_800), (listed.GetProperty("label").GetString(), listed.GetProperty("member_lifetime_s").GetInt32()));

        Assert.Equal(id, (await cluster.RunAsync(owner, $"join-key revoke {network} {id} --reason", "it has leaked")).Value("key_id"));
        (await cluster.RunAsync(second, $"join-key use {second.Id} --join-key-file", file)).Failed(ExitCode.Refused, "join_token_invalid");
        (await cluster.RunAsync($"join-key revoke {network} {id}")).Failed(ExitCode.Refused, "join_key_not_found");
        (await cluster.RunAsync($"join-key create {network} --uses 0")).Failed(ExitCode.WrongArgument, "wrong_argument");

        var audit = (await cluster.RunAsync($"audit --network {network} -o json")).Lines().Select(record => record.GetProperty("attributes")).ToList();
        Assert.Contains(audit, fields => fields.TryGetProperty("role", out _) && $"{fields.GetProperty("key_id")}" == id);
        Assert.Equal("it has leaked", audit[^1].GetProperty("audit_reason").GetString());
    }

    [Fact]
    [RunsCommand("node enrol")]
    public async Task Enrolment()
    {
        var ((network, owner), file) = (await cluster.CreateAsync(JoinRule.Invite), cluster.NewPath());
        (await Tool.RunAsync("node", "keygen", file)).Succeeded();
        (await cluster.RunAsync(owner, $"join-key create {network} --enrols")).Failed(ExitCode.Refused, "admin_required");
        var created = await cluster.RunAsync($"join-key create {network} --enrols --node-lifetime 1d --uses 1 --expires 1d");
        Assert.Equal(("yes", "86400"), (created.Value("enrols"), created.Value("node_lifetime_s")));
        Assert.True((await cluster.RunAsync($"join-key list {network} -o json")).Document().GetProperty("keys")[0].GetProperty("enrols").GetBoolean());
        string[] enrol = ["node", "enrol", "--join-key-file", cluster.Write(created.Value("key")), "--cluster", RunningCluster.ClusterId, "--endpoints", cluster.EndPoints];

        (await Tool.RunAsync(enrol)).Failed(ExitCode.WrongArgument, "wrong_argument");
        (await Tool.RunAsync([.. enrol, "--key", file, "--dry-run"])).Failed(ExitCode.WrongArgument, "wrong_argument");
        var first = await Tool.RunAsync([.. enrol, "--key", file]);
        var again = (await Tool.RunAsync([.. enrol, "--key", file, "-o", "json"])).Document();

        Assert.Equal(("member", "no"), (first.Value("role"), first.Value("existing")));
        Assert.Equal((first.Value("node_id"), true), ($"{again.GetProperty("node_id")}", again.GetProperty("existing").GetBoolean()));

        var wrong = await Tool.RunAsync([.. enrol[..3], cluster.Write($"mjk_{network}_7_{0:x32}"), .. enrol[4..], "--key", file]);
        Assert.StartsWith("warning: the join key has not taken effect", wrong.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_machine_waits_for_approval_until_it_is_resumed()
    {
        var ((network, _), file) = (await cluster.CreateAsync(JoinRule.Invite), cluster.NewPath());
        (await Tool.RunAsync("node", "keygen", file)).Succeeded();
        (await cluster.RunAsync($"join-key create {network} --requires-approval")).Failed(ExitCode.WrongArgument, "wrong_argument");
        var created = await cluster.RunAsync($"join-key create {network} --enrols --requires-approval");
        Assert.Equal("yes", created.Value("requires_approval"));
        Assert.Contains("requires_approval", (await cluster.RunAsync($"join-key list {network}")).Output, StringComparison.OrdinalIgnoreCase);
        string[] enrol =
        [
            "node", "enrol", "--key", file, "--join-key-file", cluster.Write(created.Value("key")), "--cluster", RunningCluster.ClusterId,
            "--endpoints", cluster.EndPoints,
        ];

        var warned = await Tool.RunAsync(enrol);
        Assert.StartsWith("warning: the machine waits for approval", warned.Error, StringComparison.Ordinal);
        var waiting = warned with { Error = "" };
        Assert.Equal("yes", waiting.Value("awaits_approval"));
        Assert.Equal(["status", "active", "waiting"], (await cluster.RunAsync($"member list {network}")).Succeeded().Rows().Select(row => row[3]));

        (await cluster.RunAsync($"member resume {network} {waiting.Value("node_id")}")).Succeeded();
        Assert.Equal("no", (await Tool.RunAsync(enrol)).Value("awaits_approval"));
    }

    [Fact]
    public async Task A_key_has_limits_unless_they_are_lifted_in_words()
    {
        var (network, _) = await cluster.CreateAsync();
        foreach (var options in new[] { "", " --uses unlimited --expires never" }) (await cluster.RunAsync($"join-key create {network}{options}")).Succeeded();
        (await cluster.RunAsync($"join-key create {network} --uses 0")).Failed(ExitCode.WrongArgument, "wrong_argument");

        // The CLI must reject these itself, because a 1.1.0 replica accepts them.
        (await cluster.RunAsync($"join-key create {network} --enrols --node-lifetime 1d --uses 5")).Failed(ExitCode.WrongArgument, "wrong_argument");
        (await cluster.RunAsync($"join-key create {network} --enrols --node-lifetime 1d --expires 90d")).Failed(ExitCode.WrongArgument, "wrong_argument");

        var keys = (await cluster.Client.ListJoinKeysAsync(network)).Require();
        Assert.Equal([(0u, null), (1u, TimeSpan.FromDays(90))], keys.Select(key => (key.Uses, key.ExpiresAt - key.CreatedAt)).Order());
    }

    [Theory]
    [InlineData("--member-lifetime 8h --uses 2", true)]
    [InlineData("--member-lifetime 8h", false)]
    [InlineData("--uses 2", false)]
    public async Task A_key_that_lets_a_guest_rejoin_gets_a_warning(string options, bool warns)
    {
        var (network, _) = await cluster.CreateAsync();
        var run = await cluster.RunAsync($"join-key create {network} {options}");
        Assert.Equal((ExitCode.Ok, warns), (run.ExitCode, run.Error.StartsWith("warning: a guest can rejoin", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("--node-lifetime 23h --uses 50", true)]
    [InlineData("--node-lifetime 1d --uses 50", false)]
    [InlineData("--node-lifetime 1h --uses unlimited", false)]
    [InlineData("--uses 1", false)]
    public async Task A_limited_key_with_a_short_lease_gets_a_warning(string options, bool warns)
    {
        var (network, _) = await cluster.CreateAsync();
        var run = await cluster.RunAsync($"join-key create {network} --enrols --expires 30d {options}");
        Assert.Equal((ExitCode.Ok, warns), (run.ExitCode, run.Error.StartsWith("warning: a machine whose lease lapses", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("member kick NETWORK NODE --yes")]
    [InlineData("member leave NETWORK NODE --yes")]
    [InlineData("member expiry NETWORK NODE 1h")]
    [InlineData("node expiry NODE 1h")]
    [InlineData("node deregister NODE --yes")]
    [InlineData("member suspend NETWORK NODE")]
    [InlineData("node suspend NODE")]
    public async Task A_removal_warns_of_the_reusable_key_that_admitted_the_machine(string command)
    {
        var (network, _) = await cluster.CreateAsync(JoinRule.Invite);
        var other = (await cluster.Client.CreateJoinKeyAsync(network, new() { Uses = 3 })).Require();
        for (var i = 0; i < 2; i++) (await cluster.Client.JoinWithKeyAsync((await cluster.RegisterAsync()).Id, other.Key)).Require();
        foreach (var uses in new uint[] { 1, NewJoinKey.Unlimited })
        {
            var node = await cluster.RegisterAsync();
            var key = (await cluster.Client.CreateJoinKeyAsync(network, new() { Uses = uses })).Require();
            (await cluster.Client.JoinWithKeyAsync(node.Id, key.Key)).Require();
            var words = command.Replace("NETWORK", $"{network}", StringComparison.Ordinal).Replace("NODE", $"{node.Id}", StringComparison.Ordinal);
            var run = await cluster.RunAsync(words);
            Assert.Equal((ExitCode.Ok, uses > 1), (run.ExitCode, run.Error.Contains($"join-key revoke {network} {key.KeyId}", StringComparison.Ordinal)));
            Assert.Equal(uses == 1, run.Error.Contains($"join-key list {network}", StringComparison.Ordinal));
            Assert.DoesNotContain($"revoke {network} {other.KeyId}", run.Error, StringComparison.Ordinal);
        }
    }

    [Fact]
    [RunsCommand("join-request send")]
    [RunsCommand("join-request list")]
    [RunsCommand("join-request sent")]
    [RunsCommand("join-request approve")]
    [RunsCommand("join-request decline")]
    [RunsCommand("join-request withdraw")]
    public async Task Requests()
    {
        var ((network, owner), guest) = (await cluster.CreateAsync(), await cluster.RegisterAsync());
        (await cluster.RunAsync(guest, $"join-request send {network} {guest.Id}")).Failed(ExitCode.Refused, "not_approval_network");
        (await cluster.RunAsync(owner, $"network join-rule {network} approval")).Succeeded();

        foreach (var (caller, verb) in new[] { (guest, "withdraw"), (owner, "decline"), (owner, "approve") })
        {
            Assert.Equal("no", (await cluster.RunAsync(guest, $"join-request send {network} {guest.Id}")).Value("existing"));
            Assert.Equal([$"{network}", $"{guest.Id}"], (await cluster.RunAsync(owner, $"join-request list {network}")).Succeeded().Rows()[1][..2]);
            Assert.Equal(1, (await cluster.RunAsync(guest, $"join-request sent {guest.Id} -o json")).Document().GetProperty("requests").GetArrayLength());
            (await cluster.RunAsync(caller, $"join-request {verb} {network} {guest.Id}")).Succeeded();
            Assert.Equal(verb == "approve" ? Code.Ok : Code.NotAMember, (await cluster.Client.GetMemberRoleAsync(network, guest.Id)).Code);
        }
    }

    [Fact]
    [RunsCommand("member set")]
    [RunsCommand("member expiry")]
    [RunsCommand("node expiry")]
    [RunsCommand("node ephemeral")]
    [RunsCommand("node renew")]
    public async Task Ends()
    {
        var ((network, owner), guest) = (await cluster.CreateAsync(JoinRule.Invite), await cluster.RegisterAsync());
        Assert.Equal("admin", (await cluster.RunAsync($"member set {network} {guest.Id} admin")).Value("role"));

        Assert.InRange(await HoursAsync(cluster.RunAsync(owner, $"member expiry {network} {guest.Id} 8h -o json")), 7.9, 8.1);
        Assert.InRange(await HoursAsync(cluster.RunAsync($"node expiry {guest.Id} {DateTime.UtcNow.AddHours(48):s}Z -o json")), 47.9, 48.1);
        Assert.InRange(await HoursAsync(cluster.RunAsync(guest, $"node ephemeral {guest.Id} 2h -o json")), 1.9, 2.1);
        Assert.InRange(await HoursAsync(cluster.RunAsync(guest, $"node renew {guest.Id} -o json")), 1.9, 2.1);
        var shown = (await cluster.RunAsync($"node get {guest.Id} -o json")).Document();
        Assert.Equal(7200, shown.GetProperty("expires_at").GetInt64() - shown.GetProperty("renewed_at").GetInt64());
        (await cluster.RunAsync(guest, $"node ephemeral {guest.Id} 5s")).Failed(ExitCode.Refused, "expiry_invalid");
        (await cluster.RunAsync($"node expiry {guest.Id} soon")).Failed(ExitCode.WrongArgument, "wrong_argument");

        foreach (var words in new[] { $"node ephemeral {guest.Id} off", $"node expiry {guest.Id} never", $"member expiry {network} {guest.Id} never" })
            (await cluster.RunAsync(words)).Succeeded();
        Assert.All((await cluster.Client.ListNodesAsync(network)).Require().Items, member => Assert.Null(member.ExpiresAt));

        static async Task<double> HoursAsync(Task<ToolRun> run) =>
            (DateTimeOffset.FromUnixTimeSeconds((await run).Document().GetProperty("expires_at").GetInt64()) - DateTimeOffset.UtcNow).TotalHours;
    }

    [Fact]
    [RunsCommand("member certificate")]
    [RunsCommand("signing-key list")]
    [RunsCommand("signing-key rotate")]
    public async Task Certificates()
    {
        var (network, owner) = await cluster.CreateAsync();
        var token = (await cluster.RunAsync(owner, $"member certificate {network} {owner.Id}")).Value("certificate");

        Assert.Equal("1", (await cluster.RunAsync("signing-key rotate")).Value("key_id"));
        (await cluster.RunAsync("signing-key rotate")).Failed(ExitCode.Refused, "change_in_progress");
        (await cluster.RunAsync("signing-key rotate --revoke")).Failed(ExitCode.NotConfirmed, "not_confirmed");
        Assert.True(Client.MemberCertificate.TryVerify(token, (await cluster.Client.GetCertificateKeysAsync()).Require(), network, DateTimeOffset.UtcNow, out _));

        using var http = new HttpClient();
        var published = System.Text.Json.JsonElement.Parse(await http.GetStringAsync(new Uri(cluster.HttpOf("b"), "jwks.json")));
        var listed = (await cluster.RunAsync("signing-key list -o json")).Document();
        Assert.True(System.Text.Json.JsonElement.DeepEquals(published.GetProperty("keys"), listed.GetProperty("keys")));
    }
}
