using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Membership.Protocol.Signing;
using Xunit;

namespace Membership.EndToEnd.Commands;

[Collection(RunningCluster.Name)]
public sealed class RemovalTests(RunningCluster cluster)
{
    [Theory]
    [InlineData("member kick NETWORK NODE --yes", "kicked")]
    [InlineData("node deregister NODE --yes", "deregistered")]
    [RunsCommand("removal list")]
    [RunsCommand("removal lift")]
    public async Task A_removal_is_noted_listed_and_lifted(string command, string cause)
    {
        var (network, owner) = await cluster.CreateAsync();
        var key = (await cluster.Client.CreateJoinKeyAsync(network, new() { Enrols = true, Uses = Client.NewJoinKey.Unlimited })).Require();
        using var machine = NodeKey.Create(new byte[NodeKey.SeedBytes]);
        var node = (await cluster.Client.EnrolNodeAsync(machine, key.Key)).Require().Node;
        var lift = $"removal lift {network} {machine.PublicKey}";

        Assert.Contains($"'membership {lift}'", (await cluster.RunAsync(Fill(command, network, node))).Error, StringComparison.Ordinal);
        Assert.Equal([$"{machine.PublicKey}", $"{node}", cause], (await cluster.RunAsync(owner, $"removal list {network}")).Succeeded().Rows()[1][..3]);
        var listed = (await cluster.RunAsync($"removal list {network} --public-key {machine.PublicKey} -o json")).Document().GetProperty("removals")[0];
        Assert.Equal(key.KeyId, listed.GetProperty("key_ids")[0].GetUInt32());

        (await cluster.RunAsync($"removal lift {network} {node}")).Failed(ExitCode.WrongArgument, "wrong_argument");
        Assert.Equal("yes", (await cluster.RunAsync(lift)).Value("existing"));
        Assert.False((await cluster.RunAsync($"{lift} -o json")).Document().GetProperty("existing").GetBoolean());

        node = (await cluster.Client.EnrolNodeAsync(machine, key.Key)).Require().Node;
        Assert.Equal("yes", (await cluster.RunAsync($"node deregister {node} --allow-return --yes")).Value("existing"));
        Assert.Equal(Code.Ok, (await cluster.Client.EnrolNodeAsync(machine, key.Key)).Code);
    }

    [Theory]
    [InlineData("member kick NETWORK NODE --yes")]
    [InlineData("member leave NETWORK NODE --yes")]
    [InlineData("node deregister NODE --yes")]
    public async Task The_removal_of_a_member_revokes_the_tokens_that_it_has_set(string command)
    {
        var (network, former) = await cluster.CreateAsync();
        (await cluster.RunAsync(former, $"network admin-token {network} --new-token-file", cluster.Write($"{Guid.NewGuid()}"))).Succeeded();
        (await cluster.RunAsync(former, $"network join-rule {network} token --join-token-file", cluster.Write($"{Guid.NewGuid()}"))).Succeeded();
        (await cluster.Client.SetMemberAsync(network, (await cluster.RegisterAsync()).Id, Role.Owner)).Require();

        var run = await cluster.RunAsync(Fill(command, network, former.Id));

        Assert.Equal(ExitCode.Ok, run.ExitCode);
        Assert.Contains($"node {former.Id} has set the network's admin token, which is revoked", run.Error, StringComparison.Ordinal);
        Assert.Contains($"node {former.Id} has set the join token, which is revoked", run.Error, StringComparison.Ordinal);
        Assert.Null((await cluster.Client.GetNetworkAsync(network)).Require().AdminTokenSetBy);
    }

    [Fact]
    public async Task A_guest_learns_why_it_is_refused_and_an_admin_who_has_set_the_expiry()
    {
        var (network, owner) = await cluster.CreateAsync(JoinRule.Invite);
        var expiry = (await cluster.Client.SetMemberExpiryAsync(network, owner.Id, TimeSpan.FromDays(1))).Require().ExpiresAt;

        var refused = (await cluster.RunAsync(owner, $"network join-rule {network} open")).Failed(ExitCode.Refused, "role_required");

        Assert.Contains($"a guest that expires at {expiry:u}", refused.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("owner", refused.Error, StringComparison.Ordinal);
        var member = (await cluster.RunAsync($"member list {network} -o json")).Document().GetProperty("nodes")[0];
        Assert.Equal("admin", member.GetProperty("expiry_set_by").GetString());
    }

    private static string Fill(string command, NetworkId network, NodeId node) =>
        command.Replace("NETWORK", $"{network}", StringComparison.Ordinal).Replace("NODE", $"{node}", StringComparison.Ordinal);
}
