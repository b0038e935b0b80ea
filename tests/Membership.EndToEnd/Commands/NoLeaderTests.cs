using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>Without a leader, stale reads work, and other commands end in time with advice.</summary>
[Trait("Category", "Extended")]
public sealed class NoLeaderTests
{
    [Fact]
    public async Task Stale_reads_work_and_cluster_changes_time_out()
    {
        await using var replicas = HostedReplica.Cluster("a", "b", "c");
        replicas.StartAll("alone", "--bootstrap");
        await replicas.AgreeAsync();
        (await replicas.RunAsync("node", "register", "--public-key", Convert.ToBase64String(new byte[32].Select((_, i) => (byte)i).ToArray()))).Succeeded();
        await replicas.AgreeAsync();
        await replicas.StopAllAsync();
        replicas.Start("a", "alone", replicas.Ids);

        var file = Path.Combine(replicas.Folder, "audit");
        var exported = await Tool.RunUntilOkAsync(() => replicas.RunAsync("audit", "--to", file, "--yes", "--consistency", "stale"));
        Assert.Equal("1", exported.Value("records"));


        // If a change were sent, it would wait for 150 s, and the run would be interrupted before that.
        foreach (var words in new[] { "cluster transfer-leader", "cluster remove c --yes" })
            (await replicas.RunAsync([.. words.Split(' '), "--timeout", "500ms"])).Failed(ExitCode.Unavailable, "unavailable");
    }

    [Fact]
    public async Task New_replica_can_be_added_through_its_own_endpoint()
    {
        await using var replicas = HostedReplica.Cluster("a", "b");
        replicas.Start("b", "joining", replicas.Ids);
        var b = replicas.PortsOf("b");
        string[] add = ["cluster", "add", "b", $"{b.Raft}", $"{b.Peer}", "--token-file", replicas.TokenFile, "--endpoints", $"{b.Wire}"];
        var alone = await Wait.ForAsync(
            () => Tool.RunAsync([.. add, "--timeout", "500ms"]),
            run => run.Error.Contains("add a running voter", StringComparison.Ordinal),
            "b to report that it is alone");
        alone.Failed(ExitCode.Unavailable, "unavailable");

        replicas.Start("a", "joining", ["a"], "--bootstrap");
        Assert.Equal("b", (await Tool.RunUntilOkAsync(() => Tool.RunAsync(add))).Value("replica"));
        await replicas.AgreeAsync();
    }
}
