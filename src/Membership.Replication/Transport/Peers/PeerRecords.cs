using System.Buffers.Binary;
using Membership.Replication.Storage;
using Membership.State;
using static Membership.Replication.Transport.PeerValues;

namespace Membership.Replication.Transport;

/// <summary>The answer to a request for a read index.</summary>
/// <param name="Index">The index that must be applied before the read; null when the peer could not confirm that it leads.</param>
/// <param name="Term">The term of the entry at that index; 0 when the peer does not name it.</param>
internal sealed record ReadIndexResult(long? Index, long Term = 0)
{
    /// <summary>The wire format.</summary>
    public static readonly PeerValue<ReadIndexResult> Format = new PeerRecord<ReadIndexResult>(new(Index: null))
        .With("Index", OptionalNumber(I64), r => r.Index, (r, value) => r with { Index = value })
        .With("Term", I64, r => r.Term, (r, value) => r with { Term = value })
        .Build();
}

/// <summary>The digest of a peer's state at a checkpoint.</summary>
/// <param name="Index">The applied index.</param>
/// <param name="Digest">The digest: 16 bytes, big-endian.</param>
internal sealed record PeerCheckpoint(long Index, byte[] Digest)
{
    /// <summary>The wire format.</summary>
    public static readonly PeerValue<PeerCheckpoint> Format = new PeerRecord<PeerCheckpoint>(new(0, []))
        .With("Index", I64, c => c.Index, (c, value) => c with { Index = value })
        .With("Digest", Bytes, c => c.Digest, (c, value) => c with { Digest = value })
        .Build();

    /// <summary>Converts a checkpoint of this replica.</summary>
    public static PeerCheckpoint Of(StateCheckpoint checkpoint) => new(checkpoint.Index, checkpoint.Digest.ToArray());

    /// <summary>Returns the digest; null when the length is wrong.</summary>
    public StateDigest? ToDigest() => Digest is { Length: 16 } ? new StateDigest(BinaryPrimitives.ReadUInt128BigEndian(Digest)) : null;
}

/// <summary>Announces to a replica without a vote that it will be added to the cluster.</summary>
/// <param name="Incarnation">The incarnation that will be added.</param>
/// <param name="ConfigurationIndex">A log index. Only configurations after this index can give the replica a vote.</param>
/// <param name="Term">The leader's term.</param>
internal sealed record VoteOffer(ulong Incarnation, long ConfigurationIndex, long Term)
{
    /// <summary>The wire format.</summary>
    public static readonly PeerValue<VoteOffer> Format = new PeerRecord<VoteOffer>(new(0, 0, 0))
        .With("Incarnation", U64, o => o.Incarnation, (o, value) => o with { Incarnation = value })
        .With("ConfigurationIndex", I64, o => o.ConfigurationIndex, (o, value) => o with { ConfigurationIndex = value })
        .With("Term", I64, o => o.Term, (o, value) => o with { Term = value })
        .Build();
}

/// <summary>Reports to a replica that it was removed from the cluster.</summary>
/// <param name="Incarnation">The incarnation that was removed. A later incarnation with the same replica id is not affected.</param>
/// <param name="ConfigurationIndex">The log index of the configuration that removed the replica.</param>
internal sealed record RemovedNotice(ulong Incarnation, long ConfigurationIndex)
{
    /// <summary>The wire format.</summary>
    public static readonly PeerValue<RemovedNotice> Format = new PeerRecord<RemovedNotice>(new(0, 0))
        .With("Incarnation", U64, n => n.Incarnation, (n, value) => n with { Incarnation = value })
        .With("ConfigurationIndex", I64, n => n.ConfigurationIndex, (n, value) => n with { ConfigurationIndex = value })
        .Build();
}

/// <summary>Announces the next leader.</summary>
/// <param name="Term">The term of the current leader. A replica that knows a later term ignores the notice.</param>
/// <param name="LastIndex">The last index of the leader's log. The next leader has all entries up to it.</param>
/// <param name="Successor">The id of the next leader.</param>
internal sealed record HandOverNotice(long Term, long LastIndex, string Successor)
{
    /// <summary>The wire format.</summary>
    public static readonly PeerValue<HandOverNotice> Format = new PeerRecord<HandOverNotice>(new(0, 0, ""))
        .With("Term", I64, n => n.Term, (n, value) => n with { Term = value })
        .With("LastIndex", I64, n => n.LastIndex, (n, value) => n with { LastIndex = value })
        .With("Successor", OptionalText, n => n.Successor, (n, value) => n with { Successor = value ?? "" })
        .Build();
}

/// <summary>The changes of the cluster that an operator can request. The numbers are part of the wire format and must never be reused.</summary>
internal enum ClusterChangeKind
{
    /// <summary>Add a replica as a voter.</summary>
    Add = 1,

    /// <summary>Remove a replica.</summary>
    Remove = 2,

    /// <summary>Transfer leadership to another replica.</summary>
    Transfer = 3,

    /// <summary>Add a replica as a reader.</summary>
    AddReader = 4,
}

/// <summary>A change of the cluster, as it is sent to the leader.</summary>
/// <param name="Kind">A <see cref="ClusterChangeKind"/>.</param>
/// <param name="ReplicaId">The id of the replica; null to transfer leadership to any replica.</param>
/// <param name="Addresses">The text form of a <see cref="KnownReplica"/> when a replica is added; otherwise null.</param>
/// <param name="AdminToken">The token of an admin, if the request comes from a replica that is not a member; otherwise null.</param>
internal sealed record ClusterChange(int Kind, string? ReplicaId, string? Addresses = null, string? AdminToken = null)
{
    /// <summary>The wire format.</summary>
    public static readonly PeerValue<ClusterChange> Format = new PeerRecord<ClusterChange>(new(0, null))
        .With("Kind", I32, c => c.Kind, (c, value) => c with { Kind = value })
        .With("ReplicaId", OptionalText, c => c.ReplicaId, (c, value) => c with { ReplicaId = value })
        .With("Addresses", OptionalText, c => c.Addresses, (c, value) => c with { Addresses = value })
        .With("AdminToken", OptionalText, c => c.AdminToken, (c, value) => c with { AdminToken = value })
        .Build();

    /// <summary>Returns a text without the token.</summary>
    public override string ToString() => $"{(ClusterChangeKind)Kind} {ReplicaId}";

    public static ClusterChange Add(ReplicaAddress replica) => new((int)ClusterChangeKind.Add, replica.Id, new KnownReplica(replica, 0).ToText());

    public static ClusterChange AddReader(ReplicaAddress reader) => Add(reader) with { Kind = (int)ClusterChangeKind.AddReader };

    public static ClusterChange Remove(string replicaId) => new((int)ClusterChangeKind.Remove, replicaId);

    public static ClusterChange Transfer(string? replicaId) => new((int)ClusterChangeKind.Transfer, replicaId);
}

/// <summary>The result of a requested change.</summary>
/// <param name="Code">
/// <see cref="Code.Ok"/> when the change is complete. <see cref="Code.NotLeader"/> when the leader must be asked. <see cref="Code.OutcomeUnknown"/> when the
/// change is not complete yet and the request should be repeated. Any other code is the reason for a refusal. A refused request has changed nothing.
/// </param>
/// <param name="Message">A description for the operator; null when the change is complete.</param>
internal sealed record ClusterChangeAnswer(int Code, string? Message = null)
{
    /// <summary>The wire format.</summary>
    public static readonly PeerValue<ClusterChangeAnswer> Format = new PeerRecord<ClusterChangeAnswer>(new(0))
        .With("Code", I32, a => a.Code, (a, value) => a with { Code = value })
        .With("Message", OptionalText, a => a.Message, (a, value) => a with { Message = value })
        .Build();
}
