using System.Globalization;

namespace Membership.Protocol.Answers;

/// <summary>The warnings about the replicated state, for the health checks of a replica and of the tool. Each method returns null when all is well.</summary>
public static class StateWarnings
{
    /// <summary>Warns when the state has four fifths of its limit.</summary>
    /// <param name="bytes">The size of the state.</param>
    /// <param name="bytesMax">The limit; 0 for none.</param>
    public static string? OfSize(long bytes, long bytesMax) => bytesMax == 0 || bytes < bytesMax - (bytesMax / 5)
        ? null
        : string.Create(
            CultureInfo.InvariantCulture,
            $"The state has {100 * bytes / bytesMax} % of its limit of {bytesMax >> 20} MiB: delete records, or give each voter more memory.");

    /// <summary>Warns during the grace period of leases.</summary>
    /// <param name="leftMs">The remaining time.</param>
    public static string? OfLeaseGrace(long leftMs) => leftMs == 0
        ? null
        : $"After an outage, ephemeral nodes do not expire until one of them is renewed, or for {Minutes(leftMs)}: check that nodes reach the cluster.";

    /// <summary>Warns while expired records are held.</summary>
    /// <param name="leftMs">The remaining time.</param>
    public static string? OfExpiryHold(long leftMs) => leftMs == 0
        ? null
        : $"After a gap in cluster time, expired records are denied but not removed for {Minutes(leftMs)}: if the replicas' clocks are right, run "
            + "'membership cluster confirm-time'. Otherwise correct the clocks.";

    /// <summary>Warns when the audit trail reaches back less than an hour.</summary>
    /// <param name="window">The age of the oldest record; null while the trail has lost no record.</param>
    public static string? OfAuditWindow(TimeSpan? window) => window is { TotalHours: < 1 } age
        ? $"The audit trail reaches back only {Minutes((long)age.TotalMilliseconds)}: export it more often, and find the busy caller with 'membership audit'."
        : null;

    private static string Minutes(long ms) => string.Create(CultureInfo.InvariantCulture, $"{(ms + 59_999) / 60_000} min");
}
