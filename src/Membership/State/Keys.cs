using Membership.Collections;
using System.IO.Hashing;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Membership.State;

// The keys of the state's maps. Each key starts with the fields by which the state selects a range of records.

/// <summary>Orders texts by their UTF-16 code units, independent of the culture.</summary>
internal readonly record struct TextKey(string Text) : IComparable<TextKey>
{
    public int CompareTo(TextKey other) => string.CompareOrdinal(Text, other.Text);
}

/// <summary>Orders members by network, then by node.</summary>
internal readonly record struct MemberKey(NetworkId Network, NodeId Node) : IComparable<MemberKey>
{
    private ulong Packed => (ulong)Network.Value << 32 | Node.Number;

    public int CompareTo(MemberKey other) => Packed.CompareTo(other.Packed);
}

/// <summary>
/// Orders members by network, then by the revision at which they joined. The fields are packed to save memory, because one map has a key for every member.
/// </summary>
[StructLayout(LayoutKind.Sequential, Pack = sizeof(ushort))]
internal readonly record struct JoinOrderKey(NetworkId Network, ulong JoinRevision) : IComparable<JoinOrderKey>
{
    // Compares without branches, because the processor would mispredict them about half of the time. The difference of the networks outweighs that of the
    // revisions. A native program has no profile that would tell it to inline the method.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int CompareTo(JoinOrderKey other) => 4 * (Network.Value - other.Network.Value)
        + (JoinRevision > other.JoinRevision ? 1 : 0) - (JoinRevision < other.JoinRevision ? 1 : 0);
}

/// <summary>Orders records by node, then by network. Identifies a membership of a node, or an invite to a node.</summary>
internal readonly record struct NodeNetworkKey : IComparable<NodeNetworkKey>
{
    // Contains both ids, so that a search compares only one number.
    private readonly long _packed;

    public NodeNetworkKey(NodeId node, NetworkId network) => _packed = (long)node.Number << 16 | network.Value;

    public NodeId Node => new((uint)(_packed >> 16));

    public NetworkId Network => new((ushort)_packed);

    public void Deconstruct(out NodeId node, out NetworkId network) => (node, network) = (Node, Network);

    // Returns the sign of the difference, which cannot overflow. Compares without branches, as JoinOrderKey does.
    public int CompareTo(NodeNetworkKey other)
    {
        var difference = _packed - other._packed;
        return (int)(difference >> 63 | (long)((ulong)-difference >> 63));
    }
}

/// <summary>Orders the invites of a target by creation time, then by arrival.</summary>
internal readonly record struct InboxKey(NodeId Target, long CreatedAt, ulong Arrival) : IComparable<InboxKey>
{
    public int CompareTo(InboxKey other)
    {
        if (Target != other.Target) return Target.CompareTo(other.Target);
        return CreatedAt != other.CreatedAt ? CreatedAt.CompareTo(other.CreatedAt) : Arrival.CompareTo(other.Arrival);
    }
}

/// <summary>Orders invites by age, for the removal of expired ones.</summary>
internal readonly record struct InviteAgeKey(long CreatedAt, NetworkId Network, NodeId Target) : IComparable<InviteAgeKey>
{
    public int CompareTo(InviteAgeKey other)
    {
        if (CreatedAt != other.CreatedAt) return CreatedAt.CompareTo(other.CreatedAt);
        return Network != other.Network ? Network.CompareTo(other.Network) : Target.CompareTo(other.Target);
    }
}

/// <summary>Orders records by a time, for the sweep. The id is that of a node or of a join key.</summary>
[StructLayout(LayoutKind.Sequential, Pack = sizeof(ushort))]
internal readonly record struct TimeKey(long Time, NetworkId Network, uint Id) : IComparable<TimeKey>
{
    /// <summary>Returns the first key after a time.</summary>
    public static TimeKey After(long time) => new(time + 1, default, 0);

    public int CompareTo(TimeKey other)
    {
        if (Time != other.Time) return Time.CompareTo(other.Time);
        return Network != other.Network ? Network.CompareTo(other.Network) : Id.CompareTo(other.Id);
    }
}

/// <summary>Orders memberships by network, then by their end. The expired members of a network are consecutive, so the map can count them.</summary>
[StructLayout(LayoutKind.Sequential, Pack = sizeof(ushort))]
internal readonly record struct NetworkTimeKey(NetworkId Network, long Time, NodeId Node) : IComparable<NetworkTimeKey>
{
    public int CompareTo(NetworkTimeKey other)
    {
        if (Network != other.Network) return Network.CompareTo(other.Network);
        return Time != other.Time ? Time.CompareTo(other.Time) : Node.CompareTo(other.Node);
    }
}

/// <summary>Orders invites by inviter, then by network and target.</summary>
internal readonly record struct SentKey(NodeId Inviter, NetworkId Network, NodeId Target) : IComparable<SentKey>
{
    public int CompareTo(SentKey other)
    {
        if (Inviter != other.Inviter) return Inviter.CompareTo(other.Inviter);
        return Network != other.Network ? Network.CompareTo(other.Network) : Target.CompareTo(other.Target);
    }
}

/// <summary>
/// Orders invites by inviter, then by age. The live invites of an inviter are consecutive, so the map can count them without reading every invite.
/// </summary>
internal readonly record struct SentAgeKey(NodeId Inviter, long CreatedAt, ulong Arrival) : IComparable<SentAgeKey>
{
    public int CompareTo(SentAgeKey other)
    {
        if (Inviter != other.Inviter) return Inviter.CompareTo(other.Inviter);
        return CreatedAt != other.CreatedAt ? CreatedAt.CompareTo(other.CreatedAt) : Arrival.CompareTo(other.Arrival);
    }
}

/// <summary>
/// Orders pre-assigned roles by network, then by folded external id. An int holds the network, so that a range can end after network 65535.
/// </summary>
internal readonly record struct PreAssignmentKey(int Network, string FoldedExternalId) : IComparable<PreAssignmentKey>
{
    public int CompareTo(PreAssignmentKey other) => Network != other.Network
        ? Network.CompareTo(other.Network)
        : string.CompareOrdinal(FoldedExternalId, other.FoldedExternalId);
}

/// <summary>
/// Orders the nodes with an external id by the hash of its folded text, then by node. The key has eight bytes and no reference, so a search compares no texts.
/// Different ids can have the same hash.
/// </summary>
internal readonly record struct ExternalIdKey(uint Hash, NodeId Node) : IComparable<ExternalIdKey>
{
    private ulong Packed => (ulong)Hash << 32 | Node.Number;

    public static ExternalIdKey Of(string externalId, NodeId node) =>
        new((uint)XxHash3.HashToUInt64(MemoryMarshal.AsBytes(ExternalIdFolding.Fold(externalId).AsSpan())), node);

    public int CompareTo(ExternalIdKey other) => Packed.CompareTo(other.Packed);
}

/// <summary>Orders former keys by node, then by version.</summary>
internal readonly record struct KeyVersionKey(NodeId Node, uint Version) : IComparable<KeyVersionKey>
{
    private ulong Packed => (ulong)Node.Number << 32 | Version;

    public int CompareTo(KeyVersionKey other) => Packed.CompareTo(other.Packed);
}

/// <summary>The node that has or had a key, and the version of that key.</summary>
internal readonly record struct KeyHolder(NodeId Node, uint Version);

/// <summary>The value type of maps that are used as sets.</summary>
internal readonly struct Present;

/// <summary>Ranges of keys. The first key is included, the second is excluded.</summary>
internal static class Ranges
{
    public static (MemberKey From, MemberKey To) Members(NetworkId network) =>
        (new(network, default), new(network, new(uint.MaxValue)));

    public static (JoinOrderKey From, JoinOrderKey To) ByJoin(NetworkId network) =>
        (new(network, 0), new(network, ulong.MaxValue));

    public static (PreAssignmentKey From, PreAssignmentKey To) PreAssignments(NetworkId network) =>
        (new(network.Value, ""), new(network.Value + 1, ""));

    public static (NodeNetworkKey From, NodeNetworkKey To) OfNode(NodeId node) =>
        (new(node, default), new(new(node.Number + 1), default));

    public static (InboxKey From, InboxKey To) Inbox(NodeId target, long since) =>
        (new(target, since, 0), new(target, long.MaxValue, ulong.MaxValue));

    public static (SentKey From, SentKey To) SentBy(NodeId inviter, NetworkId network) =>
        (new(inviter, network, default), new(inviter, network, new(uint.MaxValue)));

    public static (SentKey From, SentKey To) SentBy(NodeId inviter) =>
        (new(inviter, default, default), new(inviter, new(ushort.MaxValue), new(uint.MaxValue)));

    public static (KeyVersionKey From, KeyVersionKey To) FormerKeys(NodeId node) =>
        (new(node, 0), new(node, uint.MaxValue));

    /// <summary>
    /// Copies a range, or its first <paramref name="max"/> entries, so that the caller can change the map while it enumerates. An empty range does
    /// not allocate.
    /// </summary>
    public static KeyValuePair<TKey, TValue>[] CopyRange<TKey, TValue>(
        this OrderedMap<TKey, TValue> map, (TKey From, TKey To) range, int max = int.MaxValue)
        where TKey : IComparable<TKey>
    {
        if (map.IsEmpty) return [];
        List<KeyValuePair<TKey, TValue>>? list = null;
        foreach (var item in map.Between(range.From, range.To))
        {
            if (list?.Count >= max) break;
            (list ??= []).Add(item);
        }

        return list is null ? [] : [.. list];
    }
}
