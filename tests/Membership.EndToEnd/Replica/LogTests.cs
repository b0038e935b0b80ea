using System.Globalization;
using System.Text.Json;
using Membership.EndToEnd.Infrastructure;
using Membership.Server.Hosting;
using Membership.Server.Settings;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Console;
using Microsoft.Extensions.Options;
using Xunit;

namespace Membership.EndToEnd.Replica;

/// <summary>The log of a replica.</summary>
public sealed class LogTests
{
    // This time zone has an offset of half an hour, so local time cannot be mistaken for UTC.
    private static readonly Dictionary<string, string> FarAway = new() { ["TZ"] = "Asia/Kolkata" };

    // The log has whole milliseconds.
    private readonly DateTimeOffset _start = DateTimeOffset.UtcNow.AddMilliseconds(-1);

    [Trait("Category", "Slow")]
    [Fact]
    public async Task Log_lines_have_UTC_times()
    {
        await using var replicas = new ProcessCluster("a") { Variables = FarAway };
        foreach (var line in await RunAsync(replicas, "--bootstrap"))
        {
            Assert.InRange(TimeOf(line.Split(' ')[0]), _start, DateTimeOffset.UtcNow);
            Assert.True(line.Split(' ')[1] is "info:" or "warn:", line);
        }
    }

    [Trait("Category", "Slow")]
    [Fact]
    public async Task Log_lines_can_be_JSON()
    {
        await using var replicas = new ProcessCluster("a") { Variables = FarAway };
        foreach (var line in await RunAsync(replicas, "--bootstrap", "--log-format", "json"))
        {
            using var entry = JsonDocument.Parse(line);
            Assert.InRange(TimeOf(entry.RootElement.GetProperty("Timestamp").GetString()!), _start, DateTimeOffset.UtcNow);
            Assert.True(entry.RootElement.GetProperty("LogLevel").GetString() is "Information" or "Warning", line);
        }
    }

    [Trait("Category", "Slow")]
    [Fact]
    public async Task Lower_levels_are_omitted()
    {
        await using var replicas = new ProcessCluster("a");
        File.WriteAllText(replicas.TokenFile, "weak\n");
        var lines = await RunAsync(replicas, "--bootstrap", "--log-level", "Warning");
        Assert.All(lines, line => Assert.DoesNotContain("info:", line, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("--log-level=loud", "log-level: one of trace, debug, information, warning, error, critical")]
    [InlineData("--log-format=xml", "log-format: one of text, json")]
    public void Wrong_setting_is_reported(string argument, string expected) => Assert.Equal(
        expected, Assert.Throws<FormatException>(() => LogPlan.Make(ReplicaSettings.Collect([argument], new ConfigurationBuilder().Build()))).Message);

    [Fact]
    public void A_full_queue_drops_lines_and_makes_no_caller_wait()
    {
        using var services = new ServiceCollection().AddLogging(LogPlan.Make(new ConfigurationBuilder().Build()).AddTo).BuildServiceProvider();
        Assert.Equal(ConsoleLoggerQueueFullMode.DropWrite, services.GetRequiredService<IOptions<ConsoleLoggerOptions>>().Value.QueueFullMode);
    }

    // Returns all lines up to the warning about the weak token, which the replica logs after its start.
    private static async Task<string[]> RunAsync(ProcessCluster replicas, params string[] more)
    {
        File.WriteAllText(replicas.TokenFile, "weak\n");
        replicas.StartAll("logged", more);
        await replicas.LoggedAsync("a", "token is easy to guess");
        await replicas.StopAllAsync();
        return replicas.LogOf("a").Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    private static DateTimeOffset TimeOf(string text) =>
        DateTimeOffset.ParseExact(text, "yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);
}
