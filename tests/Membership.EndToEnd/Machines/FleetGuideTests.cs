using System.Text.RegularExpressions;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Machines;

/// <summary>Runs the commands of the operator's page about fleets.</summary>
[Trait("Category", "Extended")]
public sealed partial class FleetGuideTests(ReadmeAgents agents) : IClassFixture<ReadmeAgents>
{
    [FactNeeding(Needs.Linux)]
    public async Task The_commands_approve_rename_move_and_remove_a_machine()
    {
        var page = await File.ReadAllTextAsync(Path.Combine(SourceTree.Root, "src", "docs", "operate", "fleet.md"));
        var blocks = Block().Matches(page).Select(block => block.Groups[1].Value.TrimEnd().Split('\n')).ToList();
        await using var fleet = new Fleet("a");
        await fleet.StartAsync("--machines", "127.0.0.1");

        await FollowAsync(0);
        var agent = fleet.StartAgent(agents.WithCommands, "laptop", (await FollowAsync(1)).Value("key"));
        await fleet.ReadAsync(agent, "AwaitingApproval in [office]");
        await FollowAsync(2);
        await fleet.ReadAsync(agent, "Member in [office (100.64.0.1)]");
        await fleet.ShowsAsync(agent, "[dns, 100.64.0.53]");
        await FollowAsync(3);
        await fleet.ReadAsync(agent, "Member in [office (100.64.0.53)]");
        await FollowAsync(4);
        await FollowAsync(5);
        await fleet.ShowsAsync(agent, "Joining False");
        Assert.Equal(6, blocks.Count);

        async Task<ToolRun> FollowAsync(int block)
        {
            var runs = new List<ToolRun>();
            foreach (var line in blocks[block])
                runs.Add(await fleet.CliAsync(line["membership ".Length..].Replace("deregister ", "deregister --yes ", StringComparison.Ordinal)));
            return runs[^1];
        }
    }

    [GeneratedRegex("```sh\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Block();
}
