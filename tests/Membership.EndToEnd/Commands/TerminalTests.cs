using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>Prompts at a terminal.</summary>
[Collection(RunningCluster.Name)]
public sealed class TerminalTests(RunningCluster cluster)
{
    private const string CtrlC = "\u0003";

    [Trait("Category", "Slow")]
    [TheoryNeeding(Needs.Linux, "script")]
    [InlineData("Continue?", "network delete 1 --token x --timeout 1s")]
    [InlineData("network:", "node list --token-file -")]
    public async Task Ctrl_C_ends_a_prompt(string question, string words)
    {
        using var closed = new ClosedPort();
        var (exitCode, shown) = await ToolProcess.AnswerAsync(question, CtrlC, [.. words.Split(' '), "--endpoints", $"{closed}"]);
        Assert.True(exitCode == 130, shown);
        Assert.Contains("error: interrupted: ", shown, StringComparison.Ordinal);
    }

    [Trait("Category", "Slow")]
    [FactNeeding(Needs.Linux, "script")]
    public async Task Secret_prompt_does_not_echo()
    {
        var (exitCode, shown) = await ToolProcess.AnswerAsync(
            "network:", $"{RunningCluster.AdminToken}\r", "peers", "--endpoints", cluster.EndPoints, "--token-file", "-");
        Assert.True(exitCode == 0, shown);
        Assert.DoesNotContain(RunningCluster.AdminToken, shown, StringComparison.Ordinal);
    }
}
