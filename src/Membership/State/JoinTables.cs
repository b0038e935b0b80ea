using System.Collections.Immutable;
using Membership.Collections;

namespace Membership.State;

/// <summary>The maps of join keys and join requests. Their times are in cluster time.</summary>
internal struct JoinTables
{
    public OrderedMap<JoinKeyName, JoinKeyRow> Keys;

    /// <summary>The time at which each request was made.</summary>
    public OrderedMap<NodeNetworkKey, long> Requests;

    public OrderedMap<RemovalKey, Removal> Removals;

    /// <summary>Empty before state version 13.</summary>
    public OrderedMap<PairAndNetwork, KeptExpiry> KeptExpiries;

    /// <summary>In state version 11, the key pairs of removed nodes, for each join key that they have used.</summary>
    public OrderedMap<KeyAndPair, RemovedPair> RemovedPairs;

    // The fields below are derived.

    /// <summary>The keys that have an end.</summary>
    public OrderedMap<TimeKey, Present> KeysByEnd;

    public OrderedMap<MemberKey, long> RequestsByNetwork;

    public OrderedMap<TimeKey, Present> RequestsByAge;

    public OrderedMap<RemovalAgeKey, Present> RemovalsByAge;

    public OrderedMap<KeptExpiryKey, Present> KeptExpiriesByEnd;

    /// <summary>The removals with the cause <see cref="RemovalCause.Suspended"/>. Such a node need not have used a join key that names the network.</summary>
    public OrderedMap<PairAndNetwork, Present> SuspendedPairs;

    /// <summary>The removals that are <see cref="Removal.IsKeyless"/>.</summary>
    public OrderedMap<PairAndNetwork, Present> KeylessPairs;
}

/// <summary>Orders key pairs by the join key that remembers them.</summary>
internal readonly record struct KeyAndPair(JoinKeyName Key, PublicKey Pair) : IComparable<KeyAndPair>
{
    public static (KeyAndPair From, KeyAndPair To) RangeOf((JoinKeyName From, JoinKeyName To) keys) => (new(keys.From, default), new(keys.To, default));

    public int CompareTo(KeyAndPair other) => Key != other.Key ? Key.CompareTo(other.Key) : Pair.CompareTo(other.Pair);
}

/// <summary>The memory that a join key has of a key pair.</summary>
/// <param name="End">The time from which the key refuses the pair.</param>
/// <param name="Revision">The revision that removed its node.</param>
internal readonly record struct RemovedPair(long End, ulong Revision)
{
    /// <summary>The end of a pair that another caller has removed.</summary>
    public const long AtOnce = 0;
}

/// <summary>A join key.</summary>
/// <param name="Verifier">The verifier of the secret.</param>
/// <param name="Label">The label.</param>
/// <param name="Creator">The member that created the key; node 0 when a token did.</param>
/// <param name="CreatedAt">The time of creation.</param>
/// <param name="Revision">The revision of creation.</param>
/// <param name="End">The first time at which the key is invalid; <see cref="ExpiryTables.Never"/> for none.</param>
/// <param name="UsesMax">The number of nodes that the key admits; 0 for any number.</param>
/// <param name="Used">The number of nodes that the key has admitted.</param>
/// <param name="Tags">The tags of the new members.</param>
/// <param name="MemberLifetimeS">The seconds after which each new membership ends; 0 for no end.</param>
internal sealed record JoinKeyRow(
    TokenVerifier Verifier, string Label, NodeId Creator, long CreatedAt, ulong Revision, long End, uint UsesMax, uint Used, ImmutableArray<string> Tags,
    uint MemberLifetimeS)
{
    /// <summary>The time before its expiry from which a key can count as expiring soon.</summary>
    public const long NoticeMs = 7 * TimeSpan.MillisecondsPerDay;

    // An expiry that is given as a date is calculated before the key is created, so it can fall a little short of 28 days.
    private const long ShortestMonthMs = (28 * TimeSpan.MillisecondsPerDay) - TimeSpan.MillisecondsPerHour;

    /// <summary>True when the key also registers nodes.</summary>
    public bool Enrols { get; init; }

    /// <summary>True when the machines that the key admits wait for approval. Such a key always enrols.</summary>
    public bool RequiresApproval { get; init; }

    /// <summary>The lifetime of the nodes that the key registers, in seconds; 0 for permanent nodes.</summary>
    public uint NodeLifetimeS { get; init; }

    /// <summary>The external id of the nodes that the key registers; empty for none. Such a key always enrols.</summary>
    public string ExternalId { get; init; } = "";

    /// <summary>The node that had set the network's admin token, if that token created the key; otherwise node 0. Such a key never enrols.</summary>
    public NodeId TokenSetter { get; init; }

    /// <summary>True until the key counts its first use. Before state version 11, a node also remembered the keys that it had only shown.</summary>
    public bool HasAdmittedNobody => Used == 0;

    /// <summary>The member that has created the key, itself or by its token; node 0 for none.</summary>
    public NodeId Sponsor => Creator.IsNobody ? TokenSetter : Creator;

    /// <summary>Returns true during the last week of a key that a fleet relies on: it enrols, lasts a month or more, and has been used.</summary>
    /// <remarks>A key without uses left is deleted, so it never counts.</remarks>
    public bool ExpiresSoon(long now) => Enrols && Used > 0 && End - CreatedAt >= ShortestMonthMs && End - now <= NoticeMs;
}
