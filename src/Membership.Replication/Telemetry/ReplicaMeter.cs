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
        CommitBatch = _meter.CreateHistogram("membership.commit.batch", "{mutation}", "The number of mutations in one entry of the leader.", null, Mutations);
        FsyncDuration = Duration("membership.log.fsync.duration", "Time for which a flush or commit of the log waited for the disk.");
        SnapshotDuration = Duration("membership.snapshot.write.duration", "Time to write one snapshot, including its fsync.");
        SnapshotFetchDuration = Duration("membership.snapshot.fetch.duration", "Time to fetch and verify one snapshot from a peer.");
        SnapshotBytes = _meter.CreateCounter<long>("membership.snapshot.written", "By", "Bytes of the snapshots written here.");
        WatchConsumers = _meter.CreateUpDownCounter<int>("membership.watch.consumers", "{consumer}", "Consumers that read events or wait for them.");
        WatchCutOffs = _meter.CreateCounter<long>(
            "membership.watch.cut_offs", "{consumer}", "The number of times that a consumer was told that the requested events are gone.");
        JobFailures = _meter.CreateCounter<long>("membership.job.failures", "{failure}", "Exceptions of jobs and subscribers, by `membership.job.name`.");
        SubscriptionEvents = _meter.CreateCounter<long>("membership.subscription.events", "{event}", "Events that subscribers handled, by `membership.job.name`.");
        SubscriptionGaps = _meter.CreateCounter<long>(
            "membership.subscription.gaps", "{gap}", "The number of times that a subscriber missed events, by `membership.job.name`.");
    }

    /// <summary>The meter, for further instruments of servers that are built on a replica.</summary>
    public Meter Meter => _meter;

    /// <summary>The instruments for applied entries.</summary>
    public AppliedInstruments Applied { get; }

    public Histogram<double> CommitDuration { get; }
    public Histogram<int> CommitBatch { get; }
    public Histogram<double> FsyncDuration { get; }
    public Histogram<double> SnapshotDuration { get; }
    public Histogram<double> SnapshotFetchDuration { get; }
    public Counter<long> SnapshotBytes { get; }
    public UpDownCounter<int> WatchConsumers { get; }
    public Counter<long> WatchCutOffs { get; }

    public Counter<long> JobFailures { get; }

    public Counter<long> SubscriptionEvents { get; }

    public Counter<long> SubscriptionGaps { get; }

    /// <inheritdoc/>
    public void Dispose() => _meter.Dispose();

    /// <summary>Creates a histogram of durations in seconds.</summary>
    public Histogram<double> Duration(string name, string what) => _meter.CreateHistogram(name, "s", what, null, Seconds);
}
