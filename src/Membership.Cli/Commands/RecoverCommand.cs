using System.CommandLine;
using Membership.Cli.Errors;
using Membership.Cli.Files;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Replication;
using Membership.Replication.Offline;

namespace Membership.Cli.Commands;

/// <summary><c>membership recover</c></summary>
internal static class RecoverCommand
{
    private static readonly Option<bool> Force = new("--force-new-cluster")
    {
        Description = "required: confirm that a majority of the data folders are lost, along with any writes that only they held",
    };

    private static readonly Option<IReadOnlyList<ReplicaAddress>?> Replicas = NewClusterOptions.Replicas(
        "the new cluster's initial replicas: one, three or five, including the survivor (default: only the survivor, at its old address)", required: false);

    public static ToolCommand Create() => new OfflineCommand(
        "recover", "Bootstraps a new cluster from a surviving replica after quorum is lost for good (offline). Keeps the old files in the data folder.",
        [Force, NewClusterOptions.Data, NewClusterOptions.ClusterId, Replicas, .. NewClusterOptions.OfRestore, CommonOptions.Yes],
        RunAsync);

    private static async Task RunAsync(CommandContext context)
    {
        if (!context.Get(Force))
            throw ToolException.WrongArgument("recovery gives up everything that only the lost folders contained, set --force-new-cluster to continue");
        var (folder, cluster) = (context.Get(NewClusterOptions.Data)!, context.Get(NewClusterOptions.ClusterId)!);
        await ConfirmAsync(context, folder, cluster);
        try
        {
            var recovered = await context.Terminal.WithProgressAsync(
                "recovering",
                progress => Recovery.RunAsync(folder, cluster, context.Get(Replicas), NewClusterOptions.RestoreOptionsOf(context), progress, context.Cancel));
            OfflineCommand.WarnOfInvariants(context, recovered.Founded.State.BrokenAtLoad);
            context.Show(FieldsOf(recovered.Survivor)
                .With(NewClusterOptions.FieldsOf(recovered.Founded))
                .With(RestoreAdvice.Of(recovered.Survivor?.Replay.State, recovered.Founded.Cluster))
                .With(new() { { "next", NextSteps(recovered.Founded) } }));
        }
        catch (ArgumentException e)
        {
            throw NewClusterOptions.Wrong(e);
        }
    }

    private static async Task ConfirmAsync(CommandContext context, string folder, string cluster)
    {
        Survivor survivor;
        try
        {
            survivor = await context.ReadAsync("reading", progress => Survivor.Examine(folder, progress));
        }
        catch (OfflineException e) when (e.Problem == OfflineProblem.FolderUnfinished)
        {
            // An earlier run was confirmed and then interrupted. This run finishes it without asking again.
            return;
        }

        // When the folder already belongs to the new cluster, the recovery is done, and this run changes nothing.
        if (survivor.ClusterId == cluster) return;
        var state = survivor.Replay.State;
        context.Confirm(
            $"replica {survivor.ReplicaId} of cluster {survivor.ClusterId} has revision {state.Revision} with digest {state.Digest} and log entries up to "
            + $"{survivor.Log.LastIndex} in term {state.AppliedTerm}, of which {survivor.UnconfirmedCount} are not known to be committed; "
            + $"all of this becomes cluster {cluster}, and the old cluster must never run again");
    }

    private static Fields FieldsOf(Survivor? survivor) => new()
    {
        { "former_cluster", survivor?.ClusterId },
        { "former_revision", survivor?.Replay.State.Revision },
        { "former_digest", survivor?.Replay.State.Digest },
        { "former_snapshot", survivor?.Replay.Snapshot },
        { "former_last_index", survivor?.Log.LastIndex },
        { "former_commit_index", survivor?.Log.CommitIndex },
        { "former_term", survivor?.Log.Term },
        { "unconfirmed", survivor?.UnconfirmedCount },
        { "torn", survivor?.Log.IsTorn },
        { "mismatch_index", survivor?.Replay.MismatchIndex },
        { "damaged", survivor?.Replay.Damaged },
    };

    private static IReadOnlyList<string> NextSteps(FoundedFolder founded)
    {
        var cluster = founded.Cluster;
        var list = NewClusterOptions.ToText(cluster.Replicas);
        var settings = $"--cluster {cluster.ClusterId} --replicas {list}";
        var start = $"start {cluster.ReplicaId} on {founded.Folder} with {settings} and its other settings unchanged, without --bootstrap";
        var others = cluster.Replicas.Where(replica => replica.Id != cluster.ReplicaId).Select(replica => replica.Id).ToArray();
        if (others.Length == 0)
        {
            return
            [
                start,
                $"start another replica ID on an empty folder with {settings},ID=RAFT/PEER, without --bootstrap",
                "membership cluster add ID ADDRESS",
                "repeat the last two steps until the cluster has three or five voters",
            ];
        }

        var secret = cluster.SecretId is null ? "" : $" --secret-file FILE{(NeededSecret.Of(founded.State).CountLostIn(cluster) > 0 ? " --new-secret" : "")}";
        return
        [
            .. others.Select(other => $"membership snapshot restore {founded.Snapshot} --data FOLDER-OF-{other} --cluster-id {cluster.ClusterId} "
                + $"--replica-id {other} --replicas {list}{secret} --yes"),
            start,
            $"start {string.Join(", ", others[..^1])} and {others[^1]} on their folders in the same way",
        ];
    }
}
