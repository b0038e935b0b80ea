using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

[Collection(RunningCluster.Name)]
public sealed class PeerRulesTests(RunningCluster cluster)
{
    [Fact]
    [RunsCommand("network peer-rules")]
    public async Task Rules_are_set_and_shown_with_the_tags_that_nobody_has()
    {
        var (network, owner) = await cluster.CreateAsync();
        (await cluster.Client.SetMemberTagsAsync(network, owner.Id, ["server"])).Require();
        Assert.Equal("*:*", (await cluster.RunAsync($"network peer-rules {network}")).Value("pairs"));

        var set = await cluster.RunAsync(owner, $"network peer-rules {network} --set server:laptop,server:server");
        var name = (await cluster.Client.GetNetworkAsync(network)).Require().Name;
        Assert.Equal((ExitCode.Ok, $"warning: {name}: no member has the tag laptop of the peer rules\n"), (set.ExitCode, set.Error));
        Assert.Equal("laptop:server,server:server", (await cluster.RunAsync($"network get {network}")).Value("peer_rules"));
        Assert.Contains((await cluster.RunAsync("network list")).Rows(), row => row[0] == $"{network}" && row[^1] == "laptop:server,server:server");
        var record = (await cluster.RunAsync($"audit --network {network} --action network.peer_rules_changed")).Succeeded();
        Assert.Contains("pairs=laptop:server,server:server", record.Output, StringComparison.Ordinal);

        Assert.Equal("nobody", (await cluster.RunAsync($"network peer-rules {network} --nobody")).Value("pairs"));
        Assert.Equal(0, (await cluster.RunAsync($"network get {network} -o json")).Document().GetProperty("peer_rules").GetArrayLength());
        Assert.Equal("*:*", (await cluster.RunAsync($"network peer-rules {network} --set *:* -o json")).Document().GetProperty("pairs")[0].GetString());
    }

    [Theory]
    [InlineData("--set")]
    [InlineData("--set", "")]
    [InlineData("--set", ",")]
    [InlineData("--set", "laptop")]
    [InlineData("--set", "a:b,c:d:e")]
    [InlineData("--set", "a:b", "c:d")]
    [InlineData("--set", "a:b", "--set", "c:d")]
    [InlineData("--set", "a:b", "--nobody")]
    [InlineData("--set", "--nobody")]
    public async Task A_forgotten_or_wrong_list_changes_nothing(params string[] words)
    {
        var (network, _) = await cluster.CreateAsync();
        Assert.Equal(ExitCode.WrongArgument, (await cluster.RunAsync($"network peer-rules {network}", words)).ExitCode);
        Assert.True((await cluster.Client.GetNetworkAsync(network)).Require().PeerRules.IsDefault);
    }
}
