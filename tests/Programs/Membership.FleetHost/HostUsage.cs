using System.Globalization;
using Membership.Replication;

namespace Membership.FleetHost;

/// <summary>The resources that a host uses.</summary>
/// <param name="Resident">The resident bytes, without the pages of files, which the kernel can reclaim.</param>
/// <param name="Allocated">The bytes allocated since the process started.</param>
/// <param name="StatePercent">The state size, as a percentage of its limit.</param>
/// <param name="DeduplicationPercent">The deduplication memory, as a percentage of the budget for nodes.</param>
internal sealed record HostUsage(long Resident, long Allocated, long StatePercent, long DeduplicationPercent)
{
    public long Term { get; init; }

    public string? Leader { get; init; }

    /// <summary>The factor by which the replica has extended its timeouts.</summary>
    public int Stretch { get; init; }

    public long CpuMs { get; init; }

    public long GcPauseMs { get; init; }

    public static HostUsage Of(MembershipReplica replica)
    {
        var state = replica.Engine.Store.Summary;
        var status = replica.Status;
        var limit = Math.Max(1, state.Limit.BytesMax);
        return new(ReadResident(), GC.GetTotalAllocatedBytes(), 100 * state.Bytes / limit, 200 * state.OutcomeBytes / limit)
        {
            Term = status.Term,
            Leader = status.Leader,
            Stretch = replica.Engine.Cluster.Stretch,
            CpuMs = (long)Environment.CpuUsage.TotalTime.TotalMilliseconds,
            GcPauseMs = (long)GC.GetTotalPauseDuration().TotalMilliseconds,
        };
    }

    private static long ReadResident() => File.ReadLines("/proc/self/status")
        .Select(line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
        .Where(words => words[0] is "RssAnon:" or "RssShmem:")
        .Sum(words => long.Parse(words[1], CultureInfo.InvariantCulture) << 10);
}
