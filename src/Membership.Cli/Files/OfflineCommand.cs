using System.CommandLine;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Replication.Offline;
using Membership.Snapshots;

namespace Membership.Cli.Files;

/// <summary>A command that works with the files of a stopped replica or with a backup. When a file cannot be used, the error has a code for that problem.</summary>
/// <param name="path">The words of the command.</param>
/// <param name="description">One or two sentences for the help.</param>
/// <param name="symbols">The arguments in their order, and the options.</param>
/// <param name="runAsync">Runs the command and shows the result.</param>
internal sealed class OfflineCommand(string path, string description, IEnumerable<Symbol> symbols, Func<CommandContext, Task> runAsync)
    : ToolCommand(path, description, symbols, context => RunAsync(context, runAsync))
{
    private const string InvariantAdvice = "correct these records in the running cluster as the repair guide describes, and report the bug";

    public static Argument<string> Folder { get; } = new("FOLDER") { Description = "a stopped replica's data folder, or a copy of it" };

    public static Argument<string> Backup { get; } = new("FILE") { Description = "the backup file; - for stdin" };

    /// <summary>Reads and checks a backup. Its state may break invariants.</summary>
    /// <exception cref="OfflineException">The backup is damaged or cannot be read.</exception>
    public static Backup ReadBackup(string file) => file == OutputPath.Standard
        ? Replication.Offline.Backup.Read(Console.OpenStandardInput(), file, isStrict: false)
        : Replication.Offline.Backup.Read(file, isStrict: false);

    /// <summary>Returns the backup, unless its state breaks an invariant.</summary>
    /// <exception cref="ToolException">The state breaks an invariant.</exception>
    public static Backup RequireInvariants(Backup backup) => backup.State.BrokenAtLoad is not { } broken ? backup : throw new ToolException(
        ExitCode.Corrupt, "snapshot_damaged", $"'{backup.Path}' is intact and can be restored, but breaks an invariant ({broken}), {InvariantAdvice}");

    /// <summary>Warns about the invariants that a state breaks, unless there are none.</summary>
    public static void WarnOfInvariants(CommandContext context, string? broken)
    {
        if (broken is null) return;
        context.Terminal.WriteError($"warning: the state is intact but breaks an invariant ({broken}), {InvariantAdvice}");
    }

    private static async Task RunAsync(CommandContext context, Func<CommandContext, Task> runAsync)
    {
        try
        {
            await runAsync(context);
        }
        catch (OfflineException e)
        {
            throw new ToolException(ExitCodeOf(e.Problem), e.Code, $"{e.Message.TrimEnd('.')}, {AdviceFor(e)}");
        }
    }

    private static ExitCode ExitCodeOf(OfflineProblem problem) => problem switch
    {
        OfflineProblem.FolderDamaged or OfflineProblem.LogDamaged or OfflineProblem.SnapshotDamaged or OfflineProblem.NewerFormat => ExitCode.Corrupt,
        OfflineProblem.RevisionGone or OfflineProblem.RevisionAhead or OfflineProblem.OtherSecret => ExitCode.WrongArgument,
        OfflineProblem.ApplyFailed => ExitCode.Internal,
        _ => ExitCode.FileFailed,
    };

    private static string AdviceFor(OfflineException e) => e.Problem switch
    {
        OfflineProblem.FolderMissing or OfflineProblem.FolderEmpty => "use the data folder of a replica that has run before",
        OfflineProblem.FolderNotEmpty => "use an empty folder",
        OfflineProblem.FolderLocked => "stop the process that uses it",
        OfflineProblem.FolderUnfinished => "run the same command again",
        OfflineProblem.FolderRemoved or OfflineProblem.FolderDiverged =>
            "use another replica's folder; if there is none, save a backup of this one with 'membership replay --out' and restore it",
        OfflineProblem.FolderDamaged or OfflineProblem.LogDamaged => "use another replica's folder or a backup",
        OfflineProblem.SnapshotDamaged when e.InnerException is SnapshotFormatException { Offset: 0 } =>
            "use a backup or a replica's folder; 'membership import' makes a backup from the state file of a Pilot registry",
        OfflineProblem.SnapshotDamaged => "use another backup or a replica's folder",
        OfflineProblem.NewerFormat => "use a newer version of the CLI",
        OfflineProblem.OtherSecret => "set --secret-file to that of the old cluster, or if it is lost, set --new-secret to give them up",
        OfflineProblem.RevisionGone => "use a later revision",
        OfflineProblem.RevisionAhead => "use an earlier revision",
        OfflineProblem.ApplyFailed => "then report this error",
        _ => "check that the file exists and that you have access to it",
    };
}
