using System.Globalization;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.EndToEnd.Infrastructure;
using Membership.Server.Hosting;
using Membership.Server.Settings;
using Microsoft.Extensions.Configuration;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>Durations and dates as people type them, in the tool and in the settings.</summary>
[Collection(RunningCluster.Name)]
public sealed class TimeTests(RunningCluster cluster)
{
    [Theory]
    [InlineData("90s", 90)]
    [InlineData("6m", 360)]
    [InlineData("7d", 604_800)]
    [InlineData("2w", 1_209_600)]
    [InlineData("8H", 28_800)]
    [InlineData("1h30m", 5_400)]
    [InlineData("1.5h", 5_400)]
    [InlineData("30 days", 2_592_000)]
    [InlineData("1 Hour 2 min 3000ms", 3_723)]
    [InlineData("06:00:00", 21_600)]
    [InlineData("24:00:00", 86_400)]
    [InlineData("1.00:00:10", 86_410)]
    public void A_duration_means_the_same_in_the_tool_and_in_the_settings(string text, int seconds)
    {
        var secret = Path.Combine(cluster.Folder, "secret");
        using var plan = ReplicaPlan.Make(ReplicaSettings.Collect(
            ["--id=a", "--cluster=ops", "--backups=b", $"--backup-every={text}", "--listen-wire=127.0.0.1:1", $"--secret-file={secret}"],
            new ConfigurationBuilder().AddInMemoryCollection([new("Registry:IdleTimeout", text)]).Build()));
        Assert.All([Parsing.Lifetime(text), plan.Backups?.Every, plan.Wire?.IdleTimeout], time => Assert.Equal(TimeSpan.FromSeconds(seconds), time));
    }

    [Theory]
    [InlineData("2030-03-31", "2030-03-31T00:00:00Z")]
    [InlineData("2030-03-04 18:00", "2030-03-04T18:00:00Z")]
    [InlineData("2030-03-04t18:00:00.123456789z", "2030-03-04T18:00:00Z")]
    [InlineData("2030-03-04 18:00:00.120Z", "2030-03-04T18:00:00Z")]
    [InlineData("2030-03-04T18:00:00-08:00", "2030-03-05T02:00:00Z")]
    [InlineData("2030-03-04 18:00 UTC", "2030-03-04T18:00:00Z")]
    [InlineData("2030/03/04", "2030-03-04T00:00:00Z")]
    [InlineData("4 Mar 2030 10:05", "2030-03-04T10:05:00Z")]
    [InlineData("1900000000", "2030-03-17T17:46:40Z")]
    [InlineData("1900000000123", "2030-03-17T17:46:40Z")]
    public void A_date_means_the_same_in_every_command(string text, string instant)
    {
        var expected = DateTimeOffset.Parse(instant, CultureInfo.InvariantCulture);
        Assert.Equal(Expiry.At(expected), Parsing.Expiry(text));
        Assert.Equal(expected.ToUnixTimeSeconds(), Parsing.Moment(text)?.ToUnixTimeSeconds());
    }

    [Theory]
    [InlineData("01.12.2030", "order of day and month")]
    [InlineData("12.31.2030", "order of day and month")]
    [InlineData("12/28/2030", "order of day and month")]
    [InlineData("28/12/2030", "order of day and month")]
    [InlineData("01/02/2030 10:00", "order of day and month")]
    [InlineData("1y", "differ in length")]
    [InlineData("6 months", "differ in length")]
    [InlineData("900", "no unit")]
    [InlineData("1.5", "no unit")]
    [InlineData("999999999999w", "is not a time")]
    public async Task An_ambiguous_time_is_refused_with_the_cause(string text, string cause)
    {
        ToolRun[] runs = [await Tool.RunAsync("audit", "--since", text), await Tool.RunAsync("node", "expiry", "1", text)];
        Assert.All(runs, run => Assert.Contains(cause, run.Failed(ExitCode.WrongArgument, "wrong_argument").Error, StringComparison.Ordinal));
    }

    [Fact]
    public void A_time_of_day_is_not_an_expiry()
    {
        Assert.All(["18:00", "18:00:00", "6 pm"], text => Assert.Null(Parsing.Expiry(text)));
        Assert.Equal(18, Parsing.Moment("18:00:00")?.UtcDateTime.Hour);
        Assert.Equal(Expiry.Never, Parsing.Expiry("Never"));
    }

    [Fact]
    public async Task Commands_show_the_instant()
    {
        var (network, _) = await cluster.CreateAsync(JoinRule.Open);
        var node = await cluster.RegisterAsync();
        var day = $"{DateTime.UtcNow.Year + 2}-03-31";
        (await cluster.RunAsync($"member join {network} {node.Id}")).Succeeded();
        Assert.Contains($"{day} 16:00:00Z", (await cluster.RunAsync($"member expiry {network} {node.Id} {day}T18:00:00.000+02:00")).Output, StringComparison.Ordinal);
        Assert.Contains($"{day} 16:00:00Z", (await cluster.RunAsync($"member list {network}")).Output, StringComparison.Ordinal);
        var audit = await cluster.RunAsync($"audit --network {network} --since 7d --until {day}");
        Assert.Contains($"--until is {day} 00:00:00.000Z", audit.Error, StringComparison.Ordinal);
        Assert.Contains("member.expiry_set", audit.Output, StringComparison.Ordinal);
    }
}
