using Membership.Events;
using Membership.State;

namespace Membership.Mutations;

/// <summary>Checks a join key, and admits a node with it.</summary>
/// <remarks>Source: command specification, <c>join_with_key</c>.</remarks>
internal static class JoinKeyUse
{
    /// <summary>Returns the key if it admits the node; otherwise null. The node is null when it is not registered yet.</summary>
    public static JoinKeyRow? Find(MutationContext c, JoinKeyName name, TokenMac proof, Node? node) =>
        c.State.TryGetJoinKey(name, out var key) && key.Verifier.Mac == proof && c.State.Tables.IsLive(name.Network, key, c.Now)
        && node?.UsedJoinKeys.Contains(name) is not true
            ? key
            : null;

    /// <summary>Adds a registered node to the network of the key, and spends a use.</summary>
    public static void Admit(MutationContext c, JoinKeyName name, JoinKeyRow key, NodeId id)
    {
        // The network of a key exists (I15).
        c.State.TryGetNetwork(name.Network, out var network);
        c.State.TryGetNode(id, out var node);
        Admission.Admit(c, network, id, node, keyId: name.Id);
        Equip(c, name.Network, id, key);
        var used = key.Used == uint.MaxValue ? key.Used : key.Used + 1;
        if (used == key.UsesMax) JoinKeyRemoval.Remove(c, name, key, JoinKeyCause.UsedUp);
        else c.State.PutJoinKey(name, key with { Used = used });
        if (key.Enrols) Remember(c, name, id);
    }

    /// <summary>Records that a member has enrolled with a key. A machine enrols at each start, and this must undo neither a kick nor an expiry.</summary>
    public static void Remember(MutationContext c, JoinKeyName name, NodeId id)
    {
        c.State.TryGetNode(id, out var node);
        var kept = node.UsedJoinKeys.RemoveAll(used =>
            used.Network == name.Network ? !c.State.TryGetJoinKey(used, out _) : !c.State.TryGetNetwork(used.Network, out _));
        c.State.PutNode(id, node with { UsedJoinKeys = kept.Add(name) });
    }

    // Gives the new member the tags and the lifetime of the key.
    private static void Equip(MutationContext c, NetworkId network, NodeId node, JoinKeyRow key)
    {
        if (!key.Tags.IsEmpty)
        {
            c.State.TryGetMember(network, node, out var member);
            c.State.PutMember(network, node, member with { Tags = key.Tags });
            c.Emit(new MemberTagsChanged(network, node, key.Tags));
        }

        if (key.MemberLifetimeS == 0) return;
        var end = c.State.EndIn(key.MemberLifetimeS * 1000L);
        c.State.PutMemberEnd(network, node, new(end));
        c.Results = c.Results with { Number = c.State.DateOf(end) };
        c.Emit(new MemberExpirySet(network, node, c.Results.Number));
    }
}
