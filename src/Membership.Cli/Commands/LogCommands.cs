using System.CommandLine;
using System.Globalization;
using Membership.Cli.Errors;
using Membership.Cli.Files;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Replication.Offline;
using Membership.Snapshots;
using Membership.State;

namespace Membership.Cli.Commands;

/// <summary><c>membership log …</c>, <c>replay</c> and <c>diff</c>, which read the data folder of a stopped replica.</summary>
internal static class LogCommands
{
    private static readonly Argument<string> Folder = OfflineCommand.Folder;
    private static readonly Option<long?> FromIndex = Index("--from", "the first log entry to show (default: the oldest)");
    private static readonly Option<long?> ToIndex = Index("--to", "the last log entry to show (default: the newest)");
    private static readonly Argument<ulong> After = Revision("AFTER", "the revision before the first change");
    private static readonly Argument<ulong> UpTo = Revision("UPTO", "the revision of the last change");
    private static readonly Option<string> Out = new("--out") { Description = "save the state as a backup; - for stdout", HelpName = "FILE" };

    private static readonly Option<ulong?> ToRevision = Connections.Arguments.Revision(
        "--to", "the revision to stop at (default: the latest, including entries that may be uncommitted)");

    public static IEnumerable<ToolCommand> All =>
    [
        new OfflineCommand("log dump", "Prints log entries and their mutations, one entry per line (offline).", [Folder, FromIndex, ToIndex], context =>
        {
            using var replica = OfflineReplica.Open(context.Get(Folder));
            foreach (var entry in replica.ReadLog(context.Get(FromIndex) ?? 1, context.Get(ToIndex) ?? long.MaxValue))
            {
                context.Cancel.ThrowIfCancellationRequested();
                context.ShowLine(LogEntryFields.Of(entry, entry.Index <= replica.Log.CommitIndex), ToText);
            }

            return Task.CompletedTask;
        }),

        new OfflineCommand("log verify", "Checks the hash and position of every log entry (offline).", [Folder], async context =>
        {
            using var replica = OfflineReplica.Open(context.Get(Folder));
            var log = await context.ReadAsync("verifying", progress => replica.VerifyLog(progress));
            context.Show(new()
            {
                { "folder", replica.Folder },
                { "verdict", "whole" },
                { "cluster", replica.ClusterId },
                { "replica", replica.ReplicaId },
                { "first_index", log.FirstIndex },
                { "last_index", log.LastIndex },
                { "commit_index", log.CommitIndex },
                { "torn", log.IsTorn },
                { "term", log.Term },
            });
        }),

        new OfflineCommand("replay", "Rebuilds the state at a revision from the snapshot and log (offline).", [Folder, ToRevision, Out], ReplayAsync),

        new OfflineCommand("diff", "Shows the changes between two revisions as audit records (offline).", [Folder, After, UpTo], async context =>
        {
            var (after, upTo) = (context.Get(After), context.Get(UpTo));
            if (after > upTo) throw ToolException.WrongArgument($"revision {after} is higher than {upTo}, swap them");
            using var replica = OfflineReplica.Open(context.Get(Folder));
            var found = await context.ReadAsync("replaying", progress => replica.Compare(after, upTo, progress));
            await context.ShowAsync(new("changes", AuditExport.Columns, found.Changes.Select(AuditExport.ToFields))
            {
                Header = new Fields { { "after", after } }.With(StateFields.Of(found.State)),
            });
        }),
    ];

    private static async Task ReplayAsync(CommandContext context)
    {
        using var replica = OfflineReplica.Open(context.Get(Folder));
        var replay = await context.ReadAsync("replaying", progress => replica.Replay(context.Get(ToRevision), progress));
        if (replay.MismatchIndex is { } index)
        {
            throw new ToolException(
                ExitCode.Corrupt, "state_diverged", $"the rebuilt state does not match the leader's digest in entry {index}, use another replica's folder");
        }

        OfflineCommand.WarnOfInvariants(context, Invariants.Summarize(Invariants.CheckRecords(replay.State)));
        var file = context.Get(Out) is { } path ? await WriteAsync(context, replay.State, path) : null;
        context.Show(new Fields { { "folder", replica.Folder } }
            .With(StateFields.Of(replay.State))
            .With(StateFields.CountsOf(replay.State))
            .With(new()
            {
                { "snapshot", replay.Snapshot },
                { "entries", replay.EntryCount },
                { "checkpoints", replay.CheckpointCount },
                { "whole_entry", replay.IsWholeEntry },
                { "committed", replay.IsKnownCommitted },
                { "damaged", replay.Damaged },
                { "file", file },
            }));
    }

    private static async Task<string> WriteAsync(CommandContext context, MembershipState state, string path)
    {
        await using var receiver = await OutputPath.TryOpenStreamAsync(context, path, isText: false);
        if (receiver is null) return Backup.Write(state, path, isStrict: false).Path;
        SnapshotWriter.Write(state, receiver);
        return path;
    }

    private static string ToText(Fields entry)
    {
        var kinds = ((IReadOnlyList<Fields>)entry["mutations"]!).CountBy(mutation => (string)mutation["kind"]!).Select(kind => $"{kind.Value} {kind.Key}");
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{entry["index"]} term {entry["term"]} {entry["kind"]} {TextFormat.Of(entry["time"])} {string.Join(", ", kinds)}").TrimEnd();
    }

    private static Argument<ulong> Revision(string name, string description) =>
        new(name) { Description = description, CustomParser = Parsing.Of(Parsing.Number<ulong>, "a revision (0 or more)") };

    private static Option<long?> Index(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "INDEX",
        CustomParser = Parsing.Of<long?>(word => Parsing.Number<long>(word), "a log index (0 or more)"),
    };
}
