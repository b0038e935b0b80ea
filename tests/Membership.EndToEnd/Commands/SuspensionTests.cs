using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

[Collection(RunningCluster.Name)]
public sealed class SuspensionTests(RunningCluster cluster)
{
    [Fact]
    [RunsCommand("member suspend")]
    [RunsCommand("member resume")]
    public async Task A_member_is_suspended_listed_and_resumed()
    {
        var (network, owner) = await cluster.CreateAsync();
        var member = await cluster.JoinAsync(network);
        var before = (await cluster.RunAsync($"member list {network}")).Succeeded();
        var revision = (await cluster.Client.GetNetworkAsync(network)).Revision;

        Assert.Equal("yes", (await cluster.RunAsync(owner, $"member suspend {network} {member.Id}")).Value("suspended"));
        Assert.True((await cluster.RunAsync($"member suspend {network} {member.Id} -o json")).Document().GetProperty("suspended").GetBoolean());

        Assert.Equal(["status", "active", "suspended"], (await cluster.RunAsync($"member list {network}")).Succeeded().Rows().Select(row => row[3]));
        Assert.Equal("yes", (await cluster.RunAsync($"member role {network} {member.Id}")).Value("suspended"));
        (await cluster.RunAsync(member, $"member leave {network} {member.Id} --yes")).Failed(ExitCode.Refused, "suspended");
        var watched = (await cluster.RunAsync($"watch --network {network} --from-revision {revision + 1} --count 1")).Succeeded();
        Assert.Contains("member.suspension_set", watched.Output, StringComparison.Ordinal);

        Assert.Equal("no", (await cluster.RunAsync(owner, $"member resume {network} {member.Id}")).Value("suspended"));
        Assert.False((await cluster.RunAsync($"member resume {network} {member.Id} -o json")).Document().GetProperty("suspended").GetBoolean());
        Assert.Equal(before.Output, (await cluster.RunAsync($"member list {network}")).Output);
    }

    [Fact]
    [RunsCommand("node suspend")]
    [RunsCommand("node resume")]
    public async Task A_node_stays_suspended_until_an_admin_resumes_it()
    {
        var (network, owner) = await cluster.CreateAsync();
        var node = await cluster.JoinAsync(network);

        Assert.Equal("yes", (await cluster.RunAsync($"node suspend {node.Id}")).Value("suspended"));
        Assert.True((await cluster.RunAsync($"node suspend {node.Id} -o json")).Document().GetProperty("suspended").GetBoolean());

        var resumed = await cluster.RunAsync(owner, $"member resume {network} {node.Id}");
        Assert.Contains($"'membership node resume {node.Id}'", resumed.Error, StringComparison.Ordinal);
        Assert.Equal("yes", (await cluster.RunAsync($"node get {node.Id}")).Value("suspended"));
        Assert.Contains((await cluster.RunAsync("node list")).Rows(), row => row[0] == $"{node.Id}" && row[^1] == "yes");
        Assert.Equal(["node_suspended", "no", "yes"], (await cluster.RunAsync($"member list {network}")).Succeeded().Rows().Select(row => row[^1]));

        Assert.Equal("no", (await cluster.RunAsync($"node resume {node.Id}")).Value("suspended"));
        Assert.False((await cluster.RunAsync($"node resume {node.Id} -o json")).Document().GetProperty("suspended").GetBoolean());
    }

    [Fact]
    public async Task A_suspension_warns_of_a_reusable_key_and_outlasts_a_kick()
    {
        var (network, _) = await cluster.CreateAsync();
        var member = await cluster.JoinAsync(network);
        (await cluster.Client.CreateJoinKeyAsync(network, new() { Uses = 5 })).Require();

        Assert.Contains("under a new key pair", (await cluster.RunAsync($"member suspend {network} {member.Id}")).Error, StringComparison.Ordinal);
        (await cluster.Client.KickMemberAsync(network, member.Id)).Require();
        Assert.Equal("suspended", (await cluster.RunAsync($"removal list {network}")).Succeeded().Rows()[1][2]);
    }
}
