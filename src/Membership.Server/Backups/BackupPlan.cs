using System.Globalization;
using Membership.Replication;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Server.Backups;

/// <summary>The folder, interval and number of backups.</summary>
/// <param name="Folder">The folder. Several replicas may share it.</param>
/// <param name="Every">The time between two backups.</param>
/// <param name="Kept">The number of backups to keep for this replica.</param>
internal sealed record BackupPlan(string Folder, TimeSpan Every, int Kept)
{
    private static readonly TimeSpan EveryMax = TimeSpan.FromDays(366);

    /// <summary>Creates the plan from the settings, or returns null when there are no backups.</summary>
    /// <exception cref="FormatException">A setting is wrong; the message names it.</exception>
    public static BackupPlan? Make(IConfiguration settings)
    {
        var every = ReadTime(settings["backup-every"] ?? "6h");
        var kept = ReadCount(settings["backups-kept"] ?? "28");
        if (settings["backups"] is { } folder) return new(Path.GetFullPath(folder), every, kept);

        // These settings without a folder would take no backups, so they are refused.
        if (settings["backup-every"] is null && settings["backups-kept"] is null) return null;
        throw new FormatException("backups: missing: set the folder for backups");
    }

    /// <summary>Adds the service that takes the backups.</summary>
    public void AddTo(IServiceCollection services)
    {
        services.AddSingleton(this);
        services.AddHostedService<BackupService>();
        services.PostConfigure<MembershipReplicaOptions>(ForbidEmptyFounding);
    }

    // Backups of the cluster show that an empty data folder was lost, and is not new.
    private void ForbidEmptyFounding(MembershipReplicaOptions options)
    {
        if (!options.Bootstrap || new BackupFolder(Folder, options.ClusterId, options.ReplicaId).FindWithData() is not { } file) return;
        options.FoundingObstacle = $"Cannot bootstrap an empty cluster '{options.ClusterId}' because it has the backup {file}. Restore the backup with "
            + "'membership snapshot restore'. To begin with an empty cluster, move the backups away, and start the replica again.";
    }

    private static TimeSpan ReadTime(string text) => TimeText.Duration(text) is { TotalSeconds: >= 1 } every && every <= EveryMax
        ? every
        : throw new FormatException($"backup-every: '{text}' is not a time such as 30m, 6h or 1d, from 1s to 366d{TimeText.CauseOf(text)}");

    private static int ReadCount(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count > 0
        ? count
        : throw new FormatException($"backups-kept: '{text}' is not a positive number");
}
