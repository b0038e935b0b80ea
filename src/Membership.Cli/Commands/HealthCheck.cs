using Membership.Client;
using Membership.Protocol.Answers;
using Membership.Queries;

namespace Membership.Cli.Commands;

/// <summary>One result of <c>membership health</c>.</summary>
/// <param name="Name">The name of the check. Scripts read it, so it never changes.</param>
/// <param name="Subject">The replica that was checked, or the cluster.</param>
/// <param name="Problem">The problem; null when there is none.</param>
internal sealed record HealthCheck(string Name, string Subject, string? Problem)
{
    private const string Cluster = "cluster";
    private const string Removed = "removed";

    // The permitted difference between two clocks. The replicas use the same limit: they reject a signed request if its time of issue is further ahead of
    // cluster time.
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromMinutes(1);

    // A replica that waits for its vote ("standby") or was removed is not a problem of the cluster.
    private static readonly string[] HealthyRoles = ["leader", "follower", "reader", "standby", Removed];

    /// <summary>True when the problem is only a recommendation. The cluster is healthy anyway.</summary>
    public bool IsAdvice { get; init; }

    public bool IsOk => Problem is null || IsAdvice;

    /// <summary>Checks that the replicas respond, belong to one cluster and know one leader.</summary>
    public static IEnumerable<HealthCheck> OfReports(IReadOnlyList<EndPointStatus> reports)
    {
        foreach (var report in reports) yield return new("answers", $"{report.EndPoint}", report.Failure?.Text ?? report.Problem);
        var statuses = reports.Select(report => report.Status).OfType<StatusAnswer>().ToList();
        if (statuses.Count == 0) yield break;
        yield return new("one_cluster", Cluster, DifferenceIn(statuses.Select(status => status.Cluster)));
        foreach (var status in statuses) yield return new("knows_leader", status.Replica, status.Leader is null ? "none" : null);
        yield return new("one_leader", Cluster, DifferenceIn(statuses.Select(status => status.Leader).OfType<string>()));
    }

    /// <summary>Compares the replicas' clocks with this machine's clock, and cluster time with the replicas' clocks.</summary>
    /// <remarks>The age of signed requests is measured by cluster time. Replicas refuse signed changes when cluster time is wrong.</remarks>
    /// <param name="reports">Reports that have just arrived.</param>
    /// <param name="now">This machine's clock.</param>
    public static IEnumerable<HealthCheck> OfClocks(IReadOnlyList<EndPointStatus> reports, DateTimeOffset now)
    {
        var statuses = reports.Select(report => report.Status).OfType<StatusAnswer>().Where(status => status is { Clock: not null, ClusterTime: > 0 }).ToList();
        if (statuses.Count == 0) yield break;
        foreach (var status in statuses)
        {
            var ahead = TimeSpan.FromMilliseconds(status.Clock!.Value - now.ToUnixTimeMilliseconds());
            var isNear = ahead.Duration() <= ClockTolerance;
            yield return new("clock", status.Replica, isNear ? null : $"{Distance(ahead)} this machine's clock, correct the wrong clock by NTP");
        }

        // Cluster time can be behind without a fault: an idle cluster advances it once a minute, and a lagging replica knows an older value.
        var nearest = statuses.Select(status => TimeSpan.FromMilliseconds(status.ClusterTime!.Value - status.Clock!.Value)).MinBy(ahead => ahead.Duration());
        yield return new("cluster_time", Cluster, nearest switch
        {
            _ when nearest > ClockTolerance =>
                $"{Distance(nearest)} the replicas' clocks, so signed writes are rejected: 'membership cluster correct-time' sets it back",
            _ when nearest < -3 * ClockTolerance =>
                $"{Distance(nearest)} the replicas' clocks, so signed writes are rejected: 'membership cluster transfer-leader' corrects it",
            _ => null,
        });
    }

    /// <summary>Checks how far the audit trail reaches back.</summary>
    /// <param name="first">The first page of the trail; null when it could not be read.</param>
    /// <param name="now">This machine's clock.</param>
    public static IEnumerable<HealthCheck> OfAudit(AuditPage? first, DateTimeOffset now)
    {
        if (first is not { IsTruncated: true, Records: [var oldest, ..] }) yield break;
        yield return new("audit_window", Cluster, StateWarnings.OfAuditWindow(now - DateTimeOffset.FromUnixTimeMilliseconds(oldest.Time))) { IsAdvice = true };
    }

    /// <summary>Checks the machines' addresses. The problems are advice, because restarting or not restarting a replica changes none of them.</summary>
    /// <param name="info">The stored range; null when it could not be read.</param>
    /// <param name="replicas">The replicas, which say how their options differ from it.</param>
    public static IEnumerable<HealthCheck> OfAddresses(AddressRangeInfo? info, IEnumerable<ReplicaAnswer> replicas)
    {
        foreach (var host in replicas.Where(replica => replica.AddressAdvice is not null))
            yield return new("same_address_range", host.Replica, host.AddressAdvice) { IsAdvice = true };
        if (info is not { Range: { } range }) yield break;

        var full = $"every address of {range} is used, so new machines share one or get none: choose a larger range with 'membership address-range set'";
        yield return new("addresses_free", Cluster, info.Used < info.Capacity ? null : full) { IsAdvice = true };
        var conflict = info.Conflicts is [var first, ..] ? AddressRangeCommands.Describe(first, info) : null;
        yield return new("addresses_unique", Cluster, conflict) { IsAdvice = true };
    }

    /// <summary>Checks what the cluster reports about its replicas: their roles, health, secrets, tokens, certificates and digests.</summary>
    public static IEnumerable<HealthCheck> OfCluster(IReadOnlyList<ReplicaAnswer> replicas)
    {
        foreach (var replica in replicas)
        {
            // The cluster does not depend on a reader, so the problem of a reader must not hold up an upgrade.
            var isReader = IsReader(replica);
            yield return new("takes_part", replica.Replica, HealthyRoles.Contains(replica.Role) ? null : replica.Role) { IsAdvice = isReader };
            if (replica.Role == Removed) continue;
            if (replica.FileProblem is { } unusable) yield return new("files_usable", replica.Replica, unusable) { IsAdvice = isReader };
            yield return new("is_well", replica.Replica, replica.Health.IsEmpty ? null : string.Join(",", replica.Health)) { IsAdvice = isReader };
        }

        // The checks above fail for each voter that is not healthy, so this one only tells the consequence.
        if (ReplicaAnswer.ToleranceOf(replicas) is { } tolerance)
            yield return new("all_voters", Cluster, tolerance.HealthyVoters < tolerance.Voters ? $"{tolerance}" : null) { IsAdvice = true };

        // The comparison leaves out replicas that do not respond or have no secret, because they report no value.
        var used = replicas.Select(replica => replica.SecretId).OfType<string>().ToHashSet();
        yield return new("same_secret", Cluster, DifferenceOf(replicas, replica => replica.SecretId))
        {
            // During a replacement, each replica accepts the secrets of all others.
            IsAdvice = replicas.All(replica => replica.SecretId is null || used.All(id => id == replica.SecretId || id == replica.OtherSecretId)),
        };
        var withTwo = replicas.Where(replica => replica.OtherSecretId is not null).Select(replica => replica.Replica).ToList();
        if (withTwo.Count > 0)
            yield return new("one_secret", Cluster, $"two secrets are valid at {string.Join(" and ", withTwo)}, complete the replacement") { IsAdvice = true };

        // The hash of the admin tokens depends on the secret.
        var ofTokens = replicas.GroupBy(replica => withTwo.Count > 0 ? replica.SecretId : null).Select(same => DifferenceOf(same, replica => replica.AdminTokens));
        yield return new("same_admin_tokens", Cluster, ofTokens.FirstOrDefault(problem => problem is not null));

        var weak = replicas.Max(replica => replica.WeakTokens);
        yield return new("strong_tokens", Cluster, weak > 0 ? $"{weak} tokens are easy to guess, 'openssl rand -base64 24' creates better ones" : null)
        {
            IsAdvice = true,
        };

        if (replicas.Where(replica => replica.StateBytesMax is not null).MaxBy(replica => replica.Progress?.AppliedIndex) is { } newest)
        {
            // These are advice, because they must not hold up the restarts that give the voters more memory.
            var limits = replicas.Where(one => one.IsVoter).Select(one => new VoterLimit(one.Replica, one.OwnStateBytesMax, one.Progress is null)).ToList();
            var size = StateWarnings.OfSize(newest.StateBytes ?? 0, newest.StateBytesMax ?? 0, limits);
            var room = newest.FullestRoom is { } name ? StateWarnings.OfRoom(new(name, newest.FullestRoomPercent ?? 0)) : null;
            yield return new("state_has_room", Cluster, size ?? room) { IsAdvice = true };
            yield return new("leases_expire", Cluster, StateWarnings.OfLeaseGrace(newest.LeaseGraceMs ?? 0)) { IsAdvice = true };
            yield return new("expired_are_removed", Cluster, StateWarnings.OfExpiryHold(newest.ExpiryHoldMs ?? 0)) { IsAdvice = true };
        }

        foreach (var replica in replicas)
        {
            if (StateWarnings.OfConnections(replica.ConnectionsPercent ?? 0) is { } crowded)
                yield return new("clients_have_room", replica.Replica, crowded) { IsAdvice = true };
        }

        // This is advice, because it must not hold up the upgrade to a release that fixes the bug.
        foreach (var replica in replicas.Where(replica => replica.BrokenInvariants is not null))
            yield return new("invariants_hold", replica.Replica, $"{replica.BrokenInvariants}, correct these records and report the bug") { IsAdvice = true };

        foreach (var replica in replicas.Where(replica => replica.HeldVersion is not null))
            yield return new("version_free", replica.Replica, DescribeHold(replica)) { IsAdvice = true };

        foreach (var replica in replicas.Where(replica => replica.CertificateUntil is not null))
        {
            var until = DateTimeOffset.FromUnixTimeMilliseconds(replica.CertificateUntil!.Value);
            var problem = $"a certificate expires at {until:u}, renew it; the replica loads the new one by itself";
            yield return new("certificates_valid", replica.Replica, replica.Renewal is null ? null : problem) { IsAdvice = replica.Renewal != "urgent" || IsReader(replica) };
        }

        // Digests are comparable only at the same revision. A reader can lack later entries that changed only the time, so it needs the same index, too.
        var voters = replicas.Where(replica => !IsReader(replica)).Select(replica => replica.Progress).OfType<ReplicaProgress>();
        var all = replicas.Select(replica => replica.Progress).OfType<ReplicaProgress>();
        IEnumerable<ReplicaProgress>[] digests = [.. voters.GroupBy(one => one.Revision), .. all.GroupBy(one => (one.Revision, one.AppliedIndex))];
        var differences = digests.Select(same => DifferenceIn(same.Select(progress => progress.Digest)));
        yield return new("same_digest", Cluster, differences.FirstOrDefault(problem => problem is not null));
    }

    private static string DescribeHold(ReplicaAnswer replica) => replica switch
    {
        _ when replica.Progress?.Version > replica.HeldVersion =>
            $"the hold at {replica.HeldVersion} came too late: the state version is {replica.Progress.Version}, so there is no way back",
        _ when IsReader(replica) => "only voters can hold the state version",
        _ => $"holds the state version at {replica.HeldVersion}, start it without --hold-state-version to complete the upgrade",
    };

    private static bool IsReader(ReplicaAnswer replica) => replica.IsReader || replica.Role == "reader";

    private static string? DifferenceOf(IEnumerable<ReplicaAnswer> replicas, Func<ReplicaAnswer, string?> value)
    {
        var groups = replicas.Where(replica => value(replica) is not null).GroupBy(value, replica => replica.Replica)
            .Select(same => string.Join(" and ", same)).ToList();
        return groups.Count > 1 ? string.Join(" differ from ", groups) : null;
    }

    private static string? DifferenceIn(IEnumerable<string> values) =>
        values.Distinct().ToList() is { Count: > 1 } several ? string.Join(" and ", several) : null;

    private static string Distance(TimeSpan ahead) => $"{ahead.Duration():d\\.hh\\:mm\\:ss} {(ahead > TimeSpan.Zero ? "ahead of" : "behind")}";
}
