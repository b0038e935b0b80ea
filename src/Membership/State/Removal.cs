using System.Collections.Immutable;

namespace Membership.State;

/// <summary>The record of a key pair that is no longer in a network, with the join keys that have admitted it.</summary>
/// <remarks>
/// A record with <see cref="RemovalCause.None"/> is not a removal. It only keeps the keys for a later one, and no query shows it. Since state version 13, a
/// lifted record can still have an expiry, at which it becomes a removal again.
/// </remarks>
/// <param name="Cause">The reason why the keys refuse the pair.</param>
/// <param name="Node">The node that had the pair; node 0 when a migrated record does not show it.</param>
/// <param name="At">The cluster time of the departure; 0 for a migrated record.</param>
/// <param name="Revision">The revision of the departure.</param>
/// <param name="Keys">The join keys, in the order of their use. The last enrolling key stays after its end.</param>
internal sealed record Removal(RemovalCause Cause, NodeId Node, long At, ulong Revision, ImmutableArray<UsedJoinKey> Keys)
{
    /// <summary>The imposed expiry that the membership had.</summary>
    public long MemberEnd { get; init; } = ExpiryTables.Never;

    /// <summary>The setter of <see cref="MemberEnd"/>.</summary>
    public Setter MemberEndSetter { get; init; }

    /// <summary>The fixed expiry that the node had when it ended.</summary>
    public long NodeEnd { get; init; } = ExpiryTables.Never;

    /// <summary>True when another caller has removed the machine.</summary>
    public bool IsByCaller => Cause >= RemovalCause.Kicked;

    /// <summary>True for the kick or expiry of a member that has used no join key. Only plans heed such a record, and it ends with its node.</summary>
    public bool IsKeyless => Keys.IsEmpty && Cause is RemovalCause.Kicked or RemovalCause.Expired;

    /// <summary>The time from which all keys of the record refuse the pair.</summary>
    public long End => IsByCaller ? 0 : Math.Min(MemberEnd, NodeEnd);

    /// <summary>The group in which the record counts towards a limit.</summary>
    public RemovalGroup Group => this switch
    {
        { IsKeyless: true } => IsByCaller ? RemovalGroup.KeylessByCaller : RemovalGroup.KeylessOther,
        { IsByCaller: true } => RemovalGroup.ByCaller,
        { Cause: RemovalCause.None, End: ExpiryTables.Never } => RemovalGroup.OnlyKeys,
        _ => RemovalGroup.Other,
    };

    /// <summary>Returns the cause that callers see at a given time.</summary>
    public RemovalCause CauseAt(long now) => Cause == RemovalCause.None && End <= now ? RemovalCause.Expired : Cause;

    /// <summary>Returns the time from which a key of the record refuses the pair.</summary>
    public long RefusesFrom(UsedJoinKey key) => Cause == RemovalCause.Left && key.Enrols ? 0 : End;
}

/// <summary>Each group of a network's removals has its own limit, so that short-lived machines cannot displace the decisions of admins.</summary>
internal enum RemovalGroup : byte
{
    OnlyKeys,
    Other,
    ByCaller,
    KeylessOther,
    KeylessByCaller,
}

/// <summary>Orders removals by network, and then by key pair.</summary>
internal readonly record struct RemovalKey(int NetworkNumber, PublicKey Pair) : IComparable<RemovalKey>
{
    public RemovalKey(NetworkId network, PublicKey pair)
        : this(network.Value, pair)
    {
    }

    public NetworkId Network => new((ushort)NetworkNumber);

    public static (RemovalKey From, RemovalKey To) RangeOf(NetworkId network) => (new(network.Value, default), new(network.Value + 1, default));

    public int CompareTo(RemovalKey other) => NetworkNumber != other.NetworkNumber ? NetworkNumber.CompareTo(other.NetworkNumber) : Pair.CompareTo(other.Pair);
}

/// <summary>Orders records by key pair, and then by network.</summary>
internal readonly record struct PairAndNetwork(PublicKey Pair, int NetworkNumber) : IComparable<PairAndNetwork>
{
    public PairAndNetwork(PublicKey pair, NetworkId network)
        : this(pair, network.Value)
    {
    }

    public NetworkId Network => new((ushort)NetworkNumber);

    public static PairAndNetwork Of(in RemovalKey key) => new(key.Pair, key.NetworkNumber);

    public static (PairAndNetwork From, PairAndNetwork To) RangeOf(PublicKey pair) => (new(pair, 0), new(pair, int.MaxValue));

    public int CompareTo(PairAndNetwork other) => Pair != other.Pair ? Pair.CompareTo(other.Pair) : NetworkNumber.CompareTo(other.NetworkNumber);
}

/// <summary>Orders the removals of each network and group by their age.</summary>
internal readonly record struct RemovalAgeKey(NetworkId Network, RemovalGroup Group, ulong Revision, PublicKey Pair) : IComparable<RemovalAgeKey>
{
    public static RemovalAgeKey Of(in RemovalKey key, Removal removal) => new(key.Network, removal.Group, removal.Revision, key.Pair);

    public static (RemovalAgeKey From, RemovalAgeKey To) RangeOf(NetworkId network, RemovalGroup group) =>
        (new(network, group, 0, default), new(network, group + 1, 0, default));

    public int CompareTo(RemovalAgeKey other)
    {
        if (Network != other.Network) return Network.CompareTo(other.Network);
        if (Group != other.Group) return Group < other.Group ? -1 : 1;
        return Revision != other.Revision ? Revision.CompareTo(other.Revision) : Pair.CompareTo(other.Pair);
    }
}
