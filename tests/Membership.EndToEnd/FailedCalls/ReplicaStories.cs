using Membership.EndToEnd.Infrastructure;
using Membership.Replication.Offline;
using Membership.Replication.Storage;
using Xunit;
using static Membership.EndToEnd.FailedCalls.Trial;

namespace Membership.EndToEnd.FailedCalls;

/// <summary>The stories in which the calls of the replica <c>a</c> fail. No story names a call.</summary>
internal static class ReplicaStories
{
    // Two such changes cause a snapshot, and three fill a file of the log.
    private const int LargeBytes = 40_000;

    public static async Task FoundWithOthersAsync(Trial trial)
    {
        var cluster = trial.Cluster;
        trial.StartTraced(cluster.Ids, "--bootstrap");
        await JoinFoundingAsync(cluster);
        await cluster.StopAsync("c");
        await trial.ChangeAsync();
        await AssertStartsAsync(trial, cluster.Ids, "--bootstrap");
    }

    /// <summary>Only two voters run, and each leads once. So the replica votes for itself and for the other one.</summary>
    public static async Task VoteAsync(Trial trial)
    {
        var cluster = trial.Cluster;
        cluster.Start("a", ClusterId, cluster.Ids, "--bootstrap", "--data", trial.Data);
        await JoinFoundingAsync(cluster);
        await cluster.StopAllAsync();

        trial.StartTraced(cluster.Ids);
        cluster.Restart("b");
        await using var client = cluster.Connect(ClusterId, "a", "b");
        await trial.ChangeAsync();
        foreach (var leader in cluster.Running)
        {
            await Wait.ForAsync(() => client.TransferLeadershipAsync(leader), outcome => outcome.Code == Code.Ok, $"{leader} to lead");
            await trial.ChangeAsync();
        }

        await AssertStartsAsync(trial, cluster.Ids);
    }

    /// <summary>The replica founds a cluster alone, takes snapshots, and compacts its log.</summary>
    public static async Task TakeSnapshotsAsync(Trial trial)
    {
        trial.StartTraced(["a"], "--bootstrap");
        do await trial.ChangeAsync(LargeBytes);
        while (File.Exists(LogSegment.FileOf(Path.Combine(trial.Data, "log"), 1)));

        await AssertStartsAsync(trial, ["a"], "--bootstrap");
    }

    /// <summary>A cluster whose log is compacted adds the replica as its second voter.</summary>
    public static async Task ReceiveSnapshotAsync(Trial trial)
    {
        var cluster = trial.Cluster;
        cluster.Start("b", ClusterId, ["b"], "--bootstrap");
        do await trial.ChangeElsewhereAsync(LargeBytes);
        while (Directory.GetFiles(cluster.DataOf("b"), "published-*", SearchOption.AllDirectories) is []);

        trial.StartTraced(["a", "b"]);
        await cluster.WaitForAsync(_ => true, "the new replica");
        await cluster.AddAsync("a");
        await trial.ChangeAsync();
        await AssertStartsAsync(trial, ["a", "b"]);
    }

    /// <summary>The replica replaces its only backup with a newer one, and writes a snapshot for the tool.</summary>
    public static async Task BackUpAsync(Trial trial)
    {
        await PrepareFolderAsync(trial);
        var backups = Directory.CreateDirectory(trial.OnDisk("backups")).FullName;
        var former = Backup.Write(Survivor.Examine(trial.Data).Replay.State, Path.Combine(backups, $"{ClusterId}.a.20200101T000000Z.snapshot"));

        trial.StartTraced(["a"], "--backups", backups, "--backup-every", "2s", "--backups-kept", "1");
        await Tool.RunUntilOkAsync(() => trial.Cluster.RunAsync("snapshot", "save", Path.Combine(trial.Cluster.Folder, "saved")));
        await Wait.UntilAsync(() => !File.Exists(former.Path), "a newer backup");
        foreach (var image in await AssertStartsAsync(trial, ["a"]))
        {
            var files = Directory.GetFiles(image["backups"], "*.snapshot");
            Assert.NotEmpty(files);
            Assert.All(files, file => image.AssertOwedIn(Backup.Read(file).State));
        }
    }

    /// <summary>The replica starts with a new secret in use. After that, the former secret is retired.</summary>
    public static async Task TakeSecretAsync(Trial trial)
    {
        var file = trial.Cluster.SecretFile;
        (await Tool.RunAsync("secret", "add", file)).Succeeded();
        trial.Cluster.Start("a", ClusterId, ["a"], "--bootstrap", "--data", trial.Data);
        await trial.Cluster.AgreeAsync();
        await trial.ChangeAsync();
        (await trial.Cluster.RunAsync("secret", "switch", file)).Succeeded();
        await trial.Cluster.StopAllAsync();

        trial.StartTraced(["a"]);
        await trial.ChangeAsync();
        var retired = $"{file}.retired";
        await File.WriteAllLinesAsync(retired, File.ReadLines(file).Take(1));
        foreach (var image in await trial.StopAsync())
            await image.AssertStartsAsync(trial.Cluster, ClusterId, ["a"], "--secret-file", image.IsDone ? retired : file);
    }

    /// <summary>Leaves the data folder of a stopped cluster of one, with a change.</summary>
    public static async Task PrepareFolderAsync(Trial trial)
    {
        trial.Cluster.Start("a", ClusterId, ["a"], "--bootstrap", "--data", trial.Data);
        await trial.Cluster.AgreeAsync();
        await trial.ChangeAsync();
        await trial.Cluster.StopAllAsync();
    }

    private static async Task JoinFoundingAsync(ProcessCluster cluster)
    {
        cluster.Start("b", ClusterId, cluster.Ids, "--bootstrap");
        cluster.Start("c", ClusterId, cluster.Ids, "--bootstrap");
        await cluster.AgreeAsync();
    }

    private static async Task<IReadOnlyList<Image>> AssertStartsAsync(Trial trial, IReadOnlyList<string> list, params string[] more)
    {
        var images = await trial.StopAsync();
        foreach (var image in images) await image.AssertStartsAsync(trial.Cluster, ClusterId, list, more);
        return images;
    }
}
