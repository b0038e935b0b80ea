using System.Buffers;
using System.Diagnostics;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Membership.Replication.Maintenance;
using Membership.Replication.Requests;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.State;
using Microsoft.Extensions.Logging;
using LogEntry = Membership.Replication.Storage.LogEntry;

namespace Membership.Replication.Engine;

/// <summary>Measures how long the application of each entry takes. While no listener collects these times, the class only passes entries on.</summary>
internal sealed class MeasuredStateMachine(ILogApplier inner, GuardedHistogram<double> duration, TimeProvider time) : ILogApplier
{
    /// <inheritdoc/>
    public ISnapshot? Snapshot => inner.Snapshot;

    /// <inheritdoc/>
    public SnapshotOffer? Offer => inner.Offer;

    /// <inheritdoc/>
    public void OnOpening(long beginning, long end) => inner.OnOpening(beginning, end);

    /// <inheritdoc/>
    public ValueTask ApplyAsync(LogEntry entry, CancellationToken token)
    {
        var within = (entry.Context as Batch)?.Entry;
        return within is null && !duration.Enabled ? inner.ApplyAsync(entry, token) : MeasureAsync(entry, within, token);
    }

    /// <inheritdoc/>
    public ValueTask InstallAsync(IRaftLogEntry snapshot, long index, CancellationToken token) => inner.InstallAsync(snapshot, index, token);

    private async ValueTask MeasureAsync(LogEntry entry, Activity? within, CancellationToken token)
    {
        using var apply = within is null ? default : ProposalTrace.Apply(within, entry.Index);
        var began = time.GetTimestamp();
        await inner.ApplyAsync(entry, token).ConfigureAwait(false);
        duration.Record(time.GetElapsedTime(began).TotalSeconds);
    }
}
