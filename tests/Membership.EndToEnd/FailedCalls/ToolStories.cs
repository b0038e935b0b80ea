using Membership.EndToEnd.Infrastructure;
using Membership.Replication.Offline;
using Xunit;
using static Membership.EndToEnd.FailedCalls.Trial;

namespace Membership.EndToEnd.FailedCalls;

/// <summary>The stories in which the calls of the tool fail. No story names a call.</summary>
internal static class ToolStories
{
    private const string NewClusterId = "new";

    /// <summary>The tool saves a backup over a good one.</summary>
    public static async Task SaveAsync(Trial trial)
    {
        var file = trial.OnDisk("backup");
        await SaveFirstAsync(trial, file);
        var former = Backup.Read(file);
        await trial.ChangeAsync();

        foreach (var image in await trial.RunToolAsync(["snapshot", "save", file, "--yes", .. ConnectionTo(trial.Cluster)]))
        {
            var backup = Backup.Read(image["backup"]);
            if (image.IsDone || backup.Sha256 != former.Sha256) image.AssertOwedIn(backup.State);
        }
    }

    public static async Task RestoreAsync(Trial trial)
    {
        var cluster = trial.Cluster;
        var file = Path.Combine(cluster.Folder, "backup");
        await SaveFirstAsync(trial, file);
        await cluster.StopAllAsync();
        await FoundAsync(trial, "snapshot", "restore", file, "--replica-id", "a", "--replicas", cluster.ListOf("a"), "--secret-file", cluster.SecretFile);
    }

    public static async Task RecoverAsync(Trial trial)
    {
        await ReplicaStories.PrepareFolderAsync(trial);
        await FoundAsync(trial, "recover", "--force-new-cluster", "--yes");
    }

    public static async Task ReplaceSecretAsync(Trial trial)
    {
        var cluster = trial.Cluster;
        var file = trial.OnDisk("secret");
        File.Copy(cluster.SecretFile, file);
        string[][] steps = [["add", file], ["switch", file, .. ConnectionTo(cluster)], ["retire", file, "--yes", .. ConnectionTo(cluster)]];
        foreach (var step in steps)
        {
            cluster.Start("a", ClusterId, ["a"], "--bootstrap", "--secret-file", file);
            await cluster.AgreeAsync();
            await WriteAsync(trial, "secret", ["secret", .. step]);
            await cluster.StopAllAsync();
        }
    }

    public static Task CreateKeyAsync(Trial trial) => WriteAsync(trial, "key", ["node", "keygen", trial.OnDisk("key")]);

    // After a success, the file has its new content. After a failure, it may also have its former content.
    private static async Task WriteAsync(Trial trial, string name, string[] command)
    {
        var before = ContentOf(trial.OnDisk(name));
        var images = await trial.RunToolAsync(command);
        var after = ContentOf(trial.OnDisk(name));
        Assert.NotEqual(before, after);
        foreach (var image in images)
        {
            string[] allowed = image.IsDone ? [after] : [before, after];
            Assert.True(allowed.Contains(ContentOf(image[name])), $"{image[name]} has the wrong content: {ContentOf(image[name])}");
        }
    }

    // The same command finishes what a failure and a power cut have left.
    private static async Task FoundAsync(Trial trial, params string[] command)
    {
        foreach (var image in await trial.RunToolAsync([.. command, "--cluster-id", NewClusterId, "--data", trial.Data]))
        {
            if (!image.IsDone) (await Tool.RunAsync([.. command, "--cluster-id", NewClusterId, "--data", image.Data])).Succeeded();
            await image.AssertStartsAsync(trial.Cluster, NewClusterId, ["a"]);
        }
    }

    private static async Task SaveFirstAsync(Trial trial, string file)
    {
        trial.Cluster.Start("a", ClusterId, ["a"], "--bootstrap");
        await trial.ChangeAsync();
        (await Tool.RunAsync(["snapshot", "save", file, .. ConnectionTo(trial.Cluster)])).Succeeded();
    }

    private static string ContentOf(string file) => File.Exists(file) ? Convert.ToHexString(File.ReadAllBytes(file)) : "none";

    private static string[] ConnectionTo(ProcessCluster cluster) =>
        ["--endpoints", $"{cluster.PortsOf("a").Wire}", "--token-file", cluster.TokenFile, "--timeout", "1m"];
}
