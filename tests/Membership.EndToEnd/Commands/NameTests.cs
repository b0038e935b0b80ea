using Membership.Cli.Errors;
using Membership.Client;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>Commands accept the names of networks and the external ids of nodes.</summary>
[Collection(RunningCluster.Name)]
public sealed class NameTests(RunningCluster cluster)
{
    [Fact]
    public async Task Network_can_be_named()
    {
        var (network, owner) = await cluster.CreateAsync();
        var name = RunningCluster.NewName();
        (await cluster.RunAsync($"network rename {network} {name}")).Succeeded();
        Assert.Equal($"{network}", (await cluster.RunAsync($"member list {name} -o json")).Document().GetProperty("network_id").ToString());
        Assert.Equal(name, (await cluster.RunAsync(owner, $"network get {name}")).Value("name"));
        (await cluster.RunAsync("network get backbone")).Failed(ExitCode.Refused, "network_not_found");
        (await cluster.RunAsync($"audit --network {name}")).Succeeded();
        var missing = (await cluster.RunAsync("network delete no-such-network --yes")).Failed(ExitCode.Refused, "network_not_found");
        Assert.Contains("'no-such-network'", missing.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Digits_are_an_id_unless_they_follow_an_at_sign()
    {
        var (first, owner) = await cluster.CreateAsync();
        var (second, _) = await cluster.CreateAsync();
        (await cluster.RunAsync($"network rename {second} {first}")).Succeeded();
        Assert.Equal($"{first}", (await cluster.RunAsync($"network get {first}")).Value("network_id"));
        Assert.Equal($"{second}", (await cluster.RunAsync($"network get @{first}")).Value("network_id"));
        (await cluster.RunAsync($"network rename {second} {RunningCluster.NewName()}")).Succeeded();
        Assert.NotEqual(default, owner.Id);
    }

    [Fact]
    public async Task Network_admin_token_can_use_the_name()
    {
        const string Token = "open-sesame-42";
        var (network, _) = await cluster.CreateAsync(JoinRule.Token, "another-sesame-42");
        (await cluster.Client.SetNetworkAdminTokenAsync(network, Token)).Require();
        var name = (await cluster.Client.GetNetworkAsync(network)).Require().Name;
        Assert.Equal($"{network}", (await Tool.RunAsync("network", "get", name, "--endpoints", cluster.EndPoints, "--token", Token)).Value("network_id"));
        (await Tool.RunAsync("network", "get", name, "--endpoints", cluster.EndPoints, "--token", "wrong")).Failed(ExitCode.Refused, "admin_token_invalid");
        (await Tool.RunAsync("network", "get", name, "--endpoints", cluster.EndPoints)).Failed(ExitCode.Refused, "network_not_found");
    }

    [Fact]
    public async Task Node_can_be_named_by_its_external_id()
    {
        var (first, second) = (await cluster.RegisterAsync(), await cluster.RegisterAsync());
        (await cluster.RunAsync($"node external-id {first.Id}", "alice@example.com")).Succeeded();
        Assert.Equal($"{first.Id}", (await cluster.RunAsync("node get @alice@example.com")).Value("node_id"));
        (await cluster.RunAsync("node get @Alice@example.com")).Failed(ExitCode.Refused, "node_not_found");
        (await cluster.RunAsync($"node external-id {second.Id} alice@example.com")).Succeeded();
        var both = (await cluster.RunAsync("node deregister @alice@example.com --yes")).Failed(ExitCode.WrongArgument, "wrong_argument");
        Assert.Contains($"nodes {first.Id}, {second.Id} have", both.Error, StringComparison.Ordinal);
        (await cluster.RunAsync(second, "node get @alice@example.com")).Failed(ExitCode.Refused, "admin_required");
    }

    [Fact]
    public async Task Nodes_are_filtered_by_key_and_external_id()
    {
        var (first, second) = (await cluster.RegisterAsync(), await cluster.RegisterAsync());
        var name = RunningCluster.NewName();
        foreach (var node in new[] { first, second }) (await cluster.RunAsync($"node external-id {node.Id} {name}")).Succeeded();
        Assert.Empty((await cluster.RunAsync("node list --external-id", name.ToUpperInvariant())).Succeeded().Rows().Skip(1));
        var listed = (await cluster.RunAsync("node list -o json --ignore-case --external-id", name.ToUpperInvariant())).Document().GetProperty("nodes")
            .EnumerateArray().ToList();
        Assert.Equal([first.Id.Value, second.Id.Value], listed.Select(node => node.GetProperty("node_id").GetUInt32()));
        Assert.All(listed, node => Assert.Equal(name, node.GetProperty("external_id").GetString()));
        var key = listed[1].GetProperty("public_key").GetString()!;
        Assert.Equal($"{second.Id}", Assert.Single((await cluster.RunAsync("node list --public-key", key)).Succeeded().Rows().Skip(1))[0]);
        Assert.Empty((await cluster.RunAsync("node list --external-id nobody-has-this")).Succeeded().Rows().Skip(1));
    }

    [Fact]
    public async Task Members_are_filtered_by_role_and_tag()
    {
        var (network, owner) = await cluster.CreateAsync();
        var member = await cluster.JoinAsync(network);
        (await cluster.Client.SetMemberTagsAsync(network, member.Id, ["web"])).Require();
        Assert.Equal($"{owner.Id}", Assert.Single((await cluster.RunAsync($"member list {network} --role owner")).Succeeded().Rows().Skip(1))[0]);
        Assert.Equal($"{member.Id}", Assert.Single((await cluster.RunAsync($"member list {network} --tag web")).Succeeded().Rows().Skip(1))[0]);
        (await cluster.RunAsync($"member list {network} --role boss")).Failed(ExitCode.WrongArgument, "wrong_argument");
    }
}
