using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

[Collection(RunningCluster.Name)]
public sealed class PeerTests(RunningCluster cluster)
{
    [Fact]
    [RunsCommand("node peers")]
    [RunsCommand("node are-peers")]
    [RunsCommand("node watch-peers")]
    public async Task A_node_lists_checks_and_watches_its_peers()
    {
        var ((network, owner), name) = (await cluster.CreateAsync(), RunningCluster.NewName());
        var member = await cluster.JoinAsync(network);
        (await cluster.RunAsync($"value declare {name} --readers peers")).Succeeded();
        (await cluster.Client.SetValueAsync(member.Id, name, "here")).Require();

        var peer = (await cluster.RunAsync(owner, $"node peers {owner.Id} --value {name} -o json")).Document().GetProperty("peers")[0];
        Assert.Equal((member.Id.Value, "here"), (peer.GetProperty("node_id").GetUInt32(), peer.GetProperty("values")[0].GetProperty("content").GetString()));
        Assert.Contains("role=owner", (await cluster.RunAsync($"node peers {member.Id} --network {network}")).Succeeded().Output, StringComparison.Ordinal);
        (await cluster.RunAsync(member, $"node peers {owner.Id}")).Failed(ExitCode.Refused, "not_authorized");

        var first = Assert.Single((await cluster.RunAsync(owner, $"node watch-peers {owner.Id} --count 1 -o json")).Lines());
        Assert.True((await cluster.RunAsync(member, $"node are-peers {owner.Id} {member.Id} -o json")).Document().GetProperty("are_peers").GetBoolean());
        (await cluster.Client.LeaveNetworkAsync(member.Id, network)).Require();
        (await cluster.RunAsync($"node are-peers {owner.Id} {member.Id}")).Succeeded();
        var next = (await cluster.RunAsync(owner, $"node watch-peers {owner.Id} --count 1 --cursor {first.GetProperty("cursor").GetString()}")).Succeeded();
        Assert.EndsWith($"removed {member.Id}", next.Output.TrimEnd(), StringComparison.Ordinal);
    }
}
