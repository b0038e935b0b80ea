using Membership.Events;
using Membership.State;

namespace Membership.Mutations;

/// <summary>Checks a join key, and admits a node with it.</summary>
/// <remarks>Source: command specification, <c>join_with_key</c>.</remarks>
internal static class JoinKeyUse
{
    /// <summary>Returns the key if it admits the key pair; otherwise null. The node is null when it is not registered yet.</summary>
    public static JoinKeyRow? Find(MutationContext c, JoinKeyName name, TokenMac proof, PublicKey pair, Node? node) =>
        c.State.TryGetJoinKey(name, out var key) && key.Verifier.Mac == proof && c.State.Tables.IsLive(name.Network, key, c.Now)
        && JoinKeyMemory.EndOf(c, name, key, pair, node) > c.Now
            ? key
            : null;

    /// <summary>Adds a registered node to the network of the key, and spends a use.</summary>
    public static void Admit(MutationContext c, JoinKeyName name, JoinKeyRow key, NodeId id)
    {
        // The network of a key exists (I15).
        c.State.TryGetNetwork(name.Network, out var network);
        c.State.TryGetNode(id, out var node);
        Admission.Admit(c, network, id, node, keyId: name.Id);
        Tag(c, name.Network, id, key);

        c.Results = c.Results with { Number = Admission.Limit(c, name.Network, id, key.Creator, EndOfMember(c, name, key, node)) };

        // The admission revokes the key if the new member has an imposed end, and its own token has created the key.
        if (c.State.TryGetJoinKey(name, out _)) Spend(c, name, key, id);
    }

    /// <summary>Returns the expiry that a key gives a node now, apart from the imposed end of its creator.</summary>
    public static long EndOfMember(MutationContext c, JoinKeyName name, JoinKeyRow key, Node node) =>
        Math.Min(c.State.EndIn(key.MemberLifetimeS * 1000L), JoinKeyMemory.EndOf(c, name, key, node.PublicKey, node));

    /// <summary>Counts a use of a key by a member.</summary>
    public static void Spend(MutationContext c, JoinKeyName name, JoinKeyRow key, NodeId id)
    {
        var used = key.Used == uint.MaxValue ? key.Used : key.Used + 1;
        if (used == key.UsesMax) JoinKeyRemoval.Remove(c, name, key, JoinKeyCause.UsedUp);
        else c.State.PutJoinKey(name, key with { Used = used });
        JoinKeyMemory.NoteUse(c, name, key, id);
    }

    private static void Tag(MutationContext c, NetworkId network, NodeId node, JoinKeyRow key)
    {
        if (key.Tags.IsEmpty) return;
        c.State.TryGetMember(network, node, out var member);
        c.State.PutMember(network, node, member with { Tags = key.Tags });
        c.Emit(new MemberTagsChanged(network, node, key.Tags));
    }
}
