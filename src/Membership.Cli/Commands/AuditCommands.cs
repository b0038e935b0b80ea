using System.CommandLine;
using System.Text;
using Membership.Audit;
using Membership.Cli.Connections;
using Membership.Cli.Errors;
using Membership.Cli.Files;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Queries;
using Membership.Replication.Offline;

namespace Membership.Cli.Commands;

/// <summary><c>membership audit</c> and <c>audit verify</c>.</summary>
internal static class AuditCommands
{
    private static readonly Option<string> To = new("--to")
    {
        Description = "export the records to this file as JSON lines; - for stdout",
        HelpName = "FILE",
    };

    private static readonly Argument<string> Export = new("FILE") { Description = "an unfiltered audit export (JSON lines); - for stdin" };
    private static readonly Option<string> BackupFile = new("--backup") { Description = "compare with the audit trail in this backup", HelpName = "FILE" };

    private static readonly Option<string> Head = new("--head")
    {
        Description = "the expected hash of the last record, to detect a truncated export",
        HelpName = "HASH",
    };

    public static IEnumerable<ToolCommand> All =>
    [
        new RegistryCommand(
            "audit", "Shows the audit trail, oldest record first. Registry admins only.",
            [.. AuditOptions.All, To, CommonOptions.Yes, ConnectionOptions.Consistency],
            ShowAsync),

        new OfflineCommand(
            "audit verify", "Checks an exported audit trail for changed, removed or added records (offline).", [Export, BackupFile, Head], VerifyAsync),
    ];

    private static async Task ShowAsync(CommandContext context, RegistryConnection registry)
    {
        if (context.Format == OutputFormat.Table)
        {
            foreach (var time in AuditOptions.DescribeTimes(context)) context.Terminal.WriteError($"note: {time}");
        }

        var records = ReadAsync(context, registry).Where(record => AuditOptions.Selects(context, record));
        if (context.Get(To) is { } file)
        {
            await ExportAsync(context, registry, records, file);
        }
        else if (context.Format == OutputFormat.Json)
        {
            await foreach (var record in records) context.ShowLine(AuditExport.ToFields(record), _ => "");
        }
        else
        {
            await context.ShowAsync(new("records", AuditExport.Columns, records.Select(AuditExport.ToFields)));
        }
    }

    // The check follows the first read, so that it also covers records that are dropped in between.
    private static async IAsyncEnumerable<AuditEntry> ReadAsync(CommandContext context, RegistryConnection registry)
    {
        var all = registry.Client.EnumerateAuditAsync(AuditOptions.FilterOf(context), registry.ReadOptions, context.Cancel);
        await using var records = all.GetAsyncEnumerator(context.Cancel);
        var hasMore = await records.MoveNextAsync();
        await CheckTruncationAsync(context, registry);
        for (; hasMore; hasMore = await records.MoveNextAsync()) yield return records.Current;
    }

    private static async Task CheckTruncationAsync(CommandContext context, RegistryConnection registry)
    {
        var first = await registry.Client.GetAuditAsync(filter: null, new() { Limit = 1, Consistency = registry.ReadOptions.Consistency }, context.Cancel);
        if (first.Require() is not { IsTruncated: true, Records: [var oldest] } page || !AuditOptions.BeginsUpTo(context, oldest)) return;
        if (AuditOptions.HasStartTime(context))
        {
            var problem = $"the audit trail is complete only after {Timestamp.OfMilliseconds(oldest.Time)}";
            throw new ToolException(ExitCode.Refused, Code.AuditTruncated.ToName(), $"{problem}, set a later --since, or omit it to get what is retained");
        }

        context.Terminal.WriteError($"warning: the audit trail is truncated, it is complete from revision {page.OldestRevision} on");
    }

    private static async Task ExportAsync(CommandContext context, RegistryConnection registry, IAsyncEnumerable<AuditEntry> records, string path)
    {
        await using var file = await OutputFile.OpenAsync(context, path, isText: true);
        var revision = await registry.ReadRevisionAsync(context.Cancel, registry.ReadOptions.Consistency);
        var count = 0L;
        AuditEntry? last = null;
        await context.Terminal.WithProgressAsync($"audit to {path}", async progress =>
        {
            await using var writer = new StreamWriter(file.Content, new UTF8Encoding(false), leaveOpen: true) { NewLine = "\n" };
            await foreach (var record in records)
            {
                await writer.WriteLineAsync(JsonFormat.Line(AuditExport.ToFields(record)).AsMemory(), context.Cancel);
                count++;
                last = record;
                progress.Report((double)record.Revision / Math.Max(revision, record.Revision));
            }

            return count;
        });
        await file.CompleteAsync(context.Cancel);
        context.Show(new()
        {
            { "file", file.Path },
            { "records", count },
            { "last_number", last?.Number },
            { "last_hash", last is null ? null : Convert.ToHexStringLower(last.Hash.Span) },
        });
    }

    private static async Task VerifyAsync(CommandContext context)
    {
        var (file, backup) = (context.Get(Export), context.Get(BackupFile));
        if (file == OutputPath.Standard && backup == file)
            throw ToolException.WrongArgument("only one file can come from the standard input, name the other one");
        var trail = backup is null ? [] : TrailOf(await context.ReadAsync("reading", _ => OfflineCommand.RequireInvariants(OfflineCommand.ReadBackup(backup))));
        var (chain, isInBackup) = await context.ReadAsync("verifying", progress => Verify(file, trail, progress));
        var last = chain.Last ?? throw Broken($"{file} has no records");
        var hash = Convert.ToHexStringLower(last.Hash.Span);
        if (context.Get(Head) is { } head && !string.Equals(head, hash, StringComparison.OrdinalIgnoreCase))
            throw Broken($"records are missing at the end of {file}: the hash of its last record {last.Number} is not --head");
        if (backup is not null && !isInBackup) throw Broken($"{file} and the backup have no records in common");
        context.Show(new()
        {
            { "file", file },

            // If the first record is not number 1, earlier records are missing. Only --head detects missing records at the end.
            { "verdict", chain.First!.Number == 1 ? "whole" : "part" },
            { "records", chain.Count },
            { "first_number", chain.First.Number },
            { "last_number", last.Number },
            { "last_revision", last.Revision },
            { "last_hash", hash },
        });
    }

    private static (AuditChain Chain, bool IsInBackup) Verify(string file, Dictionary<ulong, AuditEntry> trail, IProgress<double> progress)
    {
        using var stream = file == OutputPath.Standard
            ? Console.OpenStandardInput()
            : new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        using var reader = new StreamReader(stream, new UTF8Encoding(false, throwOnInvalidBytes: true));
        var chain = new AuditChain();
        var isInBackup = false;
        for (var line = 1L; ReadLine(reader, line) is { } text; line++)
        {
            if (chain.Add(text) is { } fault) throw Broken($"line {line}: {fault}");
            var record = chain.Last!;
            if (trail.TryGetValue(record.Number, out var expected))
            {
                if (!expected.Hash.Span.SequenceEqual(record.Hash.Span)) throw Broken($"line {line}: record {record.Number} differs from the backup");
                isInBackup = true;
            }

            if (stream.CanSeek) progress.Report((double)stream.Position / Math.Max(1, stream.Length));
        }

        return (chain, isInBackup);
    }

    private static string? ReadLine(StreamReader reader, long line)
    {
        try
        {
            return reader.ReadLine();
        }
        catch (DecoderFallbackException)
        {
            throw Broken($"line {line} or a later one is not UTF-8");
        }
    }

    private static Dictionary<ulong, AuditEntry> TrailOf(Backup backup) =>
        new Viewer(backup.State, Actor.Admin()).GetAudit(new()).Answer!.Records.ToDictionary(record => record.Number);

    private static ToolException Broken(string message) => new(ExitCode.Corrupt, "audit_broken", $"{message}, compare the file with another export");
}
