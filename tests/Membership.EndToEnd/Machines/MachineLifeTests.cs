using System.Text;
using System.Text.Json;
using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Machines;

/// <summary>The README's agent goes through a machine's life, while an operator uses only <c>membership-server</c> and the CLI.</summary>
public sealed class MachineLifeTests(ReadmeAgents agents) : IClassFixture<ReadmeAgents>
{
    private const string Connected = "Member in [office (100.64.0.2)] has the peers 1";

    [FactNeeding(Needs.Linux)]
    public Task The_agent_goes_through_its_whole_life_against_one_server() => LiveAsync("a");

    [Trait("Category", "Extended")]
    [FactNeeding(Needs.Linux)]
    public Task The_agent_goes_through_its_whole_life_while_leaders_are_killed() => LiveAsync("a", "b", "c");

    private static async Task<string> CreateKeyAsync(Fleet fleet, string options) =>
        (await fleet.CliAsync($"join-key create office {options} -o json")).Document().GetProperty("key").GetString()!;

    private static Task SavedAsync(Fleet fleet, string name, string address, bool isSaved = true)
    {
        var file = Path.Combine(fleet.DataOf(name), "node.state");
        return Wait.UntilAsync(
            () => File.Exists(file) && File.ReadAllText(file, Encoding.Latin1).Contains($"\"{address}\"", StringComparison.Ordinal) == isSaved,
            "the saved state");
    }

    private static async Task PublishAndRotateAsync(Fleet fleet, ChildProcess laptop, ChildProcess gateway)
    {
        await fleet.ReadAsync(laptop, Connected);
        await fleet.AskAsync(laptop, "publish endpoint 192.0.2.7:51820");
        await fleet.ShowsAsync(gateway, "\"endpoint\":\"192.0.2.7:51820\"");
        await fleet.CliAsync("value set dns 100.64.0.1 --network office");
        var formerKey = (await fleet.ShowsAsync(laptop, "[dns, 100.64.0.1]")).Split(' ')[0];

        var printed = laptop.Lines.Count;
        var rotated = (await fleet.DuringFailoverAsync(() => fleet.AskAsync(laptop, "rotate"))).Split(' ');
        Assert.True(rotated[1] == "Member", fleet.AllLogs);
        Assert.NotEqual(formerKey, rotated[0]);
        var seen = await fleet.ShowsAsync(gateway, $"\"node\":2,\"public_key\":\"{JsonEncodedText.Encode(rotated[0])}\"");
        Assert.Contains("\"address\":\"100.64.0.2\"", seen, StringComparison.Ordinal);
        await fleet.ShowsAsync(laptop, "Member True");
        Assert.DoesNotContain(laptop.Lines.Skip(printed), line => line.Contains(" has the peers", StringComparison.Ordinal) && line != Connected);
    }

    private async Task LiveAsync(params string[] servers)
    {
        await using var fleet = new Fleet(servers);
        await fleet.StartAsync("--machines", "127.0.0.1");
        await fleet.CliAsync("network create office");
        await fleet.CliAsync("value declare endpoint --readers peers --writers holder --scopes node");
        await fleet.CliAsync("value declare dns --readers peers --scopes network");
        var open = await CreateKeyAsync(fleet, "--enrols");
        var guarded = await CreateKeyAsync(fleet, "--enrols --requires-approval");
        var gateway = fleet.StartAgent(agents.WithCommands, "gateway", open);
        await fleet.ReadAsync(gateway, "Member in [office (100.64.0.1)]");

        var laptop = fleet.StartAgent(agents.Verbatim, "laptop", guarded);
        await fleet.ReadAsync(laptop, "AwaitingApproval in [office");
        Assert.DoesNotContain("\"node\":2", await fleet.AskAsync(gateway, "show"), StringComparison.Ordinal);
        await fleet.DuringFailoverAsync(() => fleet.CliAsync("member resume office 2"));
        await fleet.ReadAsync(laptop, Connected);

        var second = fleet.StartAgent(agents.Verbatim, "laptop", guarded);
        await fleet.ReadAsync(second, "another agent uses this folder");
        Assert.NotEqual(0, await second.Exit.WaitAsync(Wait.Limit));

        await SavedAsync(fleet, "laptop", "100.64.0.1");
        await SavedAsync(fleet, "laptop", "100.64.0.2");
        await Task.WhenAll(laptop.KillAsync(), fleet.KillAsync(servers));
        laptop = fleet.StartAgent(agents.Verbatim, "laptop", guarded);
        await fleet.ReadAsync(laptop, Connected);
        foreach (var server in servers) fleet.Restart(server);

        await fleet.CliAsync("member suspend office 2");
        Assert.EndsWith("has the peers ", await fleet.ReadAsync(laptop, "Suspended in [office"), StringComparison.Ordinal);
        await fleet.CliAsync("member resume office 2");
        await fleet.ReadAsync(laptop, Connected);
        await laptop.KillAsync();

        laptop = fleet.StartAgent(agents.WithCommands, "laptop", guarded);
        await PublishAndRotateAsync(fleet, laptop, gateway);
        await gateway.KillAsync();

        gateway = fleet.StartAgent(agents.Verbatim, "gateway", open);
        await fleet.CliAsync("value set address.number 300 --network office --of 1");
        await fleet.ReadAsync(gateway, "Member in [office (100.64.1.44)] has the peers 2");
        await fleet.CliAsync("member kick office 1 --yes");
        await SavedAsync(fleet, "gateway", "100.64.0.2", isSaved: false);
        await fleet.ReadAsync(gateway, "join_token_invalid");

        var left = await fleet.DuringFailoverAsync(() => fleet.AskAsync(laptop, "leave"));
        Assert.True(left.Split(' ')[1] == "Left", fleet.AllLogs);
        (await Tool.RunUntilDecidedAsync(() => fleet.RunAsync("node", "get", "2"))).Failed(ExitCode.Refused, "node_not_found");
        await laptop.KillAsync();
        await fleet.ReadAsync(fleet.StartAgent(agents.Verbatim, "laptop", guarded), "Left in []");

        // Data protection would have stored its keys here.
        Assert.Empty(Directory.GetFileSystemEntries(fleet.Home));
    }
}
