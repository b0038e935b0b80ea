using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Certificates;

/// <summary>
/// Watches the certificates of a replica. Loads renewed certificates even when there are no new connections. Logs when a renewed certificate was loaded, when a
/// changed file cannot be used, and when a certificate expires soon.
/// </summary>
/// <remarks>Thread-safe, except that only one call of <see cref="RunAsync"/> may run at a time.</remarks>
internal sealed class CertificateMonitor(TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ReminderPause = TimeSpan.FromDays(1);

    private ImmutableArray<Watched> _watched = [];

    /// <summary>The certificates that are currently in use.</summary>
    public IEnumerable<CertificateState> States => _watched.Select(watched => watched.Read());

    /// <summary>The certificate that must be renewed first; null without TLS.</summary>
    public (CertificateState Certificate, Renewal Renewal)? First
    {
        get
        {
            var now = time.GetUtcNow();
            return States.Select(state => ((CertificateState, Renewal)?)(state, state.Validity.RenewalAt(now)))
                .OrderByDescending(state => state!.Value.Item2).ThenBy(state => state!.Value.Item1.Validity.Until).FirstOrDefault();
        }
    }

    /// <summary>The reason why a present file cannot be used, and why a restart would fail; null when all files can be used.</summary>
    public string? Problem => States.Select(state => state.Problem).FirstOrDefault(problem => problem is not null);

    /// <summary>Adds a certificate.</summary>
    public void Add(Func<CertificateState> read) => ImmutableInterlocked.Update(ref _watched, watched => watched.Add(new(read, read().Content)));

    /// <summary>Adds a gauge that reports the remaining lifetime of each certificate.</summary>
    public void AddGauge(Meter meter) => meter.CreateObservableGauge(
        "membership.certificate.remaining", Remaining, "s",
        "Time until the TLS certificates expire, by `membership.certificate`: `peers`, `authority` (of other replicas), `clients`.");

    /// <summary>Returns the remaining time of each certificate in seconds, for a gauge.</summary>
    public IEnumerable<Measurement<double>> Remaining() => States.Select(state => new Measurement<double>(
        (state.Validity.Until - time.GetUtcNow()).TotalSeconds, new KeyValuePair<string, object?>("membership.certificate", state.Use)));

    public async Task RunAsync(CancellationToken stop)
    {
        var ticker = new Ticker(Period, time);
        do
        {
            foreach (var watched in _watched) Check(watched);
        }
        while (await ticker.NextAsync(stop).ConfigureAwait(false));
    }

    private void Check(Watched watched)
    {
        var state = watched.Read();
        if (state.Content != watched.Content)
        {
            logger.CertificateRenewed(state.Use, state.Source, state.Validity.Until);
            watched.Content = state.Content;
            watched.ReportedAt = null;
        }

        if (state.Problem is { } problem && problem != watched.Problem) logger.CertificateUnusable(state.Use, problem);
        watched.Problem = state.Problem;
        var renewal = state.Validity.RenewalAt(time.GetUtcNow());
        if (renewal == Renewal.None || (watched.ReportedAt is { } toldAt && renewal == watched.Reported && time.GetElapsedTime(toldAt) < ReminderPause)) return;
        watched.Reported = renewal;
        watched.ReportedAt = time.GetTimestamp();
        if (renewal == Renewal.Urgent) logger.CertificateExpiresNow(state.Use, state.Source, state.Validity.Until);
        else logger.CertificateExpires(state.Use, state.Source, state.Validity.Until);
    }

    private sealed class Watched(Func<CertificateState> read, object content)
    {
        public Func<CertificateState> Read { get; } = read;

        public object Content { get; set; } = content;

        public string? Problem { get; set; }

        public Renewal Reported { get; set; }

        public long? ReportedAt { get; set; }
    }
}
