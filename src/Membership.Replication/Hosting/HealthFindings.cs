using Membership.Protocol.Answers;
using Membership.Replication.Certificates;
using Membership.Replication.Overload;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Membership.Replication.Hosting;

/// <summary>The result of one check within a health check.</summary>
/// <param name="Name">The stable name of the check.</param>
/// <param name="Problem">The problem and what to do about it; null when there is no problem.</param>
/// <param name="IsServed">
/// True when the replica still serves clients despite the problem. The result of the health check is then "degraded" instead of a failure.
/// </param>
internal readonly record struct HealthFinding(string Name, string? Problem, bool IsServed = false)
{
    /// <summary>
    /// Combines findings into one result. The data of the result contains the figures and all findings. The description of the result contains the
    /// problems. Without a problem, it is <paramref name="summary"/>.
    /// </summary>
    public static HealthCheckResult ToResult(
        IReadOnlyList<HealthFinding> findings, HealthCheckContext context, IReadOnlyDictionary<string, object> figures, Exception? exception = null,
        string? summary = null)
    {
        var data = new Dictionary<string, object>(figures);
        foreach (var finding in findings) data[finding.Name] = finding.Problem ?? "ok";
        var failed = findings.Where(finding => finding.Problem is not null).ToArray();
        if (failed.Length == 0) return HealthCheckResult.Healthy(summary, data);
        var status = failed.All(finding => finding.IsServed) ? HealthStatus.Degraded : context.Registration.FailureStatus;
        return new(status, string.Join(' ', failed.Select(finding => $"{finding.Name}: {finding.Problem}")), exception, data);
    }
}

/// <summary>The checks within a health check. Each finding describes what is wrong and what an operator should do.</summary>
internal static class HealthFindings
{
    public static HealthFinding NotStopped(ReplicaFault? fault) => new(
        "not_stopped", fault is null ? null : $"{fault.Code}: {fault.Message} {RemedyFor(fault.Kind)}");

    public static HealthFinding NotFenced(ReplicaDivergence? divergence) => new("not_fenced", divergence is null
        ? null
        : $"{divergence.Message} The replica repairs itself from a peer if a majority agrees. Send clients to another replica, and keep the data folder.");

    public static HealthFinding InvariantsHold(string? broken) => new("invariants_hold", broken is null
        ? null
        : $"The state breaks an invariant ({broken}): correct these records, and report the bug.", IsServed: true);

    public static HealthFinding HasVote(ReplicaStatus status) => new(
        "has_vote", status.Role == ReplicaRole.Standby ? status.MissingVote : null, IsServed: true);

    public static HealthFinding HasLeader(ReplicaStatus status) => new("has_leader", status.Leader is null
        ? "No leader is known: wait for an election. If it lasts, check that a majority of the replicas runs and can reach one another."
        : null, IsServed: status.Role == ReplicaRole.Reader);

    public static HealthFinding CallsLeader(ReplicaStatus status, bool canCall) => new("calls_leader", canCall || status.Leader is null
        ? null
        : $"Calls or large writes from this replica do not reach the leader '{status.Leader}', or its responses are lost: send clients to another replica, "
            + "and check firewalls, routes and the MTU towards the leader's peer address.", IsServed: status.Role == ReplicaRole.Reader);

    public static HealthFinding Applies(ReplicaStatus status, bool standsStill) => new("applies", standsStill
        ? "Entries are pending, but this replica applies none: send clients to another replica. If it lasts, check the disk and the links from the leader."
        : null, IsServed: status.Role == ReplicaRole.Reader);

    public static HealthFinding ReaderHasState(bool waits) => new("reader_has_state", waits
        ? "The reader has not copied the state yet: add it with 'membership cluster add-reader', and check that it reaches a voter."
        : null);

    public static HealthFinding ReaderIsFresh(TimeSpan? age) => new("reader_is_fresh", age > ClusterReport.StaleAge
        ? $"The reader's state is {age.Value.TotalSeconds:0} s old, and only stale reads work: check the voters, and the links to them."
        : null, IsServed: true);

    public static HealthFinding ClockAgrees(ReplicaStatus status) => new("clock_agrees", status.HasClockSkew
        ? "The clock differs too much from those of a majority: set it by NTP."
        : null, IsServed: true);

    public static HealthFinding CertificatesValid((CertificateState Certificate, Renewal Renewal)? first, string? problem = null) => new(
        "certificates_valid",
        problem is not null ? $"{problem} Correct the files before the next restart."
        : first is { Renewal: not Renewal.None, Certificate: var due }
            ? $"The certificate of {due.Source} expires at {due.Validity.Until.ToUniversalTime():u}: "
                + "renew it in place, the replica takes the new one by itself."
            : null,
        IsServed: true);

    public static HealthFinding CaughtUp(ReplicaStatus status, long commitIndexAtStart) => new("caught_up", status.AppliedIndex < commitIndexAtStart
        ? $"It is still applying the log: index {status.AppliedIndex} of {commitIndexAtStart}."
        : null);

    public static HealthFinding Lag(long lag, int lagMax) => new("lag", lag > lagMax
        ? $"{lag} committed entries are not applied here, more than {lagMax}: wait; if it grows, the machine is too slow for the load."
        : null);

    public static HealthFinding DiskWritable(string? problem) => new("disk_writable", problem is null
        ? null
        : $"{problem} Free some space, or check the disk and the folder's permissions.");

    private static string RemedyFor(ReplicaFaultKind kind) => kind switch
    {
        ReplicaFaultKind.UnsupportedFormat => "Start it with the newer version of the library.",
        ReplicaFaultKind.DiskFull => "Free some disk space, then start it again.",
        ReplicaFaultKind.LogFailed or ReplicaFaultKind.DiskSlow or ReplicaFaultKind.SnapshotFailed => "Check the disk, then start it again.",
        ReplicaFaultKind.ApplyFailed => "A restart alone does not help.",
        ReplicaFaultKind.Removed => "Empty its data folder before you add it again, or leave it off.",
        ReplicaFaultKind.HistoryLost =>
            "Keep the data folder: it holds changes that the others have lost. "
            + "Stop all replicas and recover the cluster from this folder, or empty it to accept the loss.",
        _ => "Keep the data folder, report it, and start it again.",
    };

    /// <summary>
    /// Checks that cluster time is not too far ahead of this replica's clock. While cluster time is too far ahead, even correctly signed changes are refused as
    /// expired.
    /// </summary>
    public static HealthFinding ClusterTime(ReplicaStatus status)
    {
        var ahead = status.ClusterTime - status.Clock;
        return new("cluster_time", status.HasClockSkew || ahead <= Limits.Production.TimeAheadMaxMs ? null : TimeProblem(TimeSpan.FromMilliseconds(ahead)),
            IsServed: true);
    }

    private static string TimeProblem(TimeSpan ahead) =>
        $"Cluster time is {ahead:d\\.hh\\:mm\\:ss} ahead of this machine's clock, and signed writes are rejected as expired. "
        + "If the clock is wrong, set it by NTP. "
        + "If it is right, cluster time goes back within a minute, unless signed writes were accepted in the time ahead: "
        + "then run 'membership cluster correct-time'.";

    public static HealthFinding DiskAnswers(TimeSpan? pause) => new("disk_answers", pause is { } time
        ? $"The disk has not responded for {time.TotalSeconds:0.0} s: send clients to another replica, and check the disk. "
            + "The replica continues by itself when the disk responds."
        : null);

    public static HealthFinding ThreadPoolServes(ThreadPoolMonitor pool) => new("thread_pool_serves", pool.IsStarved
        ? $"Work has waited {pool.Delay.TotalMilliseconds:0} ms for the thread pool: find the code that blocks its threads, or raise ExtraThreadsMax. "
            + "If the host fixes the pool's minimum by ThreadPoolMinThreads, raise or remove that setting."
        : null, IsServed: true);

    public static HealthFinding WritesSucceed(string? failure) => new("writes_succeed", failure is null
        ? null
        : $"A write has failed within the last {FailedWrites.ShownFor.TotalMinutes} minutes ({failure}): free some space, or check the disk.", IsServed: true);

    public static HealthFinding HasRoomForSnapshots(string? shortage) => new("snapshots_have_room", shortage is null
        ? null
        : $"There is no disk space for a snapshot ({shortage}): free some space before the log fills the disk.", IsServed: true);
}

/// <summary>
/// Fails when the replica has stopped permanently, or could not start. A replica that is still opening its data folder counts as alive.
/// </summary>
internal sealed class ReplicaLiveCheck(MembershipReplica replica) : IHealthCheck
{
    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var fault = replica.IsStarted ? replica.Status.Fault : null;
        var finding = HealthFindings.NotStopped(fault);

        // A failed probe would end a host that wants to continue without its replica.
        finding = finding with { Problem = finding.Problem ?? replica.StartError?.Message, IsServed = !replica.StopsHost };
        return Task.FromResult(HealthFinding.ToResult([finding], context, new Dictionary<string, object>(), fault?.Exception ?? replica.StartError));
    }
}

/// <summary>
/// Fails when the replica cannot serve changes and confirmed reads now. The result contains the reason and what to do. The result is "degraded" when the
/// replica serves clients despite a problem, for example without a vote.
/// </summary>
internal sealed class ReplicaReadyCheck(MembershipReplica replica) : IHealthCheck
{
    /// <inheritdoc/>
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        if (!replica.IsStarted)
        {
            var notStarted = new HealthFinding(
                "started", replica.StartError?.Message ?? "The replica is still opening its data folder: wait, and look at the log if it takes minutes.");
            return HealthFinding.ToResult([notStarted], context, new Dictionary<string, object>());
        }

        var engine = replica.Engine;
        var tolerance = await engine.Tolerance.ReadAsync(cancellationToken).ConfigureAwait(false);
        var (status, state) = (replica.Status, engine.Store.Summary);
        var window = engine.Store.Read(0, static (state, _) => state.AuditWindow);
        var limits = ReplicaReport.LimitsOf(engine.Tolerance.LastReports);
        HealthFinding[] findings =
        [
            HealthFindings.NotStopped(status.Fault),
            HealthFindings.NotFenced(status.Divergence),
            HealthFindings.HasVote(status),
            HealthFindings.HasLeader(status),
            HealthFindings.ClockAgrees(status),
            HealthFindings.ClusterTime(status),
            HealthFindings.CertificatesValid(replica.Certificates.First, replica.Certificates.Problem),
            new("tokens_usable", engine.Accepted?.FileProblem, IsServed: true),
            HealthFindings.DiskAnswers(status.DiskPause),
            HealthFindings.ThreadPoolServes(ThreadPoolMonitor.Shared),
            HealthFindings.CaughtUp(status, engine.CommitIndexAtStart),
            HealthFindings.Lag(engine.Lag, replica.ReadyLagMax),
            HealthFindings.HasRoomForSnapshots(engine.Scheduler.SpaceProblem),
            HealthFindings.WritesSucceed(engine.FailedWrites.Problem),
            new("state_has_room", StateWarnings.OfSize(state.Bytes, state.Limit.BytesMax, limits) ?? StateWarnings.OfRoom(state.FullestRoom), IsServed: true),
            new("clients_have_room", StateWarnings.OfConnections(replica.MeasureConnections?.Invoke() ?? 0), IsServed: true),
            new("audit_window", StateWarnings.OfAuditWindow(window), IsServed: true),
            new("leases_expire", StateWarnings.OfLeaseGrace(state.LeaseGraceMs), IsServed: true),
            new("expired_are_removed", StateWarnings.OfExpiryHold(state.ExpiryHoldMs), IsServed: true),
            HealthFindings.InvariantsHold(engine.Invariants.Broken),
            HealthFindings.DiskWritable(await engine.Disk.FindProblemAsync(cancellationToken).ConfigureAwait(false)),
            HealthFindings.CallsLeader(status, engine.Progress.CallsLeader),
            HealthFindings.Applies(status, engine.Progress.StandsStill),
        ];
        if (engine.IsReader) findings = [.. findings, HealthFindings.ReaderHasState(engine.WaitsForState), HealthFindings.ReaderIsFresh(status.StateAge)];
        var figures = FiguresOf(status).Concat(FiguresOf(tolerance)).ToDictionary();
        figures["thread_pool_delay_ms"] = (long)ThreadPoolMonitor.Shared.Delay.TotalMilliseconds;
        if (window is { } kept) figures["audit_window_s"] = (long)kept.TotalSeconds;
        if (status.HeldStateVersion is { } held) figures["held_version"] = held;
        if (status.StateAge is { } age) figures["age_ms"] = (long)age.TotalMilliseconds;
        return HealthFinding.ToResult(findings, context, figures, status.Fault?.Exception, tolerance?.ToString());
    }

    private static Dictionary<string, object> FiguresOf(FaultTolerance? tolerance) => tolerance is null ? [] : new()
    {
        ["voters"] = tolerance.Voters,
        ["healthy_voters"] = tolerance.HealthyVoters,
        ["failures_tolerated"] = tolerance.Failures,
    };

    private static Dictionary<string, object> FiguresOf(ReplicaStatus status) => new()
    {
        ["role"] = status.Role.ToString(),
        ["leader"] = status.Leader ?? "",
        ["term"] = status.Term,
        ["commit_index"] = status.CommitIndex,
        ["applied_index"] = status.AppliedIndex,
        ["revision"] = status.Revision,
        ["snapshot_index"] = status.SnapshotIndex,
    };
}
