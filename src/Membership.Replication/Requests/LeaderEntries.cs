using System.Buffers;
using Membership.Replication.Raft;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Membership.State;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Requests;

/// <summary>Creates the log entries that do not come from proposals: upgrades of the state version, and checkpoints of the leader's state.</summary>
internal sealed class LeaderEntries(MembershipStore store, VersionUpgrade upgrade, Checkpoints checkpoints)
{
    /// <summary>The cluster time in Unix ms; 0 before the first entry.</summary>
    public long ClusterTime => store.Summary.ClusterTime;

    /// <summary>True while deleted networks still have members. The next entries remove them.</summary>
    public bool HasLeftMembers => store.Summary.MembersOfDeleted > 0;

    /// <summary>True when the leader has to write such an entry.</summary>
    public bool AreDue => upgrade.IsDue(store.Summary) || checkpoints.IsDue(store.Summary);

    /// <summary>Completes when an upgrade may have become due; null when the state has the newest version.</summary>
    public Task? NextUpgradeCheck => upgrade.NextCheck;

    /// <summary>Writes the next entry. Returns false when no entry is due. The leader must have applied all earlier entries.</summary>
    public bool TryWrite(IBufferWriter<byte> output)
    {
        var state = store.Summary;
        if (upgrade.IsDue(state)) EntryFormat.WriteStateVersion(output, upgrade.Target);
        else if (checkpoints.IsDue(state)) EntryFormat.WriteCheckpoint(output, new(state.AppliedIndex, state.Digest));
        else return false;
        return true;
    }
}

/// <summary>Finds the newest state version that every voter supports. Runs on the leader.</summary>
/// <remarks>
/// Source: command specification, 2.1. The cluster keeps its version while a voter does not answer or supports no newer version. It also keeps its version
/// while a voter has a different peer key or lacks one, because from <see cref="PeerProof.SinceStateVersion"/> on, the other replicas would refuse the
/// connections of that voter.
/// </remarks>
internal sealed class VersionUpgrade(
    ReplicaCluster cluster, PeerSet peers, MembershipStore store, Limits limits, Func<string, bool> isVoter, string? peerKeyId, TimeProvider time,
    ILogger logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private readonly HashSet<string> _withOtherKey = [];
    private volatile TaskCompletionSource _leading = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile TaskCompletionSource _checked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile uint _target;

    /// <summary>The state version to which the cluster can upgrade, because every voter supports it; 0 when no such version is known.</summary>
    public uint Target => _target;

    /// <summary>Completes after the next answers of the voters; null when the state has the newest version.</summary>
    public Task? NextCheck => store.Summary.Version < limits.NewestStateVersion ? _checked.Task : null;

    /// <summary>True when <see cref="Target"/> is newer than the version of the state.</summary>
    public bool IsDue(StateSummary state) => _target > state.Version;

    /// <summary>Called when this replica begins to lead. It then asks the voters at once, so that a new cluster does not stay at the first version.</summary>
    public void OnLeading() => _leading.TrySetResult();

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            await time.PauseUntilAsync(_leading.Task, Period, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            stop.ThrowIfCancellationRequested();
            if (_leading.Task.IsCompleted) _leading = new(TaskCreationOptions.RunContinuationsAsynchronously);

            // Usually this replica itself supports no newer version. In that case it has no reason to ask the others.
            if (!cluster.IsLeading || store.Summary.Version >= limits.NewestStateVersion) _target = 0;
            else await AskAsync(stop);
        }
    }

    private async Task AskAsync(CancellationToken stop)
    {
        var statuses = await peers.AskAllAsync(isVoter, (peer, t) => peer.GetStatusAsync(t), stop);
        foreach (var other in statuses.Where(
            status => !HasOurKey(status) && status.NewestStateVersion >= PeerProof.SinceStateVersion && _withOtherKey.Add(status.ReplicaId)))
            logger.HoldsVersion(other.ReplicaId);
        var isReady = statuses.Count >= cluster.Members.Count - 1 && statuses.All(
            status => status.NewestStateVersion < PeerProof.SinceStateVersion || HasOurKey(status));
        var target = isReady ? statuses.Select(status => status.NewestStateVersion).Append(limits.NewestStateVersion).Min() : 0;
        if (target > store.Summary.Version && target != _target) logger.VersionKnown(target);
        _target = target;
        Interlocked.Exchange(ref _checked, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }

    private bool HasOurKey(PeerStatus status) => status.PeerKeyId == peerKeyId;
}
