using System.Runtime.CompilerServices;
using Xunit;

namespace Membership.Cluster.Tests.Faults;

/// <summary>Runs the simulator's fixed schedules. All groups share one process, because its start takes longer than a group.</summary>
/// <remarks>Each test has the name of its class of schedules, so that <c>--filter</c> finds it.</remarks>
[Trait("Category", "Extended")]
public sealed class ScheduleTests
{
    private static readonly Lazy<Task<(int ExitCode, string[] Lines)>> Run = new(() => SimulatorTests.StartAsync("schedules", 1, 1));

    [Fact]
    public Task ElectionSchedules() => CheckAsync();

    [Fact]
    public Task DisruptionSchedules() => CheckAsync();

    [Fact]
    public Task TransferSchedules() => CheckAsync();

    [Fact]
    public Task ReadSchedules() => CheckAsync();

    [Fact]
    public Task ExpirySchedules() => CheckAsync();

    [Fact]
    public Task TimeoutSchedules() => CheckAsync();

    [Fact]
    public Task DiskSchedules() => CheckAsync();

    [Fact]
    public Task LinkSchedules() => CheckAsync();

    [Fact]
    public Task ClockSchedules() => CheckAsync();

    [Fact]
    public Task VoterSchedules() => CheckAsync();

    [Fact]
    public Task FoundingSchedules() => CheckAsync();

    [Fact]
    public Task AddressSchedules() => CheckAsync();

    [Fact]
    public Task VersionSchedules() => CheckAsync();

    [Fact]
    public Task BatchSchedules() => CheckAsync();

    [Fact]
    public Task SubscriptionSchedules() => CheckAsync();

    [Fact]
    public Task ProgressSchedules() => CheckAsync();

    [Fact]
    public Task StabilitySchedules() => CheckAsync();

    [Fact]
    public Task ModelSchedules() => CheckAsync();

    private static async Task CheckAsync([CallerMemberName] string group = "")
    {
        var (_, lines) = await Run.Value;

        var results = lines.Where(line => line.StartsWith($"{group}: ", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(results);
        Assert.All(results, result => Assert.True(result.EndsWith(": passed", StringComparison.Ordinal), result));
        Assert.Contains("schedules passed", lines[^1], StringComparison.Ordinal);
    }
}
