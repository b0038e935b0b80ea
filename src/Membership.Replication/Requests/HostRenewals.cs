using Membership.Queries;

namespace Membership.Replication.Requests;

/// <summary>Proposes the plain renewals that a host sends for its nodes under the host's own identity.</summary>
/// <remarks>
/// Sessions belong to an actor and a client. Behind a load balancer, each node would need one for every host. As the admin, a host needs one for its whole
/// fleet, and each renewal settles an earlier one. A plain renewal has no event or audit record, so its actor is not visible.
/// </remarks>
internal static class HostRenewals
{
    /// <summary>Returns true for a node's renewal of its own lease, without an audit record.</summary>
    public static bool Cover(Mutation mutation, Actor actor) =>
        mutation is RenewNode { AuditReason: null, OnBehalfOf: null } renewal && actor.Kind == ActorKind.Node && actor.Node == renewal.Node;

    /// <summary>Returns the outcome that the node would have received.</summary>
    /// <param name="node">The node, as the host names it.</param>
    /// <param name="readConfirmed">Returns the current keys.</param>
    /// <param name="proposeAs">Proposes the renewal, with a request id that is unique across all nodes.</param>
    public static async Task<Outcome> ProposeAsync(Actor node, Func<Task<CredentialRecords>> readConfirmed, Func<Actor, Task<Outcome>> proposeAs)
    {
        bool hasCurrentKey;
        try
        {
            hasCurrentKey = node.MeansCurrentKey || (await readConfirmed().ConfigureAwait(false)).PresentKey(node.Node)?.Version == node.Version;
        }
        catch (Exception e) when (e is ReplicaUnavailableException or OperationCanceledException)
        {
            return new(Code.Unavailable, 0);
        }

        // The state machine rejects a replaced key, and stores nothing for it.
        var outcome = await proposeAs(hasCurrentKey ? Actor.Admin() : node).ConfigureAwait(false);
        return outcome.Code == Code.NodeNotFound ? new(Code.StaleCredential, outcome.Revision) : outcome;
    }
}
