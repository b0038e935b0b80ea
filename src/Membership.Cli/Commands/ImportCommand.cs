using System.CommandLine;
using System.Security.Cryptography;
using Membership.Cli.Errors;
using Membership.Cli.Files;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Pilot;
using Membership.Protocol.Tokens;
using Membership.Replication.Offline;
using Membership.Replication.Storage;
using Membership.Snapshots;

namespace Membership.Cli.Commands;

/// <summary><c>membership import</c></summary>
internal static class ImportCommand
{
    private static readonly string[] Columns = ["code", "network_id", "node_id", "count", "text"];

    private static readonly Argument<string> StateFile = new("STATE")
    {
        Description = "the Pilot registry's state file (its -store flag); - for stdin",
    };

    private static readonly Option<string> Out = new("--out") { Description = "the backup to write; - for stdout", HelpName = "FILE" };

    private static readonly Option<string> SecretFile = new("--secret-file")
    {
        Description = "the new cluster's secret: a file of 32 random bytes, shared by all replicas",
        HelpName = "FILE",
    };

    private static readonly Option<bool> DryRun = new("--dry-run")
    {
        Description = "only report what would be changed or skipped; needs neither --out nor --secret-file",
    };

    private static readonly Option<bool> IgnoreChecksum = new("--ignore-checksum")
    {
        Description = "accept a state file that has been edited",
    };

    private static readonly Option<bool> AcceptWiderAccess = new("--accept-wider-access")
    {
        Description = "import even if a restriction cannot be carried over; --dry-run lists each one",
    };

    private static readonly Option<IReadOnlyDictionary<NetworkId, NodeId>?> Owners = new("--owner")
    {
        Description = "assign an owner to a network that has no members; can be repeated",
        HelpName = "NETWORK=NODE",
        Arity = ArgumentArity.OneOrMore,
        CustomParser = Parsing.OfPairs<NetworkId, NodeId>(
            word => Parsing.Number<ushort>(word) is { } id and > 0 ? new NetworkId(id) : null, IdOrName.ParseNodeId, "two ids such as 11=4, NETWORK=NODE"),
    };

    private static readonly Option<IReadOnlyDictionary<NodeId, PublicKey>?> Keys = new("--key")
    {
        Description = "choose the public key for a node that has several in the file; can be repeated",
        HelpName = "NODE=KEY",
        Arity = ArgumentArity.OneOrMore,
        CustomParser = Parsing.OfPairs<NodeId, PublicKey>(
            IdOrName.ParseNodeId, word => PublicKey.TryParse(word, out var key) ? key : null, "a node id and a public key in base64, NODE=KEY"),
    };

    public static ToolCommand Create() => new(
        "import", "Converts a Pilot registry's state file into a backup for 'snapshot restore' (offline). Reports changed and skipped records.",
        [StateFile, SecretFile, Out, Owners, Keys, IgnoreChecksum, AcceptWiderAccess, DryRun, CommonOptions.Yes],
        context => context.Get(DryRun) ? PreviewAsync(context) : ImportAsync(context));

    private static Task PreviewAsync(CommandContext context)
    {
        context.WarnIfGiven("on a dry run", Out);
        return ShowAsync(context, file: null);
    }

    private static async Task ImportAsync(CommandContext context)
    {
        if (context.Get(Out) is not { } path || context.Get(SecretFile) is not { } secret)
            throw ToolException.WrongArgument("the backup needs a file and the secret of the new cluster, set --out and --secret-file, or --dry-run");
        string[] inputs = [context.Get(StateFile), secret];
        if (path != OutputPath.Standard && inputs.Any(input => RealPath.Of(input) == RealPath.Of(path)))
            throw ToolException.WrongArgument($"the backup would replace {path}, which the import reads, set --out to another file");
        await using var file = await OutputFile.OpenAsync(context, path);
        await ShowAsync(context, file);
    }

    /// <param name="context">The run.</param>
    /// <param name="file">Receives the backup; null for a dry run.</param>
    private static async Task ShowAsync(CommandContext context, OutputFile? file)
    {
        var imported = await context.ReadAsync("importing", _ => Read(context));
        var backup = file is null ? null : await context.ReadAsync("checking", _ => Write(imported, file));
        if (file is not null) await file.CompleteAsync(context.Cancel);

        var counts = imported.State.Counts;
        var summary = new Fields
        {
            { "state", context.Get(StateFile) },
            { "file", file?.Path },
            { "size", backup?.Bytes },
            { "sha256", backup?.Sha256 },
            { "nodes", counts.Nodes },
            { "networks", counts.Networks },
            { "members", counts.Members },
            { "invites", counts.Invites },
            { "next", file is null ? null : NextSteps(context, file.Path) },
        };
        await context.ShowAsync(new("notes", Columns, imported.Notes.Select(ToFields)) { Header = summary });
        if (context.Format == OutputFormat.Table) context.Show(summary);
    }

    private static PilotImportResult Read(CommandContext context)
    {
        var path = context.Get(StateFile);

        // A dry run does not keep the state, so any secret will do.
        using var secret = context.Get(SecretFile) is { } file
            ? NewClusterOptions.LoadSecret(file)
            : new ClusterSecret(RandomNumberGenerator.GetBytes(ClusterSecret.Bytes));
        using var input = path == OutputPath.Standard ? Console.OpenStandardInput() : File.OpenRead(path);
        if (path != OutputPath.Standard) CheckLogOf(path, context);
        try
        {
            return PilotImport.Read(
                input,
                new()
                {
                    Secret = secret,
                    IgnoreChecksum = context.Get(IgnoreChecksum),
                    AcceptWiderAccess = context.Get(AcceptWiderAccess) || context.Get(DryRun),
                    Owners = context.Get(Owners) ?? new Dictionary<NetworkId, NodeId>(),
                    Keys = context.Get(Keys) ?? new Dictionary<NodeId, PublicKey>(),
                },
                context.Cancel);
        }
        catch (PilotStateException e)
        {
            throw ErrorOf(path, e);
        }
    }

    // The registry writes changes to the log first, and empties the log after it has written them to the state file. A dry run is useful anyway, because the
    // registry may still run.
    private static void CheckLogOf(string path, CommandContext context)
    {
        var log = new[] { path, RealPath.Of(path) }
            .Select(state => new FileInfo(RealPath.Of($"{state}.wal"))).FirstOrDefault(wal => wal.Exists);
        if (log is not { Exists: true, Length: > 0 }) return;
        var problem = $"{log} has changes that are missing in {path}";
        if (!context.Get(DryRun))
        {
            throw new ToolException(
                ExitCode.Corrupt, "state_unfinished", $"{problem}, start the old registry once, stop it with SIGTERM, and import the file again");
        }

        context.Terminal.WriteError($"warning: {problem}, stop the old registry with SIGTERM before the import");
    }

    // Reads the backup again, so that the file appears only if a replica can load it.
    private static Backup Write(PilotImportResult imported, OutputFile file)
    {
        SnapshotWriter.Write(imported.State, file.Content);
        file.Content.Position = 0;
        return Backup.Read(file.Content, file.Path);
    }

    private static Fields ToFields(PilotImportNote note) => new()
    {
        { "code", note.Code },
        { "network_id", note.Network },
        { "node_id", note.Node },
        { "count", note.Count },
        { "text", note.Text + AdviceFor(note) },
    };

    // The library cannot name the options of this tool.
    private static string AdviceFor(PilotImportNote note) => note.Code switch
    {
        PilotImportCodes.NetworkEmpty => $" Set '--owner {note.Network}=NODE'.",
        PilotImportCodes.NodeKeyAmbiguous => $" Set '--key {note.Node}=KEY'.",
        _ => note.WidensAccess ? " Correct the file, or set '--accept-wider-access'." : "",
    };

    private static IReadOnlyList<string> NextSteps(CommandContext context, string backup) =>
    [
        $"for each replica: membership snapshot restore {backup} --data FOLDER --cluster-id NEW-ID --replica-id ID --replicas ID=RAFT/PEER,… "
            + $"--secret-file {context.Get(SecretFile)}",
        "delete the old state file and its copies as soon as nothing needs them: they contain all tokens in plain text",
    ];

    private static ToolException ErrorOf(string path, PilotStateException e)
    {
        var (code, advice) = e.Problem switch
        {
            PilotStateProblem.Foreign => ("state_foreign", "use the file that the Pilot registry writes with -store"),
            PilotStateProblem.Newer => ("state_newer", "use a newer version of the CLI"),
            PilotStateProblem.ChecksumWrong => ("state_changed", "use another copy, or set --ignore-checksum if the file was edited on purpose"),
            PilotStateProblem.TooLarge => ("state_too_large", "remove unused nodes or networks in the old registry, or use more memory"),
            PilotStateProblem.OwnerInvalid => ("wrong_argument", "correct --owner"),
            PilotStateProblem.KeyInvalid => ("wrong_argument", "correct --key"),
            PilotStateProblem.WiderAccess => ("wrong_argument", "list them with --dry-run, then correct the old registry or set --accept-wider-access"),
            _ => ("state_damaged", "use another copy, such as one in the folder backups of the old registry"),
        };
        var isArgument = e.Problem is PilotStateProblem.OwnerInvalid or PilotStateProblem.KeyInvalid or PilotStateProblem.WiderAccess;
        var source = path == OutputPath.Standard ? "standard input" : path;
        return new(isArgument ? ExitCode.WrongArgument : ExitCode.Corrupt, code, $"{source}: {e.Message.TrimEnd('.')}, {advice}");
    }
}
