using Membership.Replication;
using Membership.State;

namespace Membership.Registry.Handling;

/// <summary>Provides the state from which an answer takes the expiry of a new join key. The outcome has only the id of the key.</summary>
internal static class KeyDates
{
    /// <summary>Returns a state that includes the revision; null when the replica has none. The answer must still deliver the key then.</summary>
    public static async ValueTask<MembershipState?> ReadAsync(MembershipReplica replica, ulong revision, CancellationToken token)
    {
        try
        {
            if (replica.Revision < revision) await replica.ConfirmForClientAsync(token).ConfigureAwait(false);
            return replica.State;
        }
        catch (ReplicaUnavailableException)
        {
            return null;
        }
    }
}
