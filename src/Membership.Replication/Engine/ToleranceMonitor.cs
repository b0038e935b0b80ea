using Membership.Protocol.Answers;

namespace Membership.Replication.Engine;

/// <summary>
/// Tells health checks and gauges how many more failures the cluster survives. They must not wait for a silent replica, so they may receive the result of
/// the previous read. The replicas are asked only when the result is read.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ToleranceMonitor(ClusterReport report, TimeProvider time, CancellationToken stopped)
{
    // Probes of health usually allow one second for the whole check.
    private static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(250);

    // Prometheus scrapes once a minute by default.
    private static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(2);

    // Clients can cause any number of refusals that need the reports.
    private static readonly TimeSpan ReuseTime = TimeSpan.FromSeconds(1);

    // A silent replica delays the reports by a second.
    private static readonly TimeSpan FirstWaitMax = TimeSpan.FromMilliseconds(1_500);

    private readonly Lock _sync = new();
    private Task _asking = Task.CompletedTask;
    private (IReadOnlyList<ReplicaReport> Reports, long Time) _last = ([], 0);

    /// <summary>The last result; null when there is no recent one.</summary>
    public FaultTolerance? Last => ReplicaReport.ToleranceOf(LastReports);

    /// <summary>The reports behind <see cref="Last"/>; empty when there are no recent ones.</summary>
    public IReadOnlyList<ReplicaReport> LastReports => ReportsWithin(AgeMax);

    /// <summary>Asks the replicas, unless a question is under way. The task ends when <see cref="Last"/> has the result, and never fails.</summary>
    public Task RefreshAsync()
    {
        lock (_sync) return _asking.IsCompleted ? _asking = Task.Run(AskAsync, CancellationToken.None) : _asking;
    }

    /// <summary>Returns a new result if the replicas answer at once, and otherwise <see cref="Last"/>.</summary>
    public async Task<FaultTolerance?> ReadAsync(CancellationToken token)
    {
        await RefreshAsync().MayBeAbandoned().WaitAsync(WaitMax, time, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Last;
    }

    /// <summary>Returns the reports of the last second, or else asks as <see cref="ReadAsync"/> does. Without older reports, it waits longer.</summary>
    public async Task<IReadOnlyList<ReplicaReport>> ReadReportsAsync(CancellationToken token)
    {
        if (ReportsWithin(ReuseTime).Count > 0) return LastReports;
        var wait = LastReports.Count == 0 ? FirstWaitMax : WaitMax;
        await RefreshAsync().MayBeAbandoned().WaitAsync(wait, time, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return LastReports;
    }

    private IReadOnlyList<ReplicaReport> ReportsWithin(TimeSpan age)
    {
        lock (_sync) return time.GetElapsedTime(_last.Time) <= age ? _last.Reports : [];
    }

    private async Task AskAsync()
    {
        IReadOnlyList<ReplicaReport> reports = [];
        try
        {
            reports = await report.AskAsync(withReaders: false, stopped).ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException or IOException)
        {
            // The replica is stopping, or its disk fails. Other findings report that.
        }

        lock (_sync) _last = (reports, time.GetTimestamp());
    }
}
