using System.Threading.Channels;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.State;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Maintenance;

/// <summary>
/// Replaces a snapshot or a log file that was damaged while the replica ran. The state in memory is still right, so the replica writes it as a new snapshot
/// and publishes it. The older files are then no longer needed.
/// </summary>
/// <param name="snapshots">The snapshot files.</param>
/// <param name="state">Returns the present state; null while it is in doubt.</param>
/// <param name="requestEntry">Asks for a log entry. The log deletes its old files at the next commit.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Names the file.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class FileRepair(SnapshotStore snapshots, Func<MembershipState?> state, Action requestEntry, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    // A reader that meets the damage again reports it again, so reports may be dropped.
    private readonly Channel<Report> _reports = Channel.CreateBounded<Report>(new BoundedChannelOptions(4) { FullMode = BoundedChannelFullMode.DropWrite });
    private readonly LogThrottle _lines = new(TimeSpan.FromMinutes(1), time);

    /// <summary>Verifies a snapshot file in the background, because another replica or an operator has begun to read it.</summary>
    public void Verify(SnapshotFile file) => _reports.Writer.TryWrite(new(file, file.Index, null));

    /// <summary>Reports that the log cannot read an entry from its file.</summary>
    public void OnUnreadableEntry(long index, string problem) => _reports.Writer.TryWrite(new(null, index, problem));

    public async Task RunAsync(CancellationToken stop)
    {
        await foreach (var report in _reports.Reader.ReadAllAsync(stop).ConfigureAwait(false))
        {
            if (ProblemOf(report) is not { } problem) continue;
            if (_lines.IsDue(problem)) logger.FileDamaged(problem);
            await RepairAsync(report.Snapshot, stop).ConfigureAwait(false);
            await time.PauseAsync(Pause, stop).ConfigureAwait(false);
        }
    }

    private string? ProblemOf(Report report)
    {
        if (report.Snapshot is not { } file) return snapshots.Published?.Index >= report.Index ? null : report.Problem;
        try
        {
            file.Verify();
            return null;
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            // The store may have deleted the file in the meantime.
            return snapshots.Contains(file.Hash) ? $"'{file.Path}': {e.Message}" : null;
        }
    }

    private async Task RepairAsync(SnapshotFile? damaged, CancellationToken stop)
    {
        try
        {
            if (await snapshots.RenewAsync(state, damaged, stop).ConfigureAwait(false) is { } file) logger.FileReplaced(file.Index);
            requestEntry();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (_lines.IsDue(e.Message)) logger.FileNotReplaced(e.Message);
        }
    }

    private sealed record Report(SnapshotFile? Snapshot, long Index, string? Problem);
}
