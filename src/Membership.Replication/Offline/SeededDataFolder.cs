using System.Text;
using Membership.Replication.Storage;
using Membership.State;
using Microsoft.Extensions.Logging.Abstractions;

namespace Membership.Replication.Offline;

/// <summary>Creates a data folder for one of the first replicas of a new cluster. The cluster starts with an existing state.</summary>
internal static class SeededDataFolder
{
    /// <summary>Prepares the new content in a subfolder. Then replaces the old content of the folder with it.</summary>
    /// <param name="layout">The folder. The caller must hold its lock.</param>
    /// <param name="state">The state. It may come from another cluster.</param>
    /// <param name="term">The first term of the new log. It must not be lower than the term of any entry in the state.</param>
    /// <param name="cluster">The new cluster.</param>
    /// <param name="aside">The name of the subfolder for the old content.</param>
    /// <param name="token">Cancels the operation and leaves the folder unchanged.</param>
    public static async Task<FoundedFolder> InstallAsync(
        DataFolderLayout layout, MembershipState state, long term, NewCluster cluster, string aside, CancellationToken token)
    {
        var options = cluster.ToOptions(layout.Path);
        if (state.AppliedIndex == 0) throw new OfflineException(OfflineProblem.FolderEmpty, "No entry was ever applied, so there is no state to start with.");
        var exchange = new FolderExchange(layout);
        exchange.Prepare();
        await WriteAsync(exchange.NewContent, state.WithClusterId(cluster.ClusterId), term, options, token).ConfigureAwait(false);
        exchange.Commit(aside);
        return FoundedFolder.Describe(layout, exchange.Complete(), cluster.ClusterId);
    }

    /// <summary>Writes the new content. It is on the disk when the method returns.</summary>
    public static async Task WriteAsync(
        DataFolderLayout folder, MembershipState state, long term, MembershipReplicaOptions options, CancellationToken token)
    {
        var founders = options.Replicas.Select(replica => replica.RaftEndPoint).ToArray();
        var meta = new FolderMeta(
            FolderMeta.Newest,
            options.ClusterId,
            options.ReplicaId,
            FolderMeta.NewIncarnation(),
            options.SecretId,
            [.. founders.Select(ReplicaAddress.ToText)]);
        DurableFile.Replace(folder.MetaFile, meta.ToBytes());
        await WriteSnapshotAsync(folder, state, token).ConfigureAwait(false);

        // Create the log here. A new replica would start its log with the first entry, but this log continues after the snapshot, in the snapshot's term or
        // a later one.
        LogFolder.CreateAfterSnapshot(folder.LogPath, Math.Max(term, state.AppliedTerm));
        DurableFolder.Flush(folder.LogPath);
        DurableFile.Replace(folder.LogCreatedFile, []);
        var directory = new ReplicaDirectory(options.Self, options.Replicas, folder.ReplicasFile, NullLogger.Instance);
        await ConfigurationStorage.CreateAsync(folder.ConfigurationFile, directory, founders, token).ConfigureAwait(false);
        DurableFolder.Flush(folder.Path);
    }

    private static async Task WriteSnapshotAsync(DataFolderLayout folder, MembershipState state, CancellationToken token)
    {
        using var store = new SnapshotStore(folder.SnapshotPath, state.ClusterId);
        var file = await store.WriteAsync(state, token).ConfigureAwait(false);

        // Publish the snapshot, because the log has none of the entries that the snapshot includes.
        await store.InstallAsync(file, token).ConfigureAwait(false);
    }
}

/// <summary>
/// Replaces the content of a data folder, and moves the old content into a subfolder. The class only renames files and folders. After a crash at any moment,
/// the folder is either unchanged, or no replica starts on it until <see cref="Complete"/> has finished the exchange.
/// </summary>
/// <remarks>
/// Everything stays within the folder, because the folder may be a volume of its own. A volume can be neither renamed nor replaced. The caller must hold the
/// lock of the folder.
/// </remarks>
/// <param name="folder">The data folder.</param>
/// <param name="beforeStep">Called before each rename. Tests use it to simulate a crash.</param>
internal sealed class FolderExchange(DataFolderLayout folder, Action? beforeStep = null)
{
    private const string AsideName = "aside";

    /// <summary>The folder for preparing the new content. A replica ignores it.</summary>
    public DataFolderLayout NewContent { get; } = new(Path.Combine(folder.Path, "founding"));

    /// <summary>True when an earlier exchange was interrupted and must be finished.</summary>
    public bool IsUnfinished => Directory.Exists(CompletedContent.Path);

    /// <summary>The folder with the complete new content. <see cref="Complete"/> moves this content to its place.</summary>
    public DataFolderLayout CompletedContent { get; } = new(folder.UnfinishedPath);

    /// <summary>Creates the empty folder for the new content.</summary>
    public void Prepare()
    {
        if (Directory.Exists(NewContent.Path)) Directory.Delete(NewContent.Path, recursive: true);
        DurableFolder.Create(NewContent.Path);
    }

    /// <summary>Marks the new content as complete. After that, the exchange can be finished, but no longer cancelled.</summary>
    /// <param name="aside">The name of the subfolder for the old content.</param>
    public void Commit(string aside)
    {
        DurableFile.Replace(Path.Combine(NewContent.Path, AsideName), Encoding.UTF8.GetBytes(aside));
        Directory.Move(NewContent.Path, CompletedContent.Path);
        DurableFolder.Flush(folder.Path);
    }

    /// <summary>Finishes the exchange by making the remaining renames.</summary>
    /// <returns>The path of the old content; null when there was none.</returns>
    public string? Complete()
    {
        var name = Path.Combine(CompletedContent.Path, AsideName);
        if (!File.Exists(name))
        {
            // Everything was moved. Only the empty folder is left.
            MarkFinished();
            return null;
        }

        var aside = Path.Combine(folder.Path, File.ReadAllText(name));

        // No replica starts on a folder without its meta file. So the old meta file is moved away first, and the new one is moved in last.
        if (File.Exists(CompletedContent.MetaFile)) MoveAside(folder.MetaFile, aside);
        string[] unused = [folder.AdmissionFile, folder.RemovedFile, folder.DivergedFile, folder.ReplicasFile, folder.EvidencePath];
        foreach (var old in unused) MoveAside(old, aside);
        Exchange(CompletedContent.SnapshotPath, folder.SnapshotPath, aside);
        Exchange(CompletedContent.LogPath, folder.LogPath, aside);
        Exchange(CompletedContent.LogCreatedFile, folder.LogCreatedFile, aside);
        Exchange(CompletedContent.ConfigurationFile, folder.ConfigurationFile, aside);
        Exchange(CompletedContent.MetaFile, folder.MetaFile, aside);
        beforeStep?.Invoke();
        File.Delete(name);
        beforeStep?.Invoke();
        MarkFinished();
        return Directory.Exists(aside) ? aside : null;
    }

    private void MarkFinished()
    {
        Directory.Delete(CompletedContent.Path);
        try
        {
            DurableFolder.Flush(folder.Path);
        }
        catch
        {
            // A crash could bring the subfolder back. So the exchange stays unfinished, and the same command finishes it.
            Directory.CreateDirectory(CompletedContent.Path);
            throw;
        }
    }

    private void Exchange(string made, string place, string aside)
    {
        if (!Path.Exists(made)) return;
        MoveAside(place, aside);
        beforeStep?.Invoke();
        Directory.Move(made, place);
        DurableFolder.FlushParentOf(place);
    }

    private void MoveAside(string path, string aside)
    {
        if (!Path.Exists(path)) return;
        beforeStep?.Invoke();
        DurableFolder.Create(aside);
        Directory.Move(path, Path.Combine(aside, Path.GetFileName(path)));
        DurableFolder.Flush(aside);
        DurableFolder.FlushParentOf(path);
    }
}
