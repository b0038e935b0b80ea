using System.CommandLine;
using Membership.Cli.Connections;
using Membership.Cli.Errors;
using Membership.Cli.Files;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Client;
using Membership.Protocol.Requests;
using Membership.Replication;
using Membership.Replication.Offline;
using Membership.Replication.Storage;
using Membership.Snapshots;
using Membership.State;

namespace Membership.Cli.Commands;

/// <summary><c>membership snapshot …</c></summary>
internal static class SnapshotCommands
{
    private static readonly Argument<string> NewFile = new("FILE") { Description = "the backup to write; - for stdout" };
    private static readonly Option<string> ReplicaId = new("--replica-id") { Description = "the new replica's id", HelpName = "ID", Required = true };

    private static readonly Option<IReadOnlyList<ReplicaAddress>?> Replicas =
        NewClusterOptions.Replicas("the new cluster's initial replicas (one, three or five); use the same list for each", required: true);

    private static readonly Option<string> SecretFile = new("--secret-file")
    {
        Description = "the old cluster's secret, required if the backup has network tokens or join keys",
        HelpName = "FILE",
    };

    public static IEnumerable<ToolCommand> All =>
    [
        new RegistryCommand(
            "snapshot save", "Backs up the running cluster and verifies the backup. Registry admins only.",
            [NewFile, ConnectionOptions.Consistency, CommonOptions.Yes], SaveAsync),

        new OfflineCommand(
            "snapshot verify", "Verifies a backup's checksums, digest and state invariants (offline).", [OfflineCommand.Backup],
            async context =>
            {
                var backup = OfflineCommand.RequireInvariants(await ReadAsync(context));
                context.Show(new Fields { { "file", backup.Path }, { "verdict", "whole" }, { "sha256", backup.Sha256 } }.With(StateFields.Of(backup.State)));
            }),

        new OfflineCommand(
            "snapshot inspect", "Verifies a backup and summarizes its contents (offline).", [OfflineCommand.Backup],
            async context =>
            {
                var backup = await ReadAsync(context);
                var needed = NeededSecret.Of(backup.State);
                context.Show(new Fields { { "file", backup.Path }, { "size", backup.Bytes }, { "sha256", backup.Sha256 } }
                    .With(StateFields.Of(backup.State))
                    .With(new() { { "records", backup.Header.RecordCount }, { "secret", Describe(needed) }, { "secrets", needed.IdStarts } })
                    .With(StateFields.CountsOf(backup.State)));
                OfflineCommand.RequireInvariants(backup);
            }),

        new OfflineCommand(
            "snapshot restore", "Restores a backup into an empty data folder for a new cluster (offline). Run it once per replica.",
            [OfflineCommand.Backup, NewClusterOptions.Data, NewClusterOptions.ClusterId, ReplicaId, Replicas, SecretFile, .. NewClusterOptions.OfRestore,
                CommonOptions.Yes],
            RestoreAsync),
    ];

    /// <summary>Downloads a state that has every change that was acknowledged before the call.</summary>
    public static async Task<MembershipState> ReadStateAsync(CommandContext context, RegistryConnection registry)
    {
        await using var file = PrivateFiles.OpenTemporary();
        var revision = await registry.ReadRevisionAsync(context.Cancel, Consistency.Linearizable);
        return (await context.Terminal.WithProgressAsync("reading", progress => SaveFromAnyAsync(registry, file, revision, progress, context.Cancel))).State;
    }

    private static async Task<Backup> ReadAsync(CommandContext context) =>
        await context.ReadAsync("reading", _ => OfflineCommand.ReadBackup(context.Get(OfflineCommand.Backup)));

    private static async Task SaveAsync(CommandContext context, RegistryConnection registry)
    {
        await using var file = await OutputFile.OpenAsync(context, context.Get(NewFile));

        // The backup must contain every change that was acknowledged before this command, but the state of a single replica can be behind. So the replica
        // must reach this revision before the download starts.
        var isStale = context.Get(ConnectionOptions.Consistency) == Consistency.Stale;
        var revision = await registry.ReadRevisionAsync(context.Cancel, isStale ? Consistency.Stale : Consistency.Linearizable);
        var saved = await context.Terminal.WithProgressAsync(
            $"backup to {file.Path}", progress => SaveFromAnyAsync(registry, file.Content, revision, progress, context.Cancel));
        var size = await file.CompleteAsync(context.Cancel);
        context.Show(new Fields { { "file", file.Path }, { "endpoint", saved.EndPoint } }
            .With(StateFields.Of(saved.State))
            .With(new() { { "size", size }, { "sha256", saved.Sha256 }, { "possibly_stale", isStale } }));
        OfflineCommand.WarnOfInvariants(context, saved.State.BrokenAtLoad);
        if (isStale) context.Terminal.WriteError($"warning: the backup is the state of {saved.EndPoint} alone, and may lack acknowledged changes");
    }

    private static async Task<SavedSnapshot> SaveFromAnyAsync(
        RegistryConnection registry, Stream file, ulong revision, IProgress<double> progress, CancellationToken cancel)
    {
        for (var i = 0; ; i++)
        {
            try
            {
                return await SaveAsync(registry, registry.EndPoints[i], file, revision, progress, cancel);
            }
            catch (Exception e) when (i < registry.EndPoints.Count - 1 && e is MembershipRequestException { MayRetry: true } or InvalidDataException)
            {
                // Try the next replica. The error of the last one ends the run.
            }
        }
    }

    private static async Task<SavedSnapshot> SaveAsync(
        RegistryConnection registry, ReplicaEndPoint endPoint, Stream file, ulong revision, IProgress<double> progress, CancellationToken cancel)
    {
        await using var client = registry.ClientOf(endPoint);

        // This read waits until the replica has reached the revision.
        (await client.ListNetworksAsync(new() { Limit = 1, Consistency = Consistency.Stale, MinRevision = revision }, cancel)).Require();
        var sum = await new SnapshotDownload(client).ReadAsync(file, progress, cancel);
        file.Position = 0;
        try
        {
            return new(endPoint, sum, SnapshotReader.Read(file, limits: null, isStrict: false));
        }
        catch (SnapshotFormatException e)
        {
            throw new InvalidDataException($"{endPoint} sent an invalid snapshot: {e.Message}", e);
        }
    }

    private static async Task RestoreAsync(CommandContext context)
    {
        using var secret = context.Get(SecretFile) is { } file ? NewClusterOptions.LoadSecret(file) : null;
        var cluster = new NewCluster(context.Get(NewClusterOptions.ClusterId)!, context.Get(ReplicaId)!, context.Get(Replicas)!, secret?.Id)
        {
            OtherSecretId = secret?.Other?.Id,
        };
        var backup = await ReadAsync(context);
        OfflineCommand.WarnOfInvariants(context, backup.State.BrokenAtLoad);
        if (backup.Header.ClusterId == RestoreOptions.SeedIdOf(cluster.ClusterId))
            context.Confirm($"this seed file is only for the first start of the recovered cluster {cluster.ClusterId}, and is not a backup of it");

        try
        {
            var folder = context.Get(NewClusterOptions.Data)!;
            var options = NewClusterOptions.RestoreOptionsOf(context);
            var restored = await context.Terminal.WithProgressAsync("restoring", _ => Restore.IntoAsync(backup, folder, cluster, options, context.Cancel));
            if (WarningOf(NeededSecret.Of(backup.State), cluster) is { } warning) context.Terminal.WriteError($"warning: {warning}");
            context.Show(NewClusterOptions.FieldsOf(restored).With(RestoreAdvice.Of(backup.State, cluster)));
        }
        catch (ArgumentException e)
        {
            throw NewClusterOptions.Wrong(e);
        }
    }

    private static string? WarningOf(NeededSecret needed, NewCluster cluster)
    {
        if (needed.CountLostIn(cluster) is > 0 and var lost)
            return $"{lost} join keys and network tokens stop working without the old secret, 'membership secret tokens' lists them after the start";
        return needed is { Tokens: > 0, IdStart: null } ? "the secret was not checked, try a join token of a network after the start" : null;
    }

    private static string Describe(NeededSecret secret) => secret.IdStart ?? (secret.Tokens == 0 ? "any" : "unknown");

    private sealed record SavedSnapshot(ReplicaEndPoint EndPoint, string Sha256, MembershipState State);
}
