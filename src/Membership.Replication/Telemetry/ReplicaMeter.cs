using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace Membership.Replication.Telemetry;

/// <summary>The instruments of one replica.</summary>
/// <remarks>Thread-safe. Names and units follow OpenTelemetry. The manual's table of metrics is generated from the descriptions.</remarks>
internal sealed class ReplicaMeter : IDisposable
{
    /// <summary>
    /// The bucket boundaries for durations. The lowest, 0.1 ms, is about the time to apply a small entry. The highest, 10 s, is the default time limit of a
    /// request.
    /// </summary>
    public static readonly InstrumentAdvice<double> Seconds = new()
    {
        HistogramBucketBoundaries = [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
    };

    private static readonly InstrumentAdvice<int> Mutations = new() { HistogramBucketBoundaries = [0, 1, 4, 16, 64, 256, 1024, 4096] };

    private readonly Meter _meter;

    /// <param name="clusterId">The cluster.</param>
    /// <param name="replicaId">The replica.</param>
    public ReplicaMeter(string clusterId, string replicaId)
    {
        _meter = new(
            MembershipTelemetry.Name,
            MembershipTelemetry.Version,
            [new(MembershipTelemetry.ClusterTag, clusterId), new(MembershipTelemetry.ReplicaTag, replicaId)]);
        Applied = new(_meter);
        CommitDuration = Duration("membership.commit.duration", "Time from appending an entry on the leader until it is committed and applied here.");
        CommitBatch = _meter.CreateHistogram("membership.commit.batch", "{mutation}", "Mutations per log entry, measured on the leader.", null, Mutations);
        FsyncDuration = Duration("membership.log.fsync.duration", "Time that a log flush or commit waited for the disk.");
        SnapshotDuration = Duration("membership.snapshot.write.duration", "Time to write one snapshot, including its fsync.");
        SnapshotFetchDuration = Duration("membership.snapshot.fetch.duration", "Time to fetch and verify a snapshot from another replica.");
        SnapshotBytes = _meter.CreateCounter<long>("membership.snapshot.written", "By", "Snapshot bytes written by this replica.");
        WatchConsumers = _meter.CreateUpDownCounter<int>("membership.watch.consumers", "{consumer}", "Consumers that read events or wait for them.");
        WatchCutOffs = _meter.CreateCounter<long>(
            "membership.watch.cut_offs", "{consumer}", "Times that a consumer requested events that were no longer available.");
        JobFailures = _meter.CreateCounter<long>("membership.job.failures", "{failure}", "Exceptions from jobs and subscribers, by `membership.job.name`.");
        SubscriptionEvents = _meter.CreateCounter<long>("membership.subscription.events", "{event}", "Events that subscribers handled, by `membership.job.name`.");
        SubscriptionGaps = _meter.CreateCounter<long>(
            "membership.subscription.gaps", "{gap}", "The number of times that a subscriber missed events, by `membership.job.name`.");
        _meter.CreateObservableGauge(
            "membership.subscription.backlog", () => OfSubscriptions(job => job.Backlog), "{revision}",
            "Revisions that a subscription has yet to handle, by `membership.job.name`. Reported only by the leader.");
        _meter.CreateObservableGauge(
            "membership.subscription.call.age", () => OfSubscriptions(job => job.Backlog is null ? null : job.CallAge.TotalSeconds), "s",
            "How long a subscriber's current call has been running, by `membership.job.name`.");
    }

    /// <summary>The meter, for further instruments of servers that are built on a replica.</summary>
    public Meter Meter => _meter;

    /// <summary>The instruments for applied entries.</summary>
    public AppliedInstruments Applied { get; }

    public GuardedHistogram<double> CommitDuration { get; }
    public GuardedHistogram<int> CommitBatch { get; }
    public GuardedHistogram<double> FsyncDuration { get; }
    public GuardedHistogram<double> SnapshotDuration { get; }
    public GuardedHistogram<double> SnapshotFetchDuration { get; }
    public GuardedCounter<long> SnapshotBytes { get; }
    public GuardedCounter<int> WatchConsumers { get; }
    public GuardedCounter<long> WatchCutOffs { get; }

    public GuardedCounter<long> JobFailures { get; }

    public GuardedCounter<long> SubscriptionEvents { get; }

    public GuardedCounter<long> SubscriptionGaps { get; }

    /// <summary>The started jobs and subscriptions of the host, by their names. A leader reports these names to its peers.</summary>
    public ConcurrentDictionary<string, IJobFigures> Jobs { get; } = [];

    /// <summary>The traces of the changes that this replica has applied as the leader.</summary>
    public ChangeTraces Changes { get; } = new();

    /// <inheritdoc/>
    public void Dispose()
    {
        try
        {
            _meter.Dispose();
        }
        catch (Exception)
        {
            // A listener has failed at the end of its measurements.
        }
    }

    /// <summary>Creates a histogram of durations in seconds.</summary>
    public GuardedHistogram<double> Duration(string name, string what) => _meter.CreateHistogram(name, "s", what, null, Seconds);

    private IEnumerable<Measurement<double>> OfSubscriptions(Func<IJobFigures, double?> read)
    {
        foreach (var (name, job) in Jobs)
        {
            if (read(job) is { } value) yield return new(value, new KeyValuePair<string, object?>(MembershipTelemetry.JobTag, name));
        }
    }
}

/// <summary>The figures of a job or a subscription.</summary>
internal interface IJobFigures
{
    /// <summary>The number of revisions that are not handled; null for a job, and while this replica does not deliver.</summary>
    long? Backlog { get; }

    /// <summary>The time for which the present call of the subscriber has run; zero without a call.</summary>
    TimeSpan CallAge { get; }
}
