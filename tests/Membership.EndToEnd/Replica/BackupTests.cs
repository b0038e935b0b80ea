using Membership.EndToEnd.Infrastructure;
using Membership.Protocol.Signing;
using Membership.Replication;
using Membership.Replication.Offline;
using Membership.Server.Backups;
using Membership.Server.Settings;
using Membership.State;
using Microsoft.Extensions.Configuration;
using Xunit;

namespace Membership.EndToEnd.Replica;

/// <summary>Scheduled backups of a replica.</summary>
public sealed class BackupTests
{
    private static readonly string[] EachSecond = ["--backup-every", "1s", "--backups-kept", "2", "--bootstrap"];

    [Fact]
    public async Task Newest_backups_are_kept_and_valid()
    {
        await using var replicas = HostedReplica.Cluster("a");
        var folder = Path.Combine(replicas.Folder, "backups");
        Directory.CreateDirectory(folder);
        string[] others = ["ops.b.20200101T000000Z.snapshot", "ops.a.notes.snapshot", "readme"];
        File.WriteAllText(Path.Combine(folder, "ops.a.20200101T000000Z.snapshot.1.tmp"), "a half");
        replicas.StartAll("ops", ["--backups", folder, .. EachSecond]);
        await Wait.ForAsync(Saved, files => files.Length > 0, "a backup");

        // These files would have kept the replica from founding the cluster.
        foreach (var other in others) File.WriteAllText(Path.Combine(folder, other), "another's");
        var first = (await Saved())[^1];
        var last = await Wait.ForAsync(Saved, files => files.Length == 2 && !files.Contains(first), "two newer backups");
        await replicas.StopAllAsync();
        Assert.Equal(others.Order(StringComparer.Ordinal), Directory.GetFiles(folder).Select(file => Path.GetFileName(file)!).Where(others.Contains).Order(StringComparer.Ordinal));
        Assert.Empty(Directory.GetFiles(folder, "*.tmp"));
        foreach (var file in await Saved()) (await Tool.RunAsync("snapshot", "verify", file)).Succeeded();
        Assert.NotEmpty(last);

        Task<string[]> Saved() => Task.FromResult<string[]>([.. Directory.GetFiles(folder, "ops.a.2*Z.snapshot").Order(StringComparer.Ordinal)]);
    }

    [Trait("Category", "Slow")]
    [Fact]
    public async Task Failed_backup_is_logged_and_retried()
    {
        await using var replicas = HostedReplica.Cluster("a", "b", "c");
        var folder = Path.Combine(replicas.Folder, "backups");
        File.WriteAllText(folder, "a file in the place of the folder");
        string[] more = ["--backups", folder, .. EachSecond];
        replicas.Start("a", "ops", replicas.Ids, more);
        await replicas.LoggedAsync("a", "No backup could be saved", "No leader");
        replicas.Start("b", "ops", replicas.Ids, "--bootstrap");
        replicas.Start("c", "ops", replicas.Ids, "--bootstrap");
        await replicas.LoggedAsync("a", "No backup could be saved", "already exists");
        File.Delete(folder);
        await Wait.UntilAsync(() => Directory.Exists(folder) && Directory.GetFiles(folder, "ops.a.*Z.snapshot").Length > 0, "a backup");
    }

    [Fact]
    public async Task Retention_deletes_only_superseded_backups()
    {
        await using var own = HostedReplica.Cluster("a");
        await using var other = HostedReplica.Cluster("a");
        var (first, foreign) = (await GrowAsync(own), await GrowAsync(other));
        var (second, third) = (await GrowAsync(own), await GrowAsync(own));
        var backups = new BackupFolder(Path.Combine(own.Folder, "backups"), "ops", "a");

        // A clock was ahead for 2099, and behind for 2002.
        foreach (var (year, state) in new[] { (2000, foreign), (2001, third), (2002, second), (2010, first), (2020, second), (2099, second) })
            backups.Save(state, At(year));
        File.WriteAllText(Path.Combine(backups.Path, "ops.a.19990101T000000Z.snapshot"), "a later format");
        Assert.Equal(["2001", "2000", "1999"], backups.Prune(kept: 2, second, At(2026)).Select(YearOf));
        Assert.Equal(["1999", "2000", "2001", "2002", "2020"], Directory.GetFiles(backups.Path).Select(YearOf).Order());
        Assert.Equal(At(2020), backups.NewestAt(At(2026)));

        static DateTimeOffset At(int year) => new(year, 1, 1, 0, 0, 0, TimeSpan.Zero);
        static string YearOf(string file) => Path.GetFileName(file)[6..10];
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task No_empty_cluster_is_founded_beside_its_backups(bool isReadable)
    {
        await using var lost = HostedReplica.Cluster("a");
        var folder = Path.Combine(lost.Folder, "backups");
        new BackupFolder(folder, "ops", "a").Save(await GrowAsync(lost), DateTimeOffset.UtcNow);
        if (!isReadable) await File.WriteAllTextAsync(Assert.Single(Directory.GetFiles(folder)), "a later format");
        await lost.StopAllAsync();
        await using var alone = new HostedReplica(
            ["--id", "a", "--cluster", "ops", "--replicas", lost.ListOf("a"), "--data", lost.DataOf("empty"), "--bootstrap", "--backups", folder]);
        Assert.Equal(ReplicaExitCode.NeedsOperator, await alone.Exit.WaitAsync(Wait.Limit));
    }

    [Trait("Category", "Slow")]
    [Fact]
    public async Task One_replica_beside_backups_keeps_the_others_from_founding_but_can_be_added()
    {
        await using var replicas = HostedReplica.Cluster("a", "b", "c");
        replicas.StartAll("ops", "--bootstrap");
        var folder = Path.Combine(replicas.Folder, "backups");
        new BackupFolder(folder, "ops", "b").Save(await GrowAsync(replicas), DateTimeOffset.UtcNow);
        await LoseAsync("a");
        await Tool.RunUntilOkAsync(() => replicas.RunAsync("cluster", "replace", "a"));
        await replicas.AgreeAsync();

        await LoseAsync("a", "b", "c");
        await replicas.LoggedAsync("a", "Cannot bootstrap an empty cluster 'ops' because it has the backup");
        await replicas.LoggedAsync("b", "report an empty data folder: a.");
        await replicas.LoggedAsync("c", "report an empty data folder: a.");

        async Task LoseAsync(params string[] ids)
        {
            await replicas.StopAsync(ids);
            foreach (var id in ids)
            {
                replicas.Wipe(id);
                replicas.Start(id, "ops", replicas.Ids, id == "a" ? ["--bootstrap", "--backups", folder] : ["--bootstrap"]);
            }
        }
    }

    [Theory]
    [InlineData("--backup-every=0h", "backup-every: '0h' is not a time")]
    [InlineData("--backup-every=6", "backup-every: '6' is not a time")]
    [InlineData("--backup-every=h", "backup-every: 'h' is not a time")]
    [InlineData("--backup-every=367d", "backup-every: '367d' is not a time")]
    [InlineData("--backup-every=99999999999999999999d", "backup-every: '99999999999999999999d' is not a time")]
    [InlineData("--backups-kept=0", "backups-kept: '0' is not a positive number")]
    [InlineData("--backups-kept=all", "backups-kept: 'all' is not a positive number")]
    [InlineData("--backups-kept=7", "backups: missing")]
    public void Wrong_setting_is_reported(string argument, string expected)
    {
        var settings = ReplicaSettings.Collect([argument], new ConfigurationBuilder().Build());
        Assert.StartsWith(expected, Assert.Throws<FormatException>(() => BackupPlan.Make(settings)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Folder_is_the_only_required_setting()
    {
        var settings = ReplicaSettings.Collect(["--backups", "/srv/backups"], new ConfigurationBuilder().Build());
        Assert.Equal(new(Path.GetFullPath("/srv/backups"), TimeSpan.FromHours(6), 28), BackupPlan.Make(settings));
    }

    // Registers a node, and returns the state. A single replica is started first, unless it has run.
    private static async Task<MembershipState> GrowAsync(ProcessCluster replicas)
    {
        if (replicas.Ids.Count == 1 && !Directory.Exists(replicas.DataOf("a"))) replicas.StartAll("ops", "--bootstrap");
        await replicas.AgreeAsync();
        using var key = NodeKey.Create(new byte[NodeKey.SeedBytes]);
        (await replicas.RunAsync("node", "register", "--public-key", $"{key.PublicKey}")).Succeeded();
        var file = Path.Combine(replicas.Folder, "saved");
        (await replicas.RunAsync("snapshot", "save", file, "--yes")).Succeeded();
        return Backup.Read(file).State;
    }
}
