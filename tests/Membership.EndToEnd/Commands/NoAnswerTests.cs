using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>Runs whose replicas are down, silent or busy.</summary>
public sealed class NoAnswerTests
{
    [Theory]
    [InlineData("network list")]
    [InlineData("network rename 1 name --token x")]
    [InlineData("cluster remove c --yes --token x")]
    [InlineData("watch --token x")]
    [InlineData("audit --token x -o json")]
    [InlineData("snapshot save never-written --token x")]
    public async Task Error_names_the_unreachable_replicas(string words)
    {
        using var first = new ClosedPort();
        using var second = new ClosedPort();
        var run = await Tool.RunUntilLimitAsync(
            [.. words.Split(' '), "--endpoints", $"{first},{second}"], run => run.Error.Contains($"at {first}, {second}", StringComparison.Ordinal));
        run.Failed(ExitCode.Unavailable, "unavailable");
        Assert.Contains($"no replica responds at {first}, {second}", run.Error, StringComparison.Ordinal);
        Assert.Empty(run.Output);
    }

    [Fact]
    public async Task Busy_replica_gets_the_whole_time_limit()
    {
        await using var late = new BusyReplica();
        var run = await Tool.RunAsync("status", "--endpoints", $"{late.EndPoint}", "--timeout", "1m", "-o", "json");
        Assert.Equal("late", Assert.Single(run.Document().GetProperty("replicas").EnumerateArray()).GetProperty("replica").GetString());
    }

    [Fact]
    public async Task Unknown_outcome_names_its_request()
    {
        await using var silent = new SilentReplica();
        var run = await Tool.RunUntilLimitAsync(
            ["network", "rename", "1", "name", "--endpoints", $"{silent.EndPoint}", "--token", "x"], run => run.ExitCode == ExitCode.OutcomeUnknown);
        run.Failed(ExitCode.OutcomeUnknown, "outcome_unknown");
        Assert.Matches("request [0-9a-f]{32} was sent, but no response arrived, run 'membership audit --request [0-9a-f]{32}' to check", run.Error);
        run = await Tool.RunAsync("network", "list", "--endpoints", $"{silent.EndPoint}", "--timeout", "200ms");
        run.Failed(ExitCode.Unavailable, "unavailable");
    }

    [SignalFact]
    public async Task Interrupt_ends_a_request_immediately()
    {
        await using var silent = new SilentReplica();
        string[] arguments = ["network", "rename", "1", "name", "--endpoints", $"{silent.EndPoint}", "--token", "x", "--timeout", "1h"];
        using var process = ToolProcess.Start(arguments);
        await silent.Asked.WaitAsync(TimeSpan.FromMinutes(1));
        UnixSignal.Interrupt.SendTo(process.Id);
        (await ToolProcess.EndAsync(process, arguments)).Failed(ExitCode.Interrupted, "interrupted");
    }
}
