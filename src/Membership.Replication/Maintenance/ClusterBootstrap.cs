using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Maintenance;

/// <summary>
/// Prepares an empty data folder at the first start. If the options list only this replica, this class gives the replica its vote. When several replicas
/// found a cluster together, <see cref="JointBootstrap"/> gives them their votes. In all other cases a replica with an empty folder has no vote, because it
/// may have acknowledged entries that were lost with an earlier folder.
/// </summary>
internal sealed class ClusterBootstrap(
    DataFolder folder, MembershipReplicaOptions options, ReplicaDirectory directory, Func<Action, RaftListener> listen, TimeProvider clock, ILogger logger)
{
    /// <summary>Prepares the folder. Does nothing if the folder is already prepared.</summary>
    /// <param name="incarnation">The random number that identifies an empty folder from now on.</param>
    /// <param name="token">Cancels the preparation.</param>
    /// <exception cref="DataFolderException">The folder is empty, the options list no other replica, and <c>Bootstrap</c> is not set.</exception>
    public async Task CompleteAsync(ulong incarnation, CancellationToken token)
    {
        if (folder.Meta is null) folder.WriteMeta(await DecideAsync(incarnation, token).ConfigureAwait(false));
        else if (File.Exists(folder.ConfigurationFile)) BootstrapWarnings.OnExistingCluster(options, logger);

        // The configuration is written after the meta file and before the log. After a crash between these writes, the next start writes the configuration.
        if (folder.Meta!.Founders is { } founders && !folder.HasLog)
            await ConfigurationStorage.CreateAsync(folder.ConfigurationFile, directory, founders.Select(ReplicaAddress.ParseEndPoint), token).ConfigureAwait(false);
    }

    private async Task<FolderMeta> DecideAsync(ulong incarnation, CancellationToken token)
    {
        var isAlone = options.Replicas.Count == 1;
        if (isAlone && !options.Bootstrap)
        {
            throw new DataFolderException(
                DataFolderProblem.Empty,
                folder.Path,
                "it is empty, and there is no other replica to fetch the state from. If the cluster has run before, mount its volume or restore a backup. "
                + "To create a new cluster, pass --Membership:Bootstrap=true, or --bootstrap to the server, on the first start only. "
                + "Bootstrap is ignored in a settings file.");
        }

        var founds = isAlone && !await IsCalledAsync(token).ConfigureAwait(false);
        if (founds && options.FoundingObstacle is { } obstacle) throw new DataFolderException(DataFolderProblem.Empty, folder.Path, $"it is empty. {obstacle}");
        if (options is { Bootstrap: false, Reader: false } || (isAlone && !founds)) logger.FolderEmpty();
        if (founds) logger.FoundsAlone(options.ClusterId, folder.Path);
        if (founds) BootstrapWarnings.OnCreatedCluster(options, folder, logger);
        else if (isAlone) BootstrapWarnings.OnExistingCluster(options, logger);
        string[]? founders = founds ? [options.Self.RaftAddress] : null;
        return new(FolderMeta.Newest, options.ClusterId, options.ReplicaId, incarnation, options.SecretId, founders) { IsReader = options.Reader };
    }

    // Returns whether another replica connects to the Raft port of this one. The options may list only this replica although its cluster has grown. In that
    // case the other voters connect to this replica. A leader does so within an election timeout.
    private async Task<bool> IsCalledAsync(CancellationToken token)
    {
        if (options.FoundingPause == TimeSpan.Zero) return false;
        var called = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var listener = listen(() => called.TrySetResult()).ConfigureAwait(false);
        await called.Task.WaitAsync(options.FoundingPause, clock, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        token.ThrowIfCancellationRequested();
        return called.Task.IsCompleted;
    }
}
