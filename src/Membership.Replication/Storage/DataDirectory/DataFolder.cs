using System.Text.Json;
using Membership.Replication.Log;

namespace Membership.Replication.Storage;

/// <summary>
/// The data folder of one replica. Only one process can open it at a time. The owner of the folder is compared with the replica's options before any other file
/// in the folder is used.
/// </summary>
internal sealed class DataFolder : IDisposable
{
    // The error codes for a file that another process has open, on Windows, macOS and Linux.
    private static readonly int[] InUse = OperatingSystem.IsWindows() ? [32, 33] : OperatingSystem.IsMacOS() ? [35] : [11];

    private readonly FileStream _lock;

    private readonly DataFolderLayout _layout;

    private DataFolder(DataFolderLayout layout, FileStream heldLock)
    {
        _layout = layout;
        _lock = heldLock;
    }

    /// <summary>The full path.</summary>
    public string Path => _layout.Path;

    /// <summary>The owner of the folder; null while the folder is empty.</summary>
    public FolderMeta? Meta { get; private set; }

    /// <inheritdoc cref="DataFolderLayout.LogPath"/>
    public string LogPath => _layout.LogPath;

    /// <inheritdoc cref="DataFolderLayout.SnapshotPath"/>
    public string SnapshotPath => _layout.SnapshotPath;

    /// <inheritdoc cref="DataFolderLayout.ConfigurationFile"/>
    public string ConfigurationFile => _layout.ConfigurationFile;

    /// <inheritdoc cref="DataFolderLayout.AdmissionFile"/>
    public string AdmissionFile => _layout.AdmissionFile;

    /// <inheritdoc cref="DataFolderLayout.DivergedFile"/>
    public string DivergedFile => _layout.DivergedFile;

    /// <inheritdoc cref="DataFolderLayout.EvidencePath"/>
    public string EvidencePath => _layout.EvidencePath;

    /// <inheritdoc cref="DataFolderLayout.ReplicasFile"/>
    public string ReplicasFile => _layout.ReplicasFile;

    /// <summary>A file that is written and deleted to test whether the disk accepts writes.</summary>
    public string ProbeFile => System.IO.Path.Combine(Path, "probe");

    /// <summary>True when a log was created in the folder.</summary>
    public bool HasLog => Directory.Exists(LogPath);

    /// <summary>Creates the folder if necessary, locks it, and checks its owner.</summary>
    /// <exception cref="DataFolderException">The folder is in use, damaged, or belongs to another replica.</exception>
    public static DataFolder Open(string path, string clusterId, string replicaId, string? secretId, string? otherSecretId, bool isReader)
    {
        var layout = new DataFolderLayout(System.IO.Path.GetFullPath(path));
        var folder = new DataFolder(layout, Lock(layout));
        try
        {
            folder.CheckFinished();
            folder.Meta = folder.ReadMeta();
            var takesSecret = secretId is not null && folder.Meta is { } found
                && (found.SecretId is null || found.SecretId == otherSecretId || folder.HasNeverVoted);
            if (takesSecret) folder.Meta = folder.Meta! with { SecretId = secretId };
            if (folder.Meta is { } meta) Check(meta, clusterId, replicaId, secretId, layout.Path);
            else folder.CheckEmpty();
            folder.CheckLog();
            folder.CheckNotRemoved();
            folder.CheckRole(isReader);
            folder.UpgradeFormat(takesSecret);
            return folder;
        }
        catch
        {
            folder.Dispose();
            throw;
        }
    }

    /// <summary>Writes the file that identifies the owner of the folder. Other replicas cannot use the folder after that.</summary>
    public void WriteMeta(FolderMeta meta)
    {
        DurableFile.Replace(_layout.MetaFile, meta.ToBytes());
        Meta = meta;
    }

    /// <summary>Records that the log exists, so that the folder is refused if the log is lost later. Must be called before the first vote.</summary>
    public void MarkLogCreated()
    {
        if (!File.Exists(_layout.LogCreatedFile)) DurableFile.Replace(_layout.LogCreatedFile, []);
    }

    /// <summary>Records that the cluster has removed this replica. The folder is refused until it is emptied.</summary>
    public void MarkRemoved() => DurableFile.Replace(_layout.RemovedFile, []);

    /// <summary>
    /// Moves files into a subfolder when the replica has lost its state and cannot use these files. The replica gets a new incarnation and no vote, because it
    /// may have acknowledged entries that are now lost.
    /// </summary>
    /// <returns>The path of the subfolder.</returns>
    public string MoveContentAside()
    {
        var aside = DurableFolder.Create(System.IO.Path.Combine(Path, $"lost-{Meta!.Incarnation:x16}"));
        WriteMeta(Meta with { Incarnation = FolderMeta.NewIncarnation(), Founders = null });
        // Move the files that give a vote first and the snapshots last. After a crash in between, the replica either has no vote, or detects again that its
        // snapshots are lost.
        foreach (var path in new[] { ConfigurationFile, AdmissionFile, _layout.LogCreatedFile, LogPath, SnapshotPath }.Where(System.IO.Path.Exists))
        {
            Directory.Move(path, System.IO.Path.Combine(aside, System.IO.Path.GetFileName(path)));
            DurableFolder.Flush(Path);
        }

        return aside;
    }

    /// <inheritdoc/>
    public void Dispose() => _lock.Dispose();

    /// <summary>Creates the folder if necessary and locks it for this process.</summary>
    /// <exception cref="DataFolderException">Another process uses the folder, or the folder cannot be written.</exception>
    /// <exception cref="ReplicaFaultException">The disk is full.</exception>
    public static FileStream Lock(DataFolderLayout layout)
    {
        try
        {
            DurableFolder.Create(layout.Path);
            return new(layout.LockFile, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException e) when (InUse.Contains(e.HResult & 0xffff))
        {
            throw new DataFolderException(DataFolderProblem.Locked, layout.Path, "another process has it open. Stop that process first.", e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw DataFolderException.ForFile(e, layout.Path);
        }
    }

    private static void Check(FolderMeta meta, string clusterId, string replicaId, string? secretId, string path)
    {
        if (meta.Format > FolderMeta.Newest)
        {
            throw new DataFolderException(
                DataFolderProblem.NewerFormat,
                path,
                $"it has format {meta.Format}, this version of the library supports up to {FolderMeta.Newest}. Use a newer version.");
        }

        if (meta.ClusterId != clusterId)
        {
            throw new DataFolderException(
                DataFolderProblem.OtherCluster, path, $"it belongs to cluster '{meta.ClusterId}', not to '{clusterId}'.");
        }

        if (meta.ReplicaId != replicaId)
        {
            throw new DataFolderException(
                DataFolderProblem.OtherReplica, path, $"it belongs to replica '{meta.ReplicaId}', not to '{replicaId}'.");
        }

        if (meta.SecretId != secretId)
        {
            throw new DataFolderException(
                DataFolderProblem.OtherSecret,
                path,
                $"it was last used with the cluster secret '{meta.SecretId}', but the replica has {(secretId is null ? "none" : $"'{secretId}'")}. "
                + "Start it with a file that has its last secret. To change the secret, begin with 'membership secret add'.");
        }
    }

    // True when the replica never had a vote. In that case nothing in the folder was created with a secret yet, so the secret can still be corrected.
    private bool HasNeverVoted => Meta is { Founders: null, FoundedWith: null } && !File.Exists(ConfigurationFile) && !File.Exists(AdmissionFile);

    // Writes the number of the current format. Older versions refuse a folder with this number, because they would misread files with a checksum. Then flushes
    // the folder, because a process that was killed may have renamed files without flushing the folder.
    private void UpgradeFormat(bool hasChanged)
    {
        if (Meta is { Format: < FolderMeta.Newest } || hasChanged) WriteMeta(Meta! with { Format = FolderMeta.Newest });
        DurableFolder.Flush(Path);
    }

    private FolderMeta? ReadMeta()
    {
        if (!File.Exists(_layout.MetaFile)) return null;
        try
        {
            return FolderMeta.Parse(File.ReadAllBytes(_layout.MetaFile));
        }
        catch (JsonException e)
        {
            throw DataFolderException.ForDamaged(_layout.MetaFile, $"it cannot be read: {e.Message.TrimEnd('.')}", e);
        }
    }

    private void CheckFinished()
    {
        if (!Directory.Exists(_layout.UnfinishedPath)) return;
        throw new DataFolderException(
            DataFolderProblem.Unfinished, Path, "a restore or a recovery into it was interrupted. Run the same command again.");
    }

    private void CheckEmpty()
    {
        if (_layout.IsEmpty) return;
        throw DataFolderException.ForDamaged(_layout.MetaFile, "it is missing, so the owner of the folder is unknown");
    }

    private void CheckLog()
    {
        if (!File.Exists(_layout.LogCreatedFile) || LogFolder.Exists(LogPath)) return;
        throw new DataFolderException(
            DataFolderProblem.Damaged,
            Path,
            $"its file 'log/{LogFolder.FormatFile}': it is missing or empty, so the log is lost, with the replica's vote and its acknowledged entries. "
            + LogOpenException.AfterDamage);
    }

    // A voter that ran as a reader would be missing from elections. A reader's log has no record of votes.
    private void CheckRole(bool isReader)
    {
        if (Meta is null || Meta.IsReader == isReader) return;
        var (owner, wanted) = isReader ? ("voter", "reader") : ("reader", "voter");
        throw new DataFolderException(
            DataFolderProblem.OtherRole,
            Path,
            $"it belongs to a {owner}, but the replica was started as a {wanted}. Correct the option Reader, or remove the replica and empty the folder.");
    }

    private void CheckNotRemoved()
    {
        if (!File.Exists(_layout.RemovedFile)) return;
        throw new DataFolderException(
            DataFolderProblem.Removed, Path, "the cluster has removed this replica. Empty the folder before you add the replica again.");
    }
}

/// <summary>The paths of the files in a data folder.</summary>
/// <param name="Path">The full path of the folder.</param>
internal sealed record DataFolderLayout(string Path)
{
    /// <summary>The file that a process holds open while it uses the folder.</summary>
    public string LockFile => In("lock");

    /// <summary>The file that describes the owner of the folder.</summary>
    public string MetaFile => In("meta");

    /// <summary>The folder of the log.</summary>
    public string LogPath => In("log");

    /// <summary>
    /// A file that exists from the creation of the log on. Without it, a lost log would look like one that was never created, and the replica could vote
    /// twice in a term.
    /// </summary>
    public string LogCreatedFile => In("log-begun");

    /// <summary>The folder of the snapshots.</summary>
    public string SnapshotPath => In("snapshots");

    /// <summary>The file of the cluster's configuration.</summary>
    public string ConfigurationFile => In("configuration");

    /// <summary>The file with the log index after which a configuration can give this replica a vote.</summary>
    public string AdmissionFile => In("admission");

    /// <summary>The file that marks the state as different from the majority's state.</summary>
    public string DivergedFile => In("diverged");

    /// <summary>The folder for states that differed from the majority's state. They are kept for analysis.</summary>
    public string EvidencePath => In("evidence");

    /// <summary>The file with the addresses of other replicas.</summary>
    public string ReplicasFile => In("replicas");

    /// <summary>The file that exists when the cluster has removed the replica.</summary>
    public string RemovedFile => In("removed");

    /// <summary>The folder with the files of an unfinished restore or recovery.</summary>
    public string UnfinishedPath => In("founded");

    /// <summary>True when the folder contains none of a replica's main files.</summary>
    public bool IsEmpty => !new[] { MetaFile, LogPath, ConfigurationFile, SnapshotPath }.Any(System.IO.Path.Exists);

    private string In(string name) => System.IO.Path.Combine(Path, name);
}
