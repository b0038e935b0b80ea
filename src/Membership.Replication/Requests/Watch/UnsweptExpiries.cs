using Membership.State;

namespace Membership.Replication.Watch;

/// <summary>Finds the networks whose members have expired without an event, because the sweep is behind. Their peer streams must not wait.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class UnsweptExpiries(MembershipStore store)
{
    private long _reportedUntil;

    /// <summary>Returns the networks with new expiries since the previous call.</summary>
    /// <param name="nextRevision">The first revision whose events are not available yet.</param>
    public IEnumerable<NetworkId> FindNew(ulong nextRevision)
    {
        if (store.Summary.TimeToNextEnd == 0) return store.Read(nextRevision, Find);

        // Cluster time may be set back before the sweep falls behind again.
        _reportedUntil = 0;
        return [];
    }

    private SortedSet<NetworkId> Find(MembershipState state, ulong nextRevision)
    {
        var now = state.Tables.Ends.Now;
        if (now < _reportedUntil) _reportedUntil = 0;
        var networks = state.Tables.FindNetworksWithExpired(_reportedUntil);

        // Until the events of this state are available, a stream that has read an older state can still begin to wait. So the next call reports them again.
        if (state.Revision < nextRevision) _reportedUntil = now;
        return networks;
    }
}
