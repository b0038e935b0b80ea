using Xunit;

namespace Membership.Cluster.Tests.Faults;

/// <summary>Runs the simulator's fixed schedules. All groups share one process, because its start takes longer than a group.</summary>
public sealed class ScheduleTests
{
    private static readonly Lazy<Task<(int ExitCode, string[] Lines)>> Run = new(() => SimulatorTests.StartAsync("schedules", 1, 1));

    [Theory]
    [InlineData("election")]
    [InlineData("disruption")]
    [InlineData("transfer")]
    [InlineData("read")]
    [InlineData("expiry")]
    [InlineData("timeout")]
    [InlineData("disk")]
    [InlineData("link")]
    [InlineData("clock")]
    [InlineData("voters")]
    [InlineData("founding")]
    [InlineData("address")]
    [InlineData("version")]
    [InlineData("batch")]
    [InlineData("subscription")]
    [InlineData("progress")]
    public async Task Each_schedule_causes_its_expected_behaviour(string group)
    {
        var (_, lines) = await Run.Value;

        var results = lines.Where(line => line.StartsWith($"{group}: ", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(results);
        Assert.All(results, result => Assert.True(result.EndsWith(": passed", StringComparison.Ordinal), result));
        Assert.Contains("schedules passed", lines[^1], StringComparison.Ordinal);
    }
}
