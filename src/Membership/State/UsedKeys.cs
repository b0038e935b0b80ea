using System.Collections.Immutable;

namespace Membership.State;

/// <summary>Keeps the join keys that have admitted a node. They are in the node's record, so that they survive a new key pair.</summary>
internal static class UsedKeys
{
    // An owner can create keys without end, and the record of a node must stay small. Only admins create enrolling keys.
    private const int PlainKeysMax = 8;

    /// <summary>Returns the keys of one network, in the order of their use.</summary>
    public static ImmutableArray<UsedJoinKey> In(Node node, NetworkId network) =>
        node.UsedJoinKeys.IsEmpty ? [] : [.. node.UsedJoinKeys.Where(used => used.Name.Network == network).Select(used => used with { IsApplied = true })];

    /// <summary>Returns the networks whose keys a node has used, in ascending order.</summary>
    public static ImmutableArray<NetworkId> NetworksOf(Node node) =>
        node.UsedJoinKeys.IsEmpty ? [] : [.. node.UsedJoinKeys.Select(static used => used.Name.Network).Distinct().Order()];

    /// <summary>Returns the enrolling key that a node has used last in a network; null when it has never enrolled there.</summary>
    public static UsedJoinKey? LastEnrolling(Node node, NetworkId network) =>
        node.UsedJoinKeys.LastOrDefault(used => used.Enrols && used.Name.Network == network) is { Enrols: true } last ? last : null;

    /// <summary>Records the use of a key, and drops the keys that no longer exist. The last enrolling key of each network stays after its end.</summary>
    public static void Note(Draft state, NodeId id, JoinKeyName name, bool enrols, bool isApplied = true)
    {
        if (!enrols && !state.TryGetJoinKey(name, out _)) return;
        var node = state.GetNode(id);
        var kept = node.UsedJoinKeys.RemoveAll(IsReplaced).Add(new(name, enrols, ExpiryTables.Never) { IsApplied = isApplied });
        var oldest = kept.Where(used => used.Name.Network == name.Network && !used.Enrols).SkipLast(PlainKeysMax);
        state.PutNode(id, node with { UsedJoinKeys = kept.RemoveRange(oldest) });

        bool IsReplaced(UsedJoinKey used) => used.Name.Network != name.Network
            ? !state.TryGetNetwork(used.Name.Network, out _)
            : used.Name == name || (!state.TryGetJoinKey(used.Name, out _) && (enrols || !used.Enrols));
    }

    /// <summary>Gives a new member the keys that have admitted its key pair earlier. None of them has taken effect for this membership.</summary>
    public static void TakeOver(Draft state, NodeId id, ImmutableArray<UsedJoinKey> keys)
    {
        var node = state.GetNode(id);
        var others = node.UsedJoinKeys.RemoveAll(used => keys.Any(taken => taken.Name == used.Name));
        state.PutNode(id, node with { UsedJoinKeys = others.AddRange(keys.Select(static taken => taken with { IsApplied = false })) });
    }
}
