using System.Security.Cryptography;
using Membership.Cli.Errors;
using Membership.Client;
using Membership.EndToEnd.Infrastructure;
using Membership.Replication.Offline;
using Membership.State;
using Xunit;

namespace Membership.EndToEnd.Files;

/// <summary>A restore keeps the tokens valid, issues no id twice, and tells watchers about the other history.</summary>
[Collection(RunningCluster.Name)]
[Trait("Category", "Extended")]
public sealed class RestoredHistoryTests(RunningCluster cluster)
{
    [Fact]
    public async Task Another_secret_is_refused_before_anything_is_written()
    {
        await cluster.CreateAsync(JoinRule.Token, "sesame");
        var backup = await SaveAsync();
        var secret = (await cluster.Client.GetClusterStatusAsync()).Require()[0].SecretId!;
        Assert.Equal(secret[..8], (await Tool.RunAsync("snapshot", "inspect", backup)).Value("secret"));

        await using var replicas = HostedReplica.Cluster("a");
        (await RestoreAsync(backup, replicas)).Failed(ExitCode.WrongArgument, "other_secret");
        Assert.False(Directory.Exists(replicas.DataOf("a")));
        Assert.Equal(ExitCode.Ok, (await RestoreAsync(backup, replicas, "--new-secret")).ExitCode);
    }

    [Theory]
    [InlineData(null, 1_000)]
    [InlineData(5U, 0, "--skip-node-ids", "5", "--skip-network-ids", "0")]
    public async Task New_ids_skip_a_margin_and_a_watcher_of_the_old_history_gets_the_present_state(uint? nodes, int networks, params string[] more)
    {
        var (network, node) = await cluster.CreateAsync();
        var backup = await SaveAsync();
        await using var replicas = HostedReplica.Cluster("a");
        Assert.Equal(ExitCode.Ok, (await RestoreAsync(backup, replicas, ["--new-secret", .. more])).ExitCode);
        replicas.StartAll("new");
        await using var client = replicas.Connect("new");
        using var key = Protocol.Signing.NodeKey.FromSeed(RandomNumberGenerator.GetBytes(32));
        var registered = Assert.IsType<Done<NodeRegistration>>(await client.RegisterNodeAsync(key.PublicKey));
        Assert.Equal(node.Id.Value + (nodes ?? RestoreOffsets.OfNodeIds("new")) + 1, registered.Answer.Node.Value);
        var created = (await client.CreateNetworkAsync(new() { Creator = node.Id, Name = "later", JoinRule = JoinRule.Open })).Require();
        Assert.Equal(network.Value + networks + 1, created.Network.Value);

        // No cursor of the old cluster may continue unnoticed, whether it is from before or after the backup, or from a restore far ahead.
        var saved = Backup.Read(backup).State.Revision;
        foreach (var cursor in new[] { 0UL, saved, saved + 1, saved + 2, saved + 1_000_000_000, RestoreOffsets.RevisionAfter(registered.Revision, "other") })
            Assert.IsType<PresentState>(await client.WatchAsync(cursor).FirstAsync());

        // A watcher that names its cluster gets a gap whatever its revision.
        var first = await client.WatchAsync(registered.Revision, new() { HistoryOf = RunningCluster.ClusterId }).FirstAsync();
        Assert.Equal("new", Assert.IsType<PresentState>(first).Cluster);
        Assert.IsType<WatchedEvent>(await client.WatchAsync(registered.Revision, new() { HistoryOf = "new" }).FirstAsync());
    }

    [Fact]
    public async Task Skipped_network_ids_are_issued_when_no_other_id_is_left()
    {
        var (_, node) = await cluster.CreateAsync();
        await using var replicas = HostedReplica.Cluster("a");
        var restored = await RestoreAsync(await SaveAsync(), replicas, "--new-secret", "--skip-network-ids", "65535");
        Assert.Equal(ExitCode.Ok, restored.ExitCode);
        replicas.StartAll("new");
        await using var client = replicas.Connect("new");

        // More networks than the shared cluster has ever deleted.
        var created = await Task.WhenAll(Enumerable.Range(0, 100).Select(i => client.CreateNetworkAsync(
            new() { Creator = node.Id, Name = $"later-{i}", JoinRule = JoinRule.Open })));
        Assert.Equal(100, created.Select(outcome => outcome.Require().Network).Distinct().Count());
    }

    [Fact]
    public async Task An_imported_registry_keeps_its_next_ids()
    {
        await using var replicas = HostedReplica.Cluster("a");
        var (state, backup) = (Path.Combine(SourceTree.Root, "tests", "Membership.Pilot.Tests", "Files", "state-v1-live.json"), cluster.NewPath());
        Assert.Equal(ExitCode.Ok, (await Tool.RunAsync("import", state, "--secret-file", replicas.SecretFile, "--out", backup)).ExitCode);
        Assert.Equal($"{Backup.Read(backup).State.WithClusterId("new").Digest}", (await RestoreAsync(backup, replicas)).Value("digest"));
    }

    [Fact]
    public async Task A_replica_without_a_quorum_gives_a_backup_that_is_marked_as_possibly_stale()
    {
        await using var replicas = HostedReplica.Cluster("a", "b", "c");
        replicas.StartAll("alone", "--bootstrap");
        await replicas.AgreeAsync();
        await replicas.StopAsync("b", "c");
        var file = cluster.NewPath();
        var saved = await replicas.RunAsync("snapshot", "save", file, "--consistency", "stale", "-o", "json");
        Assert.Contains("may lack acknowledged changes", saved.Error, StringComparison.Ordinal);
        Assert.True((saved with { Error = "" }).Document().GetProperty("possibly_stale").GetBoolean());
        (await Tool.RunAsync("snapshot", "verify", file)).Succeeded();
    }

    private static Task<ToolRun> RestoreAsync(string backup, ProcessCluster replicas, params string[] more) => Tool.RunAsync(
    [
        "snapshot", "restore", backup, "--data", replicas.DataOf("a"), "--cluster-id", "new", "--replica-id", "a", "--replicas", replicas.ListOf("a"),
        "--secret-file", replicas.SecretFile, .. more,
    ]);

    private async Task<string> SaveAsync()
    {
        var file = cluster.NewPath();
        (await cluster.RunAsync($"snapshot save {file}")).Succeeded();
        return file;
    }
}
