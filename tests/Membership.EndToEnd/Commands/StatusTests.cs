using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>Commands that report on the replicas. An election can begin at any time, so the tests wait for a healthy report.</summary>
public sealed class StatusTests(RunningCluster cluster) : IClassFixture<RunningCluster>
{
    // The tool waits only briefly for a replica when another one has answered. So the test repeats the command until all have answered.
    [Fact]
    [RunsCommand("status")]
    public async Task Status()
    {
        var table = await Wait.ForAsync(
            async () => (await Tool.RunAsync("status", "--endpoints", cluster.EndPoints)).Succeeded().Rows(),
            rows => rows.Skip(1).Select(row => row[1]).ToList() is ["a", "b", "c"],
            "a row of each replica");
        Assert.Equal(["endpoint", "replica", "leader", "term", "commit", "applied", "revision", "lag_ms", "problem", "cause"], table[0]);
        using var closed = new ClosedPort();
        var replicas = await Wait.ForAsync(
            async () => (await Tool.RunAsync("status", "--endpoints", $"{cluster.EndPoints},{closed}", "-o", "json")).Document()
                .GetProperty("replicas").EnumerateArray().ToList(),
            all => all[0].TryGetProperty("cluster", out var id) && id.GetString() == RunningCluster.ClusterId
                && IsClosed(all[^1].GetProperty("cause").GetString()),
            "the cluster of the first replica, and the cause at the closed port");
        Assert.Equal(4, replicas.Count);
        Assert.Equal("unavailable", replicas[3].GetProperty("problem").GetString());

        // Windows retries a refused connection for about two seconds, which is also the client's connect timeout.
        bool IsClosed(string? cause) =>
            cause == $"nothing listens at {closed}" || (OperatingSystem.IsWindows() && cause == $"connecting to {closed} timed out");
    }

    [Fact]
    [RunsCommand("peers")]
    public async Task Peers()
    {
        var table = (await cluster.RunAsync("peers")).Succeeded().Rows();
        Assert.Equal(["replica", "role", "raft_address", "peer_address"], table[0][..4]);
        Assert.Contains(table, row => row[0] == "b" && row[2] == $"{cluster.Replicas.PortsOf("b").Raft}");
        var replicas = await Wait.ForAsync(
            async () => (await cluster.RunAsync("peers -o json")).Document().GetProperty("replicas").EnumerateArray().ToList(),
            all => all.Select(replica => $"{replica.GetProperty("role")}").Order(StringComparer.Ordinal).ToList() is ["follower", "follower", "leader"],
            "a leader and two followers");
        foreach (var same in new[] { "secret_id", "admin_tokens" })
            Assert.NotNull(Assert.Single(replicas.Select(replica => replica.GetProperty(same).GetString()).Distinct()));
        (await Tool.RunAsync("peers", "--endpoints", cluster.EndPoints)).Failed(ExitCode.Refused, "admin_required");
    }

    [Fact]
    [RunsCommand("cluster status")]
    public async Task Cluster_status()
    {
        var table = await Wait.ForAsync(
            () => cluster.RunAsync("cluster status"), run => run.Succeeded().Value("healthy_voters") == "3", "three healthy voters");
        Assert.Equal(("3", "1"), (table.Value("voters"), table.Value("failures_tolerated")));
        Assert.Matches("^[abc]$", table.Value("leader"));
        foreach (var command in new[] { "cluster status", "peers", "health" })
        {
            await Wait.ForAsync(
                async () => (await Tool.RunUntilOkAsync(() => cluster.RunAsync($"{command} -o json"))).Document(),
                document => $"{document.GetProperty("voters")} {document.GetProperty("failures_tolerated")}" == "3 1",
                $"'{command}' to report a spare voter");
        }
    }

    [Fact]
    [RunsCommand("health")]
    public async Task Health()
    {
        var document = (await Tool.RunUntilOkAsync(() => cluster.RunAsync("health -o json"))).Document();
        Assert.True(document.GetProperty("healthy").GetBoolean());
        var names = document.GetProperty("checks").EnumerateArray().Select(check => check.GetProperty("check").GetString()!).ToHashSet();
        Assert.Superset(
            new HashSet<string> { "answers", "one_cluster", "knows_leader", "one_leader", "takes_part", "is_well", "same_digest", "clock", "cluster_time" },
            names);
        Assert.Contains((await Tool.RunUntilOkAsync(() => cluster.RunAsync("health"))).Succeeded().Rows(), row => row is ["takes_part", "c", "yes", "-"]);

        using var closed = new ClosedPort();
        var bad = await Tool.RunAsync("health", "--endpoints", $"{cluster.EndPoints},{closed}", "-o", "json");
        bad.Failed(ExitCode.Unhealthy, "unhealthy");
        Assert.Contains("\"healthy\": false", bad.Output, StringComparison.Ordinal);
        (await Tool.RunAsync("health", "--endpoints", $"{closed}", "--timeout", "200ms")).Failed(ExitCode.Unavailable, "unavailable");
    }
}
