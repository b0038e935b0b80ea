using Membership.State;

namespace Membership.Mutations;

/// <summary>Remembers the expiries that callers have set for a machine, so that it cannot shed them by departing and returning with a join key.</summary>
/// <remarks>Source: reference/admission.md, kept expiries. Nothing is stored before state version 13, so lookups need no version check.</remarks>
internal static class KeptExpiries
{
    /// <summary>Returns the future expiry that is kept for a key pair in a network, or for its node if the network is the backbone.</summary>
    public static KeptExpiry Find(Draft state, NetworkId network, PublicKey pair) =>
        state.Tables.Joins.KeptExpiries.TryGetValue(new(pair, network), out var kept) && kept.End > state.Now ? kept : KeptExpiry.None;

    /// <summary>Returns the latest expiry that a join key may give a member. This includes its former node's expiry, unless the node has one again.</summary>
    public static KeptExpiry LimitOf(Draft state, NetworkId network, NodeId id)
    {
        if (state.Tables.Joins.KeptExpiries.IsEmpty) return KeptExpiry.None;
        var node = state.GetNode(id);
        var ofMember = Find(state, network, node.PublicKey);
        if (state.EndOfNode(id).Fixed != ExpiryTables.Never) return ofMember;
        var ofNode = Find(state, NetworkId.Backbone, node.PublicKey);
        return ofNode.End < ofMember.End ? ofNode : ofMember;
    }

    /// <summary>Keeps the expiry of a member that is about to be removed.</summary>
    public static void NoteDeparture(Draft state, NetworkId network, NodeId id, in Member member)
    {
        var end = state.Tables.Ends.ImposedEndOf(network, id);
        if (end == ExpiryTables.Never) return;
        var node = state.GetNode(id);

        // A new decision would have dropped the record. If it is still there, the member's date only derives from it, its former node or a guest's key.
        if (Find(state, network, node.PublicKey) != KeptExpiry.None) return;
        state.KeepExpiry(new(node.PublicKey, network), new(end, member.ExpirySetter));
    }

    /// <summary>Keeps the expiry of a node that is about to be removed. Its former key pairs become usable again, so they get all its expiries.</summary>
    public static void NoteDeregistration(Draft state, NodeId id, PublicKey pair)
    {
        state.KeepExpiry(new(pair, NetworkId.Backbone), KeptExpiry.OfNode(state.EndOfNode(id).Fixed));
        foreach (var (key, kept) in state.Tables.Joins.KeptExpiries.CopyRange(PairAndNetwork.RangeOf(pair)))
        {
            foreach (var (_, former) in state.Tables.FormerKeys.CopyRange(Ranges.FormerKeys(id))) state.KeepExpiry(key with { Pair = former }, kept);
        }
    }

    /// <summary>Moves the expiries of a node to its new key pair.</summary>
    public static void NoteRotation(Draft state, PublicKey oldPair, PublicKey newPair)
    {
        foreach (var (key, kept) in state.Tables.Joins.KeptExpiries.CopyRange(PairAndNetwork.RangeOf(oldPair)))
        {
            state.RemoveKeptExpiry(key);
            state.KeepExpiry(key with { Pair = newPair }, kept);
        }
    }

    /// <summary>Drops the kept expiry of a registered node, because a newer decision replaces it.</summary>
    public static void Forget(Draft state, NetworkId network, NodeId id)
    {
        if (state.Tables.Joins.KeptExpiries.IsEmpty) return;
        var node = state.GetNode(id);
        state.RemoveKeptExpiry(new(node.PublicKey, network));
    }

    /// <summary>Removes the records of a deleted network.</summary>
    public static void RemoveAll(Draft state, NetworkId network)
    {
        foreach (var (key, _) in state.Tables.Joins.KeptExpiriesByEnd.CopyRange(KeptExpiryKey.RangeOf(network))) state.RemoveKeptExpiry(new(key.Pair, network));
    }
}
