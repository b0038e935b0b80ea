using System.Collections.Immutable;
using System.Globalization;
using Membership.Protocol.Answers;
using Membership.Replication;
using Membership.State;

namespace Membership.Web.Dashboard;

/// <summary>The status of the cluster at one time.</summary>
/// <param name="Cluster">The cluster's id.</param>
/// <param name="Self">The replica that serves the dashboard.</param>
/// <param name="Time">The time in Unix ms.</param>
/// <param name="Leader">The leader; null when no replica answers as leader.</param>
/// <param name="Term">The highest term of the replicas that answer.</param>
/// <param name="Revision">The highest revision of the replicas that answer.</param>
/// <param name="Tolerance">The failures that the cluster still survives; null while no voters are known.</param>
/// <param name="Counts">The numbers of records; null while this replica is in quarantine, and after a fault.</param>
/// <param name="Replicas">The replicas, in the order of their ids.</param>
internal sealed record ClusterView(
    string Cluster, string Self, long Time, string? Leader, long Term, ulong Revision, ToleranceView? Tolerance, CountsView? Counts,
    ImmutableArray<ReplicaView> Replicas)
{
    /// <summary>The time in which a majority confirmed a read, in ms; null when none did.</summary>
    public double? ReadMs { get; init; }

    public static ClusterView Of(MembershipReplica replica, ImmutableArray<ReplicaReport> reports, Dictionary<string, DigestMatch> matches, long now)
    {
        var status = replica.Status;
        return new(
            status.ClusterId,
            status.ReplicaId,
            now,
            reports.Where(report => report.Role == ReplicaRole.Leader).MaxBy(report => report.Term)?.Address.Id,
            reports.Max(report => report.Term),
            reports.Max(report => report.Revision),
            ReplicaReport.ToleranceOf(reports) is { } tolerance ? new(tolerance.Failures, tolerance.ToString()) : null,
            status is { Divergence: null, Fault: null } ? replica.Read(0, static (state, _) => CountsView.Of(state)) : null,
            [.. reports.Select(report => ReplicaView.Of(report, matches[report.Address.Id], now))]);
    }
}

/// <summary>The number of further failures that the cluster survives, and a text with the numbers of its voters.</summary>
internal sealed record ToleranceView(int Failures, string Text);

/// <summary>The numbers of nodes, networks, members and addresses, with their limits. <paramref name="Range"/> is null without a stored range.</summary>
internal sealed record CountsView(int Nodes, int NodesMax, int Networks, int NetworksMax, int Members, RangeView? Range)
{
    public static CountsView Of(MembershipState state) =>
        new(state.NodeCount, state.Limits.MaxNodes, state.NetworkCount, state.Limits.MaxNetworkId, state.MemberCount, RangeView.Of(state));
}

/// <summary>The stored address range and its use. Unlike <c>get_address_range</c>, it never reads the memberships.</summary>
internal sealed record RangeView(string Cidr, int Used, uint Capacity)
{
    public static RangeView? Of(MembershipState state) =>
        state.Tables.Machines.Plan is { } plan ? new($"{plan.Range}", Addresses.CountUsed(state.Tables, plan), plan.Last) : null;
}

/// <summary>The status of one replica. <paramref name="Figures"/> is null when the replica does not answer.</summary>
internal sealed record ReplicaView(
    string Id, string Role, FiguresView? Figures, ImmutableArray<string> Health, string? AddressAdvice)
{
    public static ReplicaView Of(ReplicaReport report, DigestMatch match, long now) => new(
        report.Address.Id,
        Lower(report.Role),
        report.Digest is { } digest
            ? new(
                report.Term,
                report.CommitIndex,
                report.AppliedIndex,
                report.Lag,
                report.Revision,
                digest.ToString(),
                Lower(match),
                report.SnapshotIndex,
                report.SnapshotTime > 0 ? Math.Max(0, now - report.SnapshotTime) : null)
            : null,
        [.. report.Health, .. WarningsOf(report)],
        report.Machines?.Advice);

    // The host's health check and the tool give the same warnings.
    private static IEnumerable<string> WarningsOf(ReplicaReport report)
    {
        if (StateWarnings.OfSize(report.StateBytes ?? 0, report.StateBytesMax ?? 0) is not null) yield return "state_nearly_full";
        if (StateWarnings.OfRoom(report.FullestRoom ?? default) is not null) yield return "room_nearly_full";
        if (StateWarnings.OfConnections(report.ConnectionsPercent ?? 0) is not null) yield return "connections_nearly_full";
        if (report.LeaseGrace is not null) yield return "leases_do_not_expire";
        if (report.ExpiryHold is not null) yield return "expired_records_held";
    }

    private static string Lower<T>(T value)
        where T : struct, Enum => value.ToString().ToLower(CultureInfo.InvariantCulture);
}

/// <summary>The figures that a replica reports.</summary>
/// <param name="Term">The term.</param>
/// <param name="Commit">The commit index.</param>
/// <param name="Applied">The last applied index.</param>
/// <param name="Lag">The number of committed entries that the replica has not applied.</param>
/// <param name="Revision">The revision.</param>
/// <param name="Digest">The digest of the state, hexadecimal.</param>
/// <param name="Match">The result of comparing the digest: <c>same</c>, <c>differs</c> or <c>unknown</c>.</param>
/// <param name="SnapshotIndex">The index of the newest snapshot; 0 for none.</param>
/// <param name="SnapshotAge">The age of that snapshot in ms; null for none.</param>
internal sealed record FiguresView(
    long Term, long Commit, long Applied, long Lag, ulong Revision, string Digest, string Match, long SnapshotIndex, long? SnapshotAge);

/// <summary>Compares the digests of replicas that have applied the same log index. Digests at different indexes cannot be compared.</summary>
internal static class DigestComparison
{
    /// <summary>Returns the results. The keys are the ids of the replicas.</summary>
    public static Dictionary<string, DigestMatch> Compare(ImmutableArray<ReplicaReport> reports) =>
        reports.ToDictionary(report => report.Address.Id, report => MatchOf(report, reports));

    private static DigestMatch MatchOf(ReplicaReport report, ImmutableArray<ReplicaReport> reports)
    {
        if (report.Digest is not { } digest) return DigestMatch.Unknown;
        if (report.Health.Contains("diverged")) return DigestMatch.Differs;
        var others = reports.Where(other => other != report && other.Digest is not null && other.AppliedIndex == report.AppliedIndex).ToList();
        if (others.Count == 0) return DigestMatch.Unknown;

        // Two of five replicas can have the same wrong state.
        var groups = others.Append(report).CountBy(other => other.Digest!.Value).ToDictionary();
        return groups[digest] > 1 && groups[digest] == groups.Values.Max() ? DigestMatch.Same : DigestMatch.Differs;
    }
}

/// <summary>The result of comparing a replica's digest.</summary>
internal enum DigestMatch
{
    /// <summary>The replica does not answer, or no other replica has applied the same index.</summary>
    Unknown,

    /// <summary>Another replica has the same state, and no larger group has another one.</summary>
    Same,

    /// <summary>The state differs from that of the other replicas.</summary>
    Differs,
}
