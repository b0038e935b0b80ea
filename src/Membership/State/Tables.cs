using System.Collections.Immutable;
using Membership.Audit;
using Membership.Collections;

namespace Membership.State;

/// <summary>
/// The maps of the state. The primary maps contain the records. The others are indexes, which <see cref="Draft"/> updates and invariant I9 verifies.
/// </summary>
internal struct Tables
{
    public OrderedMap<NetworkId, Network> Networks;
    public OrderedMap<NetworkId, ReadOnlyMemory<byte>> ExprPolicies;
    public OrderedMap<PreAssignmentKey, PreAssignment> PreAssignments;

    /// <summary>The ids of deleted networks, by the revision of their deletion.</summary>
    public OrderedMap<ulong, NetworkId> FreedIds;

    public MemberMap Members;

    // The invites by target and network.
    public OrderedMap<NodeNetworkKey, Invite> Invites;

    public OrderedMap<NodeId, Node> Nodes;
    public OrderedMap<KeyVersionKey, PublicKey> FormerKeys;

    public OrderedMap<SessionKey, Session> Sessions;

    /// <summary>The outcomes of requests with an idempotency key.</summary>
    public OrderedMap<SessionKey, KeyedOutcome> KeyedOutcomes;

    /// <summary>The latest renewal of each node that renews itself. The record lasts as long as its node.</summary>
    public OrderedMap<NodeId, LatestRenewal> Renewals;

    /// <summary>The suspended members, and with the backbone the suspended nodes. A record ends with its member or node.</summary>
    public OrderedMap<NodeNetworkKey, Present> Suspensions;

    public ValueTables Values;

    public ExpiryTables Ends;

    public JoinTables Joins;

    public MachineTables Machines;

    /// <summary>The readers, ordered by id. The array never changes in place.</summary>
    public ImmutableArray<ListedReader> Readers
    {
        readonly get => field.IsDefault ? [] : field;
        set;
    }

    /// <summary>The latest audit records, as of the last published state.</summary>
    public AuditTrail Audit;

    // The fields below are the derived indexes.
    public OrderedMap<TextKey, NetworkId> NetworkNames;
    public OrderedMap<NetworkId, NodeId> Owners;
    public OrderedMap<JoinOrderKey, NodeId> MembersByJoin;
    public OrderedMap<JoinOrderKey, NodeId> AdminsByJoin;

    /// <summary>Deleted networks that still have members. The id of such a network can be assigned again after these members are removed.</summary>
    public OrderedMap<NetworkId, Present> DeletedWithMembers;

    /// <summary>The number of members of all deleted networks.</summary>
    public int MembersOfDeleted;

    public OrderedMap<InboxKey, NetworkId> Inbox;
    public OrderedMap<InviteAgeKey, Present> InvitesByAge;
    public OrderedMap<MemberKey, Present> InvitesByNetwork;
    public OrderedMap<SentKey, Present> InvitesSent;
    public OrderedMap<SentAgeKey, Present> InvitesSentByAge;
    public OrderedMap<PublicKey, KeyHolder> KeyHolders;
    public OrderedMap<ExternalIdKey, Present> NodesByExternalId;
    public OrderedMap<ulong, SessionKey> SessionsByUse;
    public OrderedMap<ExpiryKey, Present> SessionsByExpiry;

    public OrderedMap<ulong, SessionKey> KeyedByUse;

    /// <summary>The sum of <see cref="KeyedOutcome.Weight"/> over all idempotency keys.</summary>
    public long KeyedWeight;

    /// <summary>The size of the records that <see cref="Bytes"/> does not count by their number.</summary>
    public long RecordBytes;

    /// <summary>The size of the idempotency keys with their outcomes.</summary>
    public readonly long KeyedBytes => KeyedWeight * State.RecordBytes.IdempotencyKey;

    /// <summary>The size of the state without the two trails, which have limits of their own.</summary>
    public readonly long Bytes =>
        RecordBytes + KeyedBytes + ((long)Sessions.Count * State.RecordBytes.Session) + ((long)Ends.ExpiringMembers * State.RecordBytes.ExpiringMember);

    public OutcomeShares Shares;

    /// <summary>The size of the state without sessions, outcomes and idempotency keys.</summary>
    public readonly long LastingBytes => Bytes - Shares.Bytes;

    /// <summary>Returns the size that counts towards the state's limit.</summary>
    public readonly long LimitedBytes(in StateHeader header) => header.StateVersion >= StateVersions.Shares ? LastingBytes : Bytes;
}

/// <summary>The values of the state that are not in a map. Revision, session time and id counters never decrease (invariant I10).</summary>
internal struct StateHeader
{
    /// <summary>The state version, which determines formats, mutations and limits.</summary>
    public uint StateVersion;

    /// <summary>The id of the cluster, which never changes.</summary>
    public string ClusterId;

    /// <summary>The latest revision.</summary>
    public ulong Revision;

    /// <summary>Cluster time, in Unix ms.</summary>
    public long Time;

    /// <summary>The cluster time of the first entry, in Unix ms.</summary>
    public long FoundedAt;

    /// <summary>The time by which sessions age, in Unix ms. Before state version 2, it equals cluster time. See <see cref="ClusterClock"/>.</summary>
    public long SessionTime;

    /// <summary>
    /// The earliest time to which cluster time can go back without <c>correct_cluster_time</c>, in Unix ms; 0 until a signed request is admitted. Used since
    /// state version 2.
    /// </summary>
    public long TimeFloor;

    /// <summary>The revision at which state version 5 began. Records do not show which of the earlier revisions changed them.</summary>
    public ulong ChangesKnownSince;

    /// <summary>The time by which nodes and memberships expire in state versions 7 and 8, in ms. It begins at 0. See <see cref="ClusterClock"/>.</summary>
    public long RunningTime;

    /// <summary>The remaining grace period of leases, in ms. The first renewal ends it.</summary>
    public long RenewalWait;

    /// <summary>The hold of expired records. Used since state version 9.</summary>
    public ExpiryHold Hold;

    /// <summary>The limits of the state's size. Used since state version 9.</summary>
    public StateLimit Limit;

    /// <summary>The size of the state when it got its present limit.</summary>
    public long BytesAtLimit;

    /// <summary>The number of the key that signs certificates of membership. Used since state version 7.</summary>
    public uint SigningKey;

    /// <summary>The cluster time until which the previous signing key is published, in Unix ms.</summary>
    public long FormerSigningKeyUntil;

    /// <summary>The random id of the founding; 0 until the leader has chosen it. Used since state version 9.</summary>
    public ulong FoundingId;

    /// <summary>The last revision whose events may have been delivered under ids without the founding id. Used since state version 11.</summary>
    public ulong FormerDeliveryIdsUntil;

    /// <summary>The highest network id that was assigned.</summary>
    public ushort LastNetworkId;

    /// <summary>The highest node id that was assigned.</summary>
    public uint LastNodeId;

    /// <summary>Signed requests issued at or before this session time (Unix ms) are rejected as expired, because the state may lack their outcomes.</summary>
    public long SessionFloorTime;

    /// <summary>The number of the latest audit record. The first is 1.</summary>
    public ulong LastAuditNumber;

    /// <summary>The hash of the latest audit record; empty when there is none.</summary>
    public AuditHash AuditHead;
}
