using System.Globalization;
using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>Commands that change the replicas. An election can interrupt them at any time, so the tests repeat them.</summary>
[Trait("Category", "Extended")]
public sealed class ClusterTests(RunningCluster cluster) : IClassFixture<RunningCluster>
{
    [Fact]
    [RunsCommand("cluster transfer-leader")]
    public async Task Transfer_leader()
    {
        var heir = await LeaderAsync() == "a" ? "b" : "a";
        var moved = await TransferAsync($"cluster transfer-leader {heir}", (_, next) => next == heir);
        Assert.Equal(heir, moved.Value("replica"));

        var document = (await TransferAsync("cluster transfer-leader -o json", (former, next) => next != former)).Document();
        Assert.True(document.GetProperty("revision").GetUInt64() >= ulong.Parse(moved.Value("revision"), CultureInfo.InvariantCulture));
        (await RefusedAsync("cluster transfer-leader nobody")).Failed(ExitCode.Refused, "replica_not_found");
    }

    [Fact]
    [RunsCommand("cluster correct-time")]
    public async Task Correct_time()
    {
        (await cluster.RunAsync("cluster correct-time")).Failed(ExitCode.NotConfirmed, "not_confirmed");
        Assert.Equal("0", (await Tool.RunUntilOkAsync(() => cluster.RunAsync("cluster correct-time --yes"))).Value("set_back_s"));
    }

    [Fact]
    [RunsCommand("cluster confirm-time")]
    public async Task Confirm_time()
    {
        (await cluster.RunAsync("cluster confirm-time")).Failed(ExitCode.NotConfirmed, "not_confirmed");
        Assert.Equal("0", (await Tool.RunUntilOkAsync(() => cluster.RunAsync("cluster confirm-time --yes"))).Value("set_back_s"));
    }

    [Fact]
    [RunsCommand("cluster add")]
    [RunsCommand("cluster remove")]
    public async Task Remove_and_add()
    {
        (await cluster.RunAsync("cluster remove c")).Failed(ExitCode.NotConfirmed, "not_confirmed");
        Assert.Equal("c", (await Tool.RunUntilOkAsync(() => cluster.RunAsync("cluster remove c --yes"))).Value("replica"));
        Assert.Equal("c", (await ReplaceAsync("c")).Value("replica"));

        var removed = await Tool.RunUntilOkAsync(() => cluster.RunAsync("cluster remove b --yes -o json"));
        Assert.Equal("b", removed.Document().GetProperty("replica").GetString());
        Assert.Equal("b", (await ReplaceAsync("b", "-o", "json")).Document().GetProperty("replica").GetString());
        await Tool.RunUntilOkAsync(() => cluster.RunAsync("health"));
        using var closed = new ClosedPort();
        (await RefusedAsync($"cluster add d nonsense {closed}")).Failed(ExitCode.Refused, "invalid_argument");
    }

    // Starts a removed replica with an empty folder, and adds it.
    private async Task<ToolRun> ReplaceAsync(string id, params string[] more)
    {
        await cluster.Replicas.StopAsync(id);
        cluster.Replicas.Wipe(id);
        cluster.Start(id);
        return await cluster.Replicas.AddAsync(id, more);
    }

    // Runs a transfer until it succeeds, and the leaders before and after it are as expected.
    private async Task<ToolRun> TransferAsync(string words, Func<string, string, bool> isExpected) => (await Wait.ForAsync(
        async () => (Former: await LeaderAsync(), Run: await cluster.RunAsync(words), Next: await LeaderAsync()),
        seen => seen.Run.ExitCode == ExitCode.Ok && isExpected(seen.Former, seen.Next),
        "the new leader")).Run;

    private Task<ToolRun> RefusedAsync(string words) => Tool.RunUntilDecidedAsync(() => cluster.RunAsync(words));

    private async Task<string> LeaderAsync() => (await cluster.Replicas.AgreeAsync())[0].Leader!;
}
