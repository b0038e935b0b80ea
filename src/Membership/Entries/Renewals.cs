using Membership.Mutations;
using Membership.State;

namespace Membership.Entries;

/// <summary>Applies each renewal of a node once, without a session. The node has one record for this, which each renewal replaces.</summary>
/// <remarks>
/// Source: Entries/DESIGN.md, renewals. A renewal makes the earlier ones of its client pointless. So these need no outcome of their own: they
/// get the outcome of the latest one, and renew nothing.
/// </remarks>
internal static class Renewals
{
    /// <summary>Returns true when the record of the sender's node keeps the outcome of this request.</summary>
    public static bool Keep(Draft state, in ProposalHeader header, Mutation? mutation)
    {
        if (mutation is not RenewNode { IsAnnotated: false, Node: var node } || header.Actor.Kind != ActorKind.Node || header.Actor.Node != node) return false;
        if (header.IssuedAt is not { } issuedAt || state.StateVersion < StateVersions.RecentOutcomes) return false;
        if (!state.Tables.Renewals.TryGetValue(node, out var latest)) return HasRoom(state);
        if (latest.ExpiresAfter < state.SessionNow) return true;

        // A lower sequence with a later time is not a copy of an earlier renewal. It must renew the lease, so it needs its own outcome.
        return latest.Id.Client == header.RequestId.Client && (header.RequestId.Sequence > latest.Id.Sequence || issuedAt <= latest.GreatestIssuedAt);
    }

    /// <summary>Returns the latest renewal of a node's client; null when it can no longer be repeated, or when the actor is not a node.</summary>
    public static LatestRenewal? Of(in Tables tables, long sessionNow, Actor actor, ulong client) =>
        actor.Kind == ActorKind.Node && tables.Renewals.TryGetValue(actor.Node, out var latest)
        && latest.Id.Client == client && latest.ExpiresAfter >= sessionNow
            ? latest
            : null;

    /// <summary>Returns the outcome for a request with the id of the latest renewal, or with an id that a renewal has settled; otherwise null.</summary>
    public static Outcome? Find(MutationContext c, in ProposalHeader header)
    {
        if (Of(c, header) is not { } latest) return null;
        if (header.RequestId.Sequence < latest.MinSequence) return new(Code.RequestSettled, c.Revision);
        if (header.RequestId != latest.Id) return null;
        return latest.Content == header.Fingerprint ? latest.ToRepeated(header.Actor.Node) : new(Code.RequestIdReused, c.Revision);
    }

    /// <summary>Returns the outcome of the latest renewal if this renewal is an earlier one; otherwise null.</summary>
    public static Outcome? FindLater(MutationContext c, in ProposalHeader header) =>
        Of(c, header) is { } latest && header.RequestId.Sequence < latest.Id.Sequence ? latest.ToRepeated(header.Actor.Node) : null;

    /// <summary>Replaces the node's record by a successful renewal.</summary>
    /// <param name="c">The mutation's context.</param>
    /// <param name="header">The sender and the request id.</param>
    /// <param name="outcome">The outcome.</param>
    /// <param name="expiresAfter">The last session time at which the outcome must be kept.</param>
    public static void Store(MutationContext c, in ProposalHeader header, in Outcome outcome, long expiresAfter)
    {
        var earlier = Of(c, header) ?? default;
        c.State.PutRenewal(header.Actor.Node, new(header.RequestId, header.Fingerprint, outcome.Revision, outcome.Results.ExpiresAt)
        {
            MinSequence = Math.Max(earlier.MinSequence, header.Settled + 1 ?? 0),
            GreatestIssuedAt = Math.Max(earlier.GreatestIssuedAt, header.IssuedAt!.Value),
            ExpiresAfter = Math.Max(earlier.ExpiresAfter, expiresAfter),
        });
    }

    private static LatestRenewal? Of(MutationContext c, in ProposalHeader header) =>
        Of(c.State.Tables, c.State.SessionNow, header.Actor, header.RequestId.Client);

    // The record counts towards the size of the state. Renewals must not be the reason why a state warns, or refuses to grow.
    private static bool HasRoom(Draft state) => state.Header.Limit.BytesMax is var max && (max == 0 || state.Tables.LastingBytes < max - (max / 4));
}
