using Membership.Cli.Errors;
using Membership.Client;
using Membership.EndToEnd.Infrastructure;
using Membership.Replication.Offline;
using Xunit;

namespace Membership.EndToEnd.Files;

/// <summary>Restores a backup into a new cluster.</summary>
[Collection(RunningCluster.Name)]
public sealed class BackupTests(RunningCluster cluster)
{
    [Fact]
    [RunsCommand("snapshot restore")]
    public async Task Restore_into_a_new_cluster()
    {
        var (network, _) = await cluster.CreateAsync(JoinRule.Token, "sesame");
        var node = await cluster.RegisterAsync();
        var key = (await cluster.RunAsync($"join-key create {network}")).Value("key_id");
        var file = cluster.NewPath();
        (await cluster.RunAsync($"snapshot save {file}")).Succeeded();
        await using var replicas = HostedReplica.Cluster("a", "b", "c");
        File.Copy(Path.Combine(cluster.Folder, "secret"), replicas.SecretFile, overwrite: true);
        var first = (await RestoreAsync("a", "new")).Succeeded();
        Assert.InRange(ulong.Parse(first.Value("revision"), null), 1_000_000_000_000UL, 65_000_000_000_000UL);
        var second = (await RestoreAsync("b", "new", "-o", "json")).Document();
        Assert.Equal(first.Value("digest"), second.GetProperty("digest").GetString());
        Assert.Matches("(?s)suspensions.*peer rules.*numbers", $"{second.GetProperty("revived")}");
        Assert.Contains($"join-key revoke {network} {key}'", $"{second.GetProperty("revived")}", StringComparison.Ordinal);
        Assert.Contains("kicked", first.Output, StringComparison.Ordinal);
        Assert.Contains($"issuer new instead of {RunningCluster.ClusterId}", $"{second.GetProperty("peers")}", StringComparison.Ordinal);
        (await RestoreAsync("b", "new")).Failed(ExitCode.FileFailed, "folder_not_empty");
        (await RestoreAsync("c", RunningCluster.ClusterId, "--yes")).Failed(ExitCode.WrongArgument, "wrong_argument");
        (await RestoreAsync("c", "NOT AN ID")).Failed(ExitCode.WrongArgument, "wrong_argument");
        (await RestoreAsync("d", "new")).Failed(ExitCode.WrongArgument, "wrong_argument");
        (await RestoreAsync("c", "new")).Succeeded();

        replicas.StartAll("new");
        var (statuses, backup) = (await replicas.AgreeAsync(), Backup.Read(file).State);
        var (digest, revision, time) = Assert.Single(statuses.Select(status => (status.Digest, status.Revision, status.ClusterTime)).Distinct());
        Assert.Equal(first.Value("revision"), $"{revision}");

        // The digest covers cluster time, which the leader advances if the start has taken a minute.
        Assert.True(digest == first.Value("digest") || time > backup.ClusterTime, $"{digest} at {time}, and the backup at {backup.ClusterTime}");

        // The new cluster has the old secret, so old tokens are still valid. The audit trail continues, too.
        await using var client = replicas.Connect("new");
        (await client.JoinNetworkAsync(node.Id, network, "sesame")).Require();
        var export = cluster.NewPath();
        (await replicas.RunAsync("audit", "--to", export)).Succeeded();
        (await Tool.RunAsync("audit", "verify", export, "--backup", file)).Succeeded();
        Assert.Equal(backup.NodeCount, int.Parse(first.Value("nodes"), null));

        Task<ToolRun> RestoreAsync(string id, string into, params string[] more) => Tool.RunAsync(
        [
            "snapshot", "restore", file, "--data", replicas.DataOf(id), "--cluster-id", into, "--replica-id", id, "--replicas", replicas.ListOf(replicas.Ids),
            "--secret-file", replicas.SecretFile, .. more,
        ]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restore_without_the_right_secret_needs_an_explicit_step(bool hasOtherSecret)
    {
        var (network, _) = await cluster.CreateAsync();
        (await cluster.RunAsync($"join-key create {network}")).Succeeded();
        var file = cluster.NewPath();
        (await cluster.RunAsync($"snapshot save {file}")).Succeeded();
        await using var replicas = HostedReplica.Cluster("a");
        string[] secret = hasOtherSecret ? ["--secret-file", replicas.SecretFile] : [];
        string[] restore =
            ["snapshot", "restore", file, "--data", replicas.DataOf("a"), "--cluster-id", "new", "--replica-id", "a", "--replicas", replicas.ListOf("a")];

        var refused = (await Tool.RunAsync([.. restore, .. secret])).Failed(ExitCode.WrongArgument, "other_secret");

        Assert.Matches(@"\d+ join keys and network tokens need the secret [0-9a-f]{8}….*--secret-file.*--new-secret", refused.Error);
        Assert.False(Directory.Exists(replicas.DataOf("a")));
        var restored = await Tool.RunAsync([.. restore, .. secret, "--new-secret"]);
        Assert.Equal(ExitCode.Ok, restored.ExitCode);
        Assert.Contains("join keys and network tokens stop working", restored.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Recovery_does_not_ask_for_a_secret_that_was_given_up()
    {
        var (network, _) = await cluster.CreateAsync(JoinRule.Token, "sesame");
        (await cluster.RunAsync($"join-key create {network}")).Succeeded();
        var file = cluster.NewPath();
        (await cluster.RunAsync($"snapshot save {file}")).Succeeded();
        await using var replicas = HostedReplica.Cluster("a");
        var restored = await Tool.RunAsync(
            "snapshot", "restore", file, "--data", replicas.DataOf("a"), "--cluster-id", "second", "--replica-id", "a", "--replicas", replicas.ListOf("a"),
            "--secret-file", replicas.SecretFile, "--new-secret");
        Assert.Equal(ExitCode.Ok, restored.ExitCode);
        Assert.DoesNotContain("join-key revoke", restored.Output, StringComparison.Ordinal);
        var recovered = await Tool.RunAsync("recover", "--force-new-cluster", "--data", replicas.DataOf("a"), "--cluster-id", "third", "--yes", "-o", "json");
        Assert.Contains("issuer third instead of second", $"{recovered.Document().GetProperty("peers")}", StringComparison.Ordinal);
    }
}
