using Membership.Replication.Raft;
using Membership.Replication.Transport;

namespace Membership.Replication.Requests;

/// <summary>Finds the limits of the state's size that fit every voter. Runs on the leader.</summary>
/// <remarks>A limit rises only when all voters answer, because a voter that is down may have the least memory. Thread-safe.</remarks>
internal sealed class StateLimitChoice(ReplicaCluster cluster, MembershipStore store, StateLimit own, Func<string, bool> isVoter)
{
    private volatile Tuple<StateLimit>? _chosen;

    /// <summary>The limits that the state should have. Before the voters have answered, these are the present limits, or else this replica's own.</summary>
    public StateLimit Wanted => _chosen?.Item1 ?? (store.Summary.Limit is { BytesMax: > 0 } present ? present : own);

    /// <summary>Called with the statuses of each exchange.</summary>
    public void Check(IEnumerable<PeerStatus> statuses)
    {
        if (!cluster.IsLeading)
        {
            _chosen = null;
            return;
        }

        List<StateLimit> limits =
            [own, .. statuses.Where(status => isVoter(status.ReplicaId)).Select(status => new StateLimit(status.OwnBytesMax, status.OwnCallerBytesMax))];
        if (limits.Count < cluster.Members.Count) limits.Add(store.Summary.Limit);
        limits.RemoveAll(limit => limit.BytesMax == 0);
        _chosen = new(new(limits.Min(limit => limit.BytesMax), limits.Min(limit => limit.CallerBytesMax)));
    }
}
