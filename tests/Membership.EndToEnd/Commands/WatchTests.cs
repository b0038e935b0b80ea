using Membership.Cli.Errors;
using Membership.Client;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

[Collection(RunningCluster.Name)]
public sealed class WatchTests(RunningCluster cluster)
{
    [Fact]
    [RunsCommand("watch")]
    public async Task Watch_from_a_revision_with_a_count()
    {
        // A replica that started from a snapshot has no earlier events.
        var before = Assert.IsType<Done<ListPage<NetworkInfo>>>(await cluster.Client.ListNetworksAsync()).Revision;
        var (network, owner) = await cluster.CreateAsync();
        var member = await cluster.JoinAsync(network);
        var lines = (await cluster.RunAsync($"watch --from-revision {before + 1} --network {network} --count 2 -o json")).Lines();
        Assert.Equal(["network.created", "network.joined"], lines.Select(line => line.GetProperty("action").GetString()!));
        Assert.Equal(owner.Id.Value, lines[0].GetProperty("attributes").GetProperty("creator_node_id").GetUInt32());
        var from = lines[0].GetProperty("next_revision").GetUInt64();
        var run = (await cluster.RunAsync(member, $"watch --from-revision {from} --about {member.Id} --action network.joined --count 1")).Succeeded();
        var row = Assert.Single(run.Rows());
        Assert.StartsWith("admin:", row[3], StringComparison.Ordinal);
        Assert.Equal("network.joined", row[4]);
    }

    [Trait("Category", "Slow")]
    [SignalFact]
    public async Task Watch_prints_new_events_and_ends_by_an_interrupt()
    {
        var (network, _) = await cluster.CreateAsync();
        using var process = ToolProcess.Start(
            "watch", "--network", $"{network}", "-o", "json", "--endpoints", cluster.EndPoints, "--token-file", cluster.TokenFile);

        // The watch starts at an unknown moment, so changes are made until it prints the first one.
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var line = process.StandardOutput.ReadLineAsync(limit.Token).AsTask();
        while (!line.IsCompleted)
        {
            (await cluster.Client.RenameNetworkAsync(network, RunningCluster.NewName())).Require();
            await Task.WhenAny(line, Task.Delay(TimeSpan.FromMilliseconds(100), limit.Token));
            limit.Token.ThrowIfCancellationRequested();
        }

        Assert.Contains("network.renamed", await line, StringComparison.Ordinal);
        UnixSignal.Interrupt.SendTo(process.Id);
        (await ToolProcess.EndAsync(process, "watch")).Succeeded();
    }

    [Fact]
    public async Task Watch_of_a_hidden_network_is_refused()
    {
        var (network, _) = await cluster.CreateAsync(JoinRule.Invite);
        var stranger = await cluster.RegisterAsync();
        (await cluster.RunAsync(stranger, $"watch --network {network} --from-revision 0")).Failed(ExitCode.Refused, "network_not_found");
    }
}
