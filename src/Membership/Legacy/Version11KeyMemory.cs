using Membership.Mutations;
using Membership.State;

namespace Membership.Legacy;

/// <summary>Before state version 12, remembers until when a join key may admit a machine again.</summary>
/// <remarks>The record of a node holds this memory. When the node is removed, the memory passes to its key pairs.</remarks>
internal static class Version11KeyMemory
{
    private const long Removed = RemovedPair.AtOnce;

    /// <summary>Returns the time from which a key refuses a machine. The node is null when the key pair is not registered.</summary>
    public static long EndOf(MutationContext c, JoinKeyName name, JoinKeyRow key, PublicKey pair, Node? node)
    {
        foreach (var used in node?.UsedJoinKeys ?? [])
        {
            if (used.Name != name) continue;
            if (c.StateVersion <= 10) return Removed;
            if (key.HasAdmittedNobody) return ExpiryTables.Never;
            return key.Enrols ? Removed : used.End;
        }

        return PairsOf(c, pair).Min(held => c.State.Tables.Joins.RemovedPairs.TryGetValue(new(name, held), out var removed) ? removed.End : ExpiryTables.Never);
    }

    /// <summary>Records that a member has joined or enrolled with a key.</summary>
    public static void NoteUse(MutationContext c, JoinKeyName name, JoinKeyRow key, NodeId id)
    {
        if (key.Enrols || c.StateVersion == 11) UsedKeys.Note(c.State, id, name, key.Enrols);
    }

    /// <summary>Records the end of a member that is about to be removed from its network.</summary>
    public static void NoteDeparture(MutationContext c, NetworkId network, NodeId id)
    {
        if (!c.State.TryGetNode(id, out var node) || !node.UsedJoinKeys.Any(used => used.Name.Network == network)) return;
        var date = Version11Expiry.DateOf(c, network, id);
        c.State.PutNode(id, node with
        {
            UsedJoinKeys = [.. node.UsedJoinKeys.Select(used => used.Name.Network == network ? used with { End = EndAfter(c, used.Name, id, date) } : used)],
        });
    }

    /// <summary>Passes the memory of a node that is about to be removed to its current and former key pairs.</summary>
    public static void NoteDeregistration(MutationContext c, NodeId id, Node node)
    {
        foreach (var (name, _, left) in node.UsedJoinKeys)
        {
            if (!c.State.TryGetJoinKey(name, out var key) || key.HasAdmittedNobody) continue;
            var removed = new RemovedPair(Math.Min(left, EndAfter(c, name, id, c.State.EndOfNode(id).Fixed)), c.Revision);
            foreach (var pair in PairsOf(c, node.PublicKey)) c.State.PutRemovedPair(new(name, pair), removed);
            ForgetOldest(c, name.Network);
        }
    }

    // Returns a key pair, and the former ones of its node.
    private static PublicKey[] PairsOf(MutationContext c, PublicKey pair) => c.State.TryGetKeyHolder(pair, out var holder)
        ? [pair, .. c.State.Tables.FormerKeys.CopyRange(Ranges.FormerKeys(holder.Node)).Select(former => former.Value)]
        : [pair];

    private static long EndAfter(MutationContext c, JoinKeyName name, NodeId id, long date) =>
        !c.State.TryGetJoinKey(name, out var key) || key.HasAdmittedNobody ? ExpiryTables.Never
        : c.Actor.Kind != ActorKind.System && !c.Actor.Is(id) ? Removed
        : date;

    // Forgetting gives nobody more than a new key pair does. A tenth goes at once, so that the sorting is rare.
    private static void ForgetOldest(MutationContext c, NetworkId network)
    {
        var (range, max) = (KeyAndPair.RangeOf(JoinKeyName.RangeOf(network)), c.Limits.RemovedKeyPairsMax);
        if (c.State.Tables.Joins.RemovedPairs.CountBetween(range.From, range.To) <= max) return;
        foreach (var (pair, _) in c.State.Tables.Joins.RemovedPairs.CopyRange(range).OrderBy(held => held.Value.Revision).SkipLast(max - (max / 10)))
            c.State.RemoveRemovedPair(pair);
    }
}
