using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>No option is silently ignored.</summary>
[Collection(RunningCluster.Name)]
public sealed class UnusedOptionTests(RunningCluster cluster)
{
    [Theory]
    [InlineData("value set dns x --network 1", "--of")]
    [InlineData("value remove dns --network 1 --yes", "--of")]
    [InlineData("value list", "--of")]
    [InlineData("audit", "--about")]
    [InlineData("watch", "--about")]
    [InlineData("invite send 1 2", "--inviter")]
    [InlineData("member tags 1", "the argument NODE")]
    public async Task A_node_that_would_not_be_selected_is_rejected(string words, string right) => Assert.Contains(
        $"use {right} ", (await cluster.RunAsync($"{words} --node 3")).Failed(ExitCode.WrongArgument, "wrong_argument").Error, StringComparison.Ordinal);

    [Theory]
    [InlineData("network get NETWORK", "--node 3")]
    [InlineData("network policy NETWORK", "--dry-run")]
    [InlineData("member tags NETWORK", "--reason why")]
    [InlineData("network policy NETWORK --max-members 5", "--consistency leader")]
    [InlineData("network delete NETWORK --dry-run", "--idempotency-key once")]
    public async Task A_harmless_option_gets_a_warning(string words, string option)
    {
        var (network, _) = await cluster.CreateAsync();
        AssertWarned(await cluster.RunAsync($"{words} {option}".Replace("NETWORK", $"{network}", StringComparison.Ordinal)), option.Split(' ')[0]);
    }

    [Theory]
    [InlineData("--profile", "prod")]
    [InlineData("--output", "json")]
    public async Task An_offline_command_warns_too(string option, string value) =>
        AssertWarned(await Tool.RunAsync("completion", "bash", option, value), option);

    private static void AssertWarned(ToolRun run, string option)
    {
        Assert.Equal(ExitCode.Ok, run.ExitCode);
        Assert.StartsWith($"warning: {option} has no effect", Assert.Single(run.Error.TrimEnd().Split('\n')), StringComparison.Ordinal);
    }
}
