using System.Buffers;
using System.Security.Cryptography;
using Membership.Replication.Raft;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Membership.State;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Requests;

/// <summary>Finds the newest state version that every voter supports. Runs on the leader.</summary>
/// <remarks>
/// Source: reference/formats.md. The cluster keeps its version while a voter does not answer or supports no newer version. A voter that holds the
/// version reports the held version as its newest one.
/// </remarks>
internal sealed class VersionUpgrade(
    ReplicaCluster cluster, MembershipStore store, uint newest, StateLimitChoice limit, Func<string, bool> isVoter, ILogger logger)
{
    private volatile TaskCompletionSource _checked = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The state version that every voter supports; 0 when it is not known.
    private volatile uint _target;

    /// <summary>Completes after the next answers of the voters; null when the state has the newest version.</summary>
    public Task? NextCheck => store.Summary.Version < newest ? _checked.Task : null;

    /// <summary>True when every voter supports a newer version than that of the state, or when the state lacks its founding id or the right limit.</summary>
    public bool IsDue(StateSummary state) =>
        _target > state.Version || (state.Version >= MembershipState.FoundingIdSinceVersion && (state.FoundingId == 0 || state.Limit != limit.Wanted));

    /// <summary>Writes the entry that is due.</summary>
    public void Write(IBufferWriter<byte> output, StateSummary state)
    {
        var version = uint.Max(_target, state.Version);
        if (version < MembershipState.FoundingIdSinceVersion) EntryFormat.WriteStateVersion(output, version);
        else EntryFormat.WriteSettings(output, version, state.FoundingId == 0 ? NewFoundingId() : state.FoundingId, limit.Wanted);
    }

    /// <summary>Called with the statuses of each exchange, after <see cref="StateLimitChoice.Check"/>.</summary>
    public void Check(IEnumerable<PeerStatus> statuses)
    {
        if (!cluster.IsLeading || store.Summary.Version >= newest) _target = 0;
        else FindTarget([.. statuses.Where(status => isVoter(status.ReplicaId))]);
    }

    // The highest bit keeps the id from being 0, and gives all ids the same length.
    private static ulong NewFoundingId() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))) | (1UL << 63);

    private void FindTarget(List<PeerStatus> statuses)
    {
        var isReady = statuses.Count >= cluster.Members.Count - 1;
        var target = isReady ? statuses.Select(status => status.NewestStateVersion).Append(newest).Min() : 0;
        if (target > store.Summary.Version && target != _target) logger.VersionKnown(target);
        _target = target;
        Interlocked.Exchange(ref _checked, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }
}
