using System.Collections.Immutable;
using Membership.State;

namespace Membership.Mutations;

/// <summary>Makes and lifts the records by which join keys refuse a machine. A machine shows its key at each start, which must undo no removal.</summary>
/// <remarks>Source: reference/admission.md, removals.</remarks>
internal static class Removals
{
    /// <summary>Returns the record of a pair, if the key has admitted this pair.</summary>
    public static Removal? Find(Draft state, JoinKeyName name, PublicKey pair) =>
        state.FindRemoval(new(name.Network, pair)) is { } removal && removal.Keys.Any(used => used.Name == name) ? removal : null;

    /// <summary>Returns true when a key refuses a pair.</summary>
    public static bool Refuses(Draft state, JoinKeyName name, PublicKey pair) =>
        state.FindRemoval(new(name.Network, pair)) is { } removal && removal.Keys.Any(used => used.Name == name && removal.RefusesFrom(used) <= state.Now);

    /// <summary>Records the departure of a member. The member must still be in the state.</summary>
    public static void NoteDeparture(MutationContext c, NetworkId network, NodeId id, in Member member, Ending ending)
    {
        var onlyWaits = c.State.Tables.OnlyAwaitsApproval(network, id);
        if (onlyWaits && !IsByAnotherCaller(c, id, ending))
        {
            // The machine has had no access, so it may ask again. The terms of its keys end with this membership.
            UsedKeys.TakeOver(c.State, id, UsedKeys.In(c.State.GetNode(id), network));
            return;
        }

        if (member.AwaitsApproval) NoteDecision(c.State, network, id);
        var node = c.State.GetNode(id);
        var keys = UsedKeys.In(node, network);
        if (!onlyWaits && c.State.Tables.IsSuspended(network, id))
        {
            // The suspension follows the key pair, so that no departure ends it.
            c.State.StoreRemoval(new(network, node.PublicKey), new(RemovalCause.Suspended, id, c.Now, c.Revision, keys));
            return;
        }

        if (keys.IsEmpty)
        {
            NoteKeylessDeparture(c, network, id, node.PublicKey, ending);
            return;
        }

        var removal = new Removal(RemovalCause.None, id, c.Now, c.Revision, keys);
        if (IsByAnotherCaller(c, id, ending))
        {
            var cause = ending == Ending.Node ? RemovalCause.Deregistered : RemovalCause.Kicked;
            c.State.StoreRemoval(new(network, node.PublicKey), removal with { Cause = cause });
            return;
        }

        // A guest cannot restart the lifetime of its key by leaving. But the machines whose leases lapse must leave no removals behind.
        var end = c.State.Tables.Ends.ImposedEndOf(network, id);
        var isCutShort = end > c.Now && member.ExpirySetter.Kind == SetterKind.JoinKey && !c.Actor.Is(id);
        var expiry = !isCutShort ? new(end, member.ExpirySetter) : KeptExpiries.LimitOf(c.State, network, id);
        if (expiry.End != ExpiryTables.Never) removal = removal with { MemberEnd = expiry.End, MemberEndSetter = expiry.Setter };

        var staysRegistered = ending == Ending.Membership && !c.State.Tables.Ends.IsExpired(id);
        if (!staysRegistered) removal = removal with { NodeEnd = c.State.EndOfNode(id).Fixed };
        var hasLeft = staysRegistered && removal.End > c.Now && keys.Any(static used => used.Enrols);
        removal = removal with { Cause = hasLeft ? RemovalCause.Left : CauseByDates(removal) };
        if (removal.Cause != RemovalCause.None) c.State.StoreRemoval(new(network, node.PublicKey), removal);
    }

    /// <summary>Records the end of a node in each network that has admitted it by a key, or has suspended it. Its memberships must have ended.</summary>
    public static void NoteDeregistration(MutationContext c, NodeId id, Node node, Ending ending)
    {
        foreach (var network in KeylessNetworksOf(c.State, node)) c.State.TakeRemoval(new(network, node.PublicKey));
        foreach (var network in NetworksOf(c.State, node))
        {
            var old = c.State.FindRemoval(new(network, node.PublicKey));
            var keys = UsedKeys.In(node, network);
            if (old is null && !keys.Any(used => c.State.TryGetJoinKey(used.Name, out _))) continue;

            var removal = old ?? new(RemovalCause.None, id, c.Now, c.Revision, keys);
            if (removal.Cause != RemovalCause.Suspended && IsByAnotherCaller(c, id, ending))
            {
                removal = new(RemovalCause.Deregistered, id, c.Now, c.Revision, keys);
            }
            else if (!removal.IsByCaller)
            {
                // A node that has only waited for approval must not erase the expiry of the pair's former node.
                var isOfFormerNode = removal.Node != id && c.StateVersion >= StateVersions.Approval;
                var formerEnd = isOfFormerNode ? removal.NodeEnd : ExpiryTables.Never;
                removal = removal with { NodeEnd = Math.Min(formerEnd, c.State.EndOfNode(id).Fixed) };
                removal = removal with { Cause = CauseByDates(removal) };
            }

            c.State.StoreRemoval(new(network, node.PublicKey), removal);
            if (removal.Cause == RemovalCause.None) continue;
            foreach (var (_, former) in c.State.Tables.FormerKeys.CopyRange(Ranges.FormerKeys(id))) c.State.StoreRemoval(new(network, former), removal);
        }
    }

    /// <summary>Moves the records of a node to its new key pair.</summary>
    public static void NoteRotation(Draft state, Node node, PublicKey pair)
    {
        foreach (var network in NetworksOf(state, node).Union(KeylessNetworksOf(state, node)))
        {
            if (state.TakeRemoval(new(network, node.PublicKey)) is { } removal) state.PutRemoval(new(network, pair), removal);
        }
    }

    /// <summary>Ends the record of a new member, and returns true if it was suspended.</summary>
    /// <remarks>Its node takes over the keys, so that a later removal covers them.</remarks>
    public static bool NoteAdmission(Draft state, NetworkId network, NodeId id, PublicKey pair)
    {
        if (state.TakeRemoval(new(network, pair)) is not { } removal) return false;
        UsedKeys.TakeOver(state, id, removal.Keys);
        return removal.Cause == RemovalCause.Suspended;
    }

    /// <summary>Ends the record that a member has kept while it waited for approval. The key that admitted it stays its most recent one.</summary>
    public static void NoteDecision(Draft state, NetworkId network, NodeId id)
    {
        var node = state.GetNode(id);
        NoteAdmission(state, network, id, node.PublicKey);
        if (UsedKeys.LastEnrolling(node, network) is { } last) UsedKeys.Note(state, id, last.Name, enrols: true, last.IsApplied);
    }

    /// <summary>Lifts a removal. Returns false when there is none.</summary>
    /// <remarks>Only the lift of an expiry drops the kept expiries. After any other lift, the keys admit the machine until these pass.</remarks>
    public static bool TryLift(Draft state, RemovalKey key)
    {
        if (state.FindRemoval(key) is not { } removal) return false;
        var cause = removal.CauseAt(state.Now);
        if (cause == RemovalCause.None) return false;

        var lifted = new Removal(RemovalCause.None, removal.Node, state.Now, state.Header.Revision, removal.Keys);
        if (cause == RemovalCause.Expired)
        {
            state.RemoveKeptExpiry(new(key.Pair, key.Network));
            state.RemoveKeptExpiry(new(key.Pair, NetworkId.Backbone));
        }
        else if (!removal.Keys.IsEmpty)
        {
            var (end, setter) = KeptExpiries.Find(state, key.Network, key.Pair);
            lifted = lifted with { MemberEnd = end, MemberEndSetter = setter, NodeEnd = KeptExpiries.Find(state, NetworkId.Backbone, key.Pair).End };
        }

        state.StoreRemoval(key, lifted);
        return true;
    }

    /// <summary>Removes the records of a deleted network.</summary>
    public static void RemoveAll(Draft state, NetworkId network)
    {
        foreach (var (key, _) in state.Tables.Joins.Removals.CopyRange(RemovalKey.RangeOf(network))) state.TakeRemoval(key);
    }

    private static void NoteKeylessDeparture(MutationContext c, NetworkId network, NodeId id, PublicKey pair, Ending ending)
    {
        if (c.StateVersion < StateVersions.KeylessRemovals || ending != Ending.Membership || c.State.Tables.Ends.IsExpired(id)) return;
        var end = c.State.Tables.Ends.ImposedEndOf(network, id);
        var kicked = new Removal(RemovalCause.Kicked, id, c.Now, c.Revision, []);
        if (IsByAnotherCaller(c, id, ending)) c.State.StoreRemoval(new(network, pair), kicked);
        else if (end <= c.Now) c.State.StoreRemoval(new(network, pair), kicked with { Cause = RemovalCause.Expired, MemberEnd = end });
    }

    private static IEnumerable<NetworkId> KeylessNetworksOf(Draft state, Node node) =>
        state.Tables.Joins.KeylessPairs.CopyRange(PairAndNetwork.RangeOf(node.PublicKey)).Select(static held => held.Key.Network);

    // Returns the networks in which the node's key pair can have a record, in ascending order.
    private static ImmutableArray<NetworkId> NetworksOf(Draft state, Node node)
    {
        var used = UsedKeys.NetworksOf(node);
        if (state.Tables.Joins.SuspendedPairs.IsEmpty) return used;
        var suspended = state.Tables.Joins.SuspendedPairs.CopyRange(PairAndNetwork.RangeOf(node.PublicKey)).Select(static held => held.Key.Network);
        return [.. used.Union(suspended).Order()];
    }

    private static RemovalCause CauseByDates(Removal removal) =>
        removal.MemberEnd == ExpiryTables.Never && removal.NodeEnd == ExpiryTables.Never ? RemovalCause.None : RemovalCause.Expired;

    private static bool IsByAnotherCaller(MutationContext c, NodeId id, Ending ending) =>
        ending != Ending.Cleanup && c.Actor.Kind != ActorKind.System && !c.Actor.Is(id);
}
