using System.Collections.Immutable;
using Membership.Mutations;
using Membership.State;

namespace Membership.Entries;

/// <summary>Accepts each signature of an HTTP request once. A node has one session for all its signatures, in which each takes 16 bytes.</summary>
/// <remarks>
/// Source: Entries/DESIGN.md, used signatures. A replica proposes a signature as a renewal whose request id names the second of the signature.
/// The session forgets whole seconds, the oldest first, and then refuses them. So a small bound never lets a copy pass.
/// </remarks>
internal static class UsedSignatures
{
    // A node without room in its share can still send this many requests in a second.
    private const int KeptMin = 16;

    /// <summary>Returns true when the proposal stands for a signature. Earlier state versions give each second a session with outcomes.</summary>
    public static bool AreUsedBy(Draft state, in ProposalHeader header)
    {
        if (header is not { Kind: MutationKind.RenewNode, Actor.Kind: ActorKind.Node, IssuedAt: { } created }) return false;
        if (header.RequestId.SignedAt != created) return false;
        return state.StateVersion >= StateVersions.Signatures;
    }

    /// <summary>Returns the key of the session that has the signatures of a node.</summary>
    public static SessionKey KeyOf(Actor node) => SessionKey.Of(node, RequestId.SignatureClient);

    /// <summary>Returns true when the session refuses the signature with this id, or knows it.</summary>
    public static bool AreDecided(Session session, in StateHeader state, RequestId id)
    {
        if (id.SignedAt is not { } second) return false;
        if (second < FloorOf(session, state)) return true;
        foreach (var used in session.Signatures)
        {
            if (used.Id == id.Sequence && used.Second == second) return true;
        }

        return false;
    }

    /// <summary>Returns the outcome for a signature that is not new; otherwise null. Only the proposal that has used it succeeds again.</summary>
    public static Outcome? Find(MutationContext c, Session session, in ProposalHeader header)
    {
        var shown = Of(header);
        foreach (var used in session.Signatures)
        {
            if (used == shown) return new(Code.Ok, c.Revision, new(Node: header.Actor.Node), Repeated: true);
            if (used with { Attempt = shown.Attempt } == shown) return new(Code.RequestIdReused, c.Revision);
        }

        return shown.Second < FloorOf(session, c.State.Header) ? new(Code.RequestSettled, c.Revision) : null;
    }

    /// <summary>Checks the room for a new signature. An existing session makes room by forgetting earlier seconds, also in a full state.</summary>
    public static Code CheckRoom(MutationContext c, in ProposalHeader header, Session? session)
    {
        if (session is null) return DeduplicationBudget.Has(c.State, KeyOf(header.Actor)) ? Code.Ok : Code.Overloaded;
        return CountForgotten(c, header, session) is null ? Code.TooManySessions : Code.Ok;
    }

    /// <summary>Adds a signature that has passed <see cref="CheckRoom"/> to a session that <see cref="Draft.UseSession"/> returned.</summary>
    public static void Store(MutationContext c, in ProposalHeader header, Session session)
    {
        var all = session.Signatures;
        var added = Of(header);
        var forgotten = CountForgotten(c, header, session) ?? 0;
        session.MinSequence = FloorOf(session, c.State.Header);
        if (forgotten > 0) c.State.RaiseFloor(session, all[forgotten - 1].Second + 1UL);
        var place = all.Length;
        while (place > forgotten && all[place - 1].Second > added.Second) place--;
        c.State.PutSignatures(session, [.. all.AsSpan(forgotten..place), added, .. all.AsSpan(place..)]);
    }

    // When cluster time has gone back, the forgotten seconds can lie in the future. They must not keep the node out until its lease ends.
    private static ulong FloorOf(Session session, in StateHeader state)
    {
        var wasUsedBeforeCorrection = session.LastUse <= state.SessionFloorTime;
        var liesInFuture = session.MinSequence > (ulong)(state.Time / 1000);
        return wasUsedBeforeCorrection && liesInFuture ? 0 : session.MinSequence;
    }

    private static UsedSignature Of(in ProposalHeader header) => new(header.RequestId.Sequence, (uint)header.IssuedAt!.Value, (uint)header.Fingerprint.Low);

    // Returns null when the signatures of the new one's second and of later seconds fill the session.
    private static int? CountForgotten(MutationContext c, in ProposalHeader header, Session session)
    {
        var all = session.Signatures;
        var max = c.Limits.OutcomesMax;
        if (!DeduplicationBudget.Has(c.State, KeyOf(header.Actor))) max = Math.Min(max, Math.Max(KeptMin, all.Length / 2));
        var expiredBefore = (c.Now - c.Limits.FreshnessBehindMs) / 1000;
        var count = 0;
        while (count < all.Length)
        {
            var isFull = all.Length - count >= max;
            var hasExpired = all[count].Second < expiredBefore;
            if (!isFull && !hasExpired) break;
            if (all[count].Second >= header.IssuedAt) return null;
            count = EndOfSecond(all, count);
        }

        return count;
    }

    private static int EndOfSecond(ImmutableArray<UsedSignature> all, int first)
    {
        var end = first + 1;
        while (end < all.Length && all[end].Second == all[first].Second) end++;
        return end;
    }
}
