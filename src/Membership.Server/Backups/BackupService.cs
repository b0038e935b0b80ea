using System.Diagnostics.Metrics;
using Membership.Replication;
using Membership.Replication.Offline;
using Membership.Replication.Telemetry;
using Membership.State;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Membership.Server.Backups;

/// <summary>
/// Takes backups at a fixed interval after the newest one in the folder, so that a restart neither skips nor adds a backup. Older backups are deleted
/// after a newer one was verified. After a failure, the reason is logged and the next attempt follows soon.
/// </summary>
internal sealed class BackupService : BackgroundService
{
    // Settings of the log name this category.
    private const string LogCategory = "RegistryReplica.Backups.BackupService";

    /// <summary>The pause after a failed backup, unless the next backup is due earlier.</summary>
    internal static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);

    // A timer is limited to 49 days.
    private static readonly TimeSpan WaitMax = TimeSpan.FromDays(1);

    private readonly BackupPlan _plan;
    private readonly BackupFolder _folder;
    private readonly MembershipReplica _replica;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Meter _meter;
    private readonly Counter<int> _failures;
    private readonly DateTimeOffset _since;
    private DateTimeOffset? _newestAt;
    private int _othersLogged;

    public BackupService(
        BackupPlan plan, IOptions<MembershipReplicaOptions> options, MembershipReplica replica, ILoggerFactory loggers, TimeProvider? time = null)
    {
        var (cluster, id) = (options.Value.ClusterId, options.Value.ReplicaId);
        (_plan, _replica, _logger, _time) = (plan, replica, loggers.CreateLogger(LogCategory), time ?? TimeProvider.System);
        _folder = new(plan.Folder, cluster, id);
        _since = _time.GetUtcNow();
        _meter = new(MembershipTelemetry.Name, version: null, [new(MembershipTelemetry.ClusterTag, cluster), new(MembershipTelemetry.ReplicaTag, id)]);
        _failures = _meter.CreateCounter<int>("membership.backup.failures", "{backup}", "Backups that could not be saved.");
        _meter.CreateObservableGauge("membership.backup.age", () => Age.TotalSeconds, "s", "The time since the newest backup of this replica, or since its start when there is none.");
    }

    private TimeSpan Age => _time.GetUtcNow() - (_newestAt ?? _since);

    public override void Dispose()
    {
        _meter.Dispose();
        base.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // A counter without a measurement is not exported, and an alert on its growth would miss the first failure.
        _failures.Add(0);
        while (true)
        {
            var wait = await SaveWhenDueAsync(stoppingToken);
            await Task.Delay(wait, _time, stoppingToken);
        }
    }

    // Returns the time until the next backup.
    private async Task<TimeSpan> SaveWhenDueAsync(CancellationToken token)
    {
        try
        {
            _newestAt = _folder.NewestAt(_time.GetUtcNow());
            if (_newestAt is { } newest && _plan.Every - Age is { Ticks: > 0 } left && newest <= _time.GetUtcNow()) return Shorter(left, WaitMax);
            var backup = Save(await _replica.ReadAsync(token));
            _newestAt = _folder.NewestAt(_time.GetUtcNow());
            _logger.LogInformation("Saved the backup {File}: revision {Revision}, {Bytes} bytes.", backup.Path, backup.Header.Revision, backup.Bytes);
            _replica.Engine.Invariants.OnLoaded(backup.State);
            Prune(backup.State);
            return Shorter(_plan.Every, WaitMax);
        }
        catch (Exception e) when (e is not OperationCanceledException || !token.IsCancellationRequested)
        {
            var pause = Shorter(Pause, _plan.Every);
            _failures.Add(1);
            _logger.LogError("No backup could be saved in {Folder}; the next attempt is in {Seconds} s: {Problem}", _plan.Folder, pause.TotalSeconds, e.Message);
            return pause;
        }
    }

    private Backup Save(MembershipState state)
    {
        try
        {
            return _folder.Save(state, _time.GetUtcNow());
        }
        catch (Exception e) when (e is OfflineException or IOException or UnauthorizedAccessException)
        {
            _replica.Engine.FailedWrites.Report(e);
            throw;
        }
    }

    private void Prune(MembershipState saved)
    {
        try
        {
            var others = _folder.Prune(_plan.Kept, saved, _time.GetUtcNow());
            if (others.Count > _othersLogged)
            {
                _logger.LogWarning(
                    "{Count} backups such as {File} have a different founding id or a later revision, or are unreadable. They stay until you delete them.",
                    others.Count, others[0]);
            }

            _othersLogged = others.Count;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _logger.LogWarning("Old backups in {Folder} cannot be deleted: {Problem}", _plan.Folder, e.Message);
        }
    }

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;
}
