using System.Diagnostics.Metrics;
using Membership.Replication.Overload;
using Membership.Replication.Telemetry;
using Membership.State;

namespace Membership.Replication.Engine;

/// <summary>The gauges of a replica. Each gauge reads existing data when a listener collects measurements.</summary>
internal static class ReplicaGauges
{
    /// <summary>Adds the gauges.</summary>
    public static void Add(Meter meter, ReplicaEngine engine)
    {
        AddRaft(meter, engine);
        AddState(meter, engine);
        AddTolerance(meter, engine);
        AddReaders(meter, engine);
        meter.CreateObservableGauge(
            "membership.queue.length", () => engine.Leadership.Current?.Waiting ?? 0, "{proposal}", "Proposals queued on the leader; 0 elsewhere.");
        meter.CreateObservableGauge(
            "membership.thread_pool.delay", () => ThreadPoolMonitor.Shared.Delay.TotalSeconds, "s", "The longest recent thread pool queueing delay.");
        meter.CreateObservableGauge(
            "membership.thread_pool.added", () => ThreadPoolMonitor.Shared.Added, "{thread}",
            "Threads that the library has added to the thread pool's minimum.");
        meter.CreateObservableGauge("membership.watch.held", () => engine.Events.Bytes, "By", "Size of the watch event buffer.");
        meter.CreateObservableGauge(
            "membership.snapshot.size", () => engine.Snapshots.Latest?.Length ?? 0, "By", "Size of the newest snapshot on disk; 0 for none.");
        meter.CreateObservableGauge(
            "membership.snapshot.index", () => engine.Snapshots.Latest?.Index ?? 0, "{entry}", "The last log index within the newest snapshot; 0 for none.");
    }

    private static void AddRaft(Meter meter, ReplicaEngine engine)
    {
        meter.CreateObservableGauge("membership.raft.term", () => engine.Term, "{term}", "The Raft term, which increases with each election.");
        meter.CreateObservableGauge("membership.raft.leader", () => engine.Cluster.IsLeading ? 1 : 0, "1", "1 while this replica leads, else 0.");
        meter.CreateObservableGauge("membership.raft.has_leader", () => engine.HasLeader ? 1 : 0, "1", "1 while this replica knows a leader, else 0.");
        meter.CreateObservableGauge("membership.log.last_index", () => engine.Log.LastEntryIndex, "{entry}", "The last index of the log.");
        meter.CreateObservableGauge(
            "membership.log.commit_index", () => engine.Log.LastCommittedEntryIndex, "{entry}", "The last index known to be committed.");
        meter.CreateObservableGauge("membership.apply.index", () => engine.Log.LastAppliedIndex, "{entry}", "The last index applied.");
        meter.CreateObservableGauge("membership.apply.lag", () => engine.Lag, "{entry}", "Committed entries that this replica has not applied yet.");
        meter.CreateObservableGauge(
            "membership.fenced", () => engine.Quarantine.IsActive || engine.Fault.Current is not null ? 1 : 0, "1",
            "1 while the replica is quarantined or has stopped permanently, else 0.");
        meter.CreateObservableGauge(
            "membership.clock.skewed", () => engine.Clocks.HasSkew ? 1 : 0, "1", "1 while clock skew prevents this replica from leading.");
    }

    private static void AddTolerance(Meter meter, ReplicaEngine engine)
    {
        meter.CreateObservableGauge("membership.raft.voters", () => engine.Cluster.Members.Count, "{voter}", "The voters that this replica knows.");
        meter.CreateObservableGauge(
            "membership.raft.failures_tolerated", Measure, "{voter}", "How many more voter failures the cluster can survive, as of the previous collection.");

        IEnumerable<Measurement<int>> Measure()
        {
            _ = engine.Tolerance.RefreshAsync().MayBeAbandoned();
            return engine.Tolerance.Last is { } tolerance ? [new(tolerance.Failures)] : [];
        }
    }

    private static void AddReaders(Meter meter, ReplicaEngine engine)
    {
        meter.CreateObservableGauge("membership.readers", () => engine.Store.Readers.Length, "{reader}", "Readers in the cluster.");
        meter.CreateObservableGauge("membership.reader.age", Measure, "s", "How stale a reader may be. Not reported by voters.");

        IEnumerable<Measurement<double>> Measure() => engine.StateAge is { } age ? [new(age.TotalSeconds)] : [];
    }

    private static void AddState(Meter meter, ReplicaEngine engine)
    {
        meter.CreateObservableGauge("membership.revision", () => (long)engine.Store.Revision, "{revision}", "The last applied revision.");
        meter.CreateObservableGauge("membership.networks", () => engine.Store.CheapCounts.Networks, "{network}", "Networks, excluding the backbone.");
        meter.CreateObservableGauge("membership.nodes", () => engine.Store.CheapCounts.Nodes, "{node}", "Registered nodes.");
        meter.CreateObservableGauge(
            "membership.members", () => engine.Store.Counts.Members, "{member}", "Memberships in all networks except the backbone.");
        meter.CreateObservableGauge("membership.invites", () => engine.Store.CheapCounts.Invites, "{invite}", "Pending invites.");
        meter.CreateObservableGauge(
            "membership.join_keys.expiring", MeasureKeys, "{key}",
            "Enrolling keys that last a month or more, have been used, and expire within a week, by `membership.network.id`.");
        meter.CreateObservableGauge("membership.state.size", () => engine.Store.Summary.Bytes, "By", "The state size, as counted towards its limit.");
        meter.CreateObservableGauge(
            "membership.outcomes.size", () => engine.Store.Summary.OutcomeBytes, "By", "Deduplication memory used by sessions, outcomes and idempotency keys.");
        meter.CreateObservableGauge(
            "membership.rooms.usage", () => engine.Store.Summary.FullestRoom.Percent / 100d, "1", "Utilization of the fullest shared quota.");
        meter.CreateObservableGauge("membership.audit.window", MeasureWindow, "s", "The age of the oldest audit record, once the trail has dropped records.");
        meter.CreateObservableGauge(
            "membership.state.limit", () => engine.Store.Summary.Limit.BytesMax, "By", "The state size limit; 0 before state version 9.");
        meter.CreateObservableGauge(
            "membership.lease.grace", () => engine.Store.Summary.LeaseGraceMs / 1000d, "s", "The remaining grace period of ephemeral nodes after an outage.");

        // Each of these two scans an immutable state, in about 20 ms for a million leases, and holds up no write.
        meter.CreateObservableGauge("membership.leases", () => engine.Store.Current.CountLeases().All, "{node}", "Nodes that have a lease.");
        meter.CreateObservableGauge(
            "membership.leases.overdue", () => engine.Store.Current.CountLeases().Overdue, "{node}", "Nodes that have not renewed for half their lifetime.");
        meter.CreateObservableGauge(
            "membership.expiry.hold", () => engine.Store.Summary.ExpiryHoldMs / 1000d, "s", "Time left in the hold on deleting expired records.");
        meter.CreateObservableGauge(
            "membership.invariants.broken", () => engine.Invariants.Broken is null ? 0 : 1, "1", "1 while the state is known to break an invariant, else 0.");
        meter.CreateObservableGauge("membership.values", () => engine.Store.CheapCounts.Values, "{value}", "Stored application values.");
        meter.CreateObservableGauge(
            "membership.values.size", () => engine.Store.CheapCounts.ValueBytes, "By", "The size of all values. Its limit is 256 MiB.");
        meter.CreateObservableGauge(
            "membership.sessions", () => engine.Store.CheapCounts.Sessions, "{session}", "Client sessions kept for request deduplication.");

        IEnumerable<Measurement<int>> MeasureKeys() => engine.Store.Read(0, static (state, _) => state.Tables.FindExpiringKeys(state.ClusterTime))
            .CountBy(network => network)
            .Select(keys => new Measurement<int>(keys.Value, new KeyValuePair<string, object?>("membership.network.id", (int)keys.Key.Value)))
            .DefaultIfEmpty(new(0));

        IEnumerable<Measurement<double>> MeasureWindow() =>
            engine.Store.Read(0, static (state, _) => state.AuditWindow) is { } window ? [new(window.TotalSeconds)] : [];
    }
}
