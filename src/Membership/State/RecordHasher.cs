using System.Buffers;
using System.IO.Hashing;
using Membership.Serialization;

namespace Membership.State;

/// <summary>
/// Hashes records in their canonical form. The kind is part of the hash, so that equal bytes of different kinds have different hashes. An instance reuses its
/// buffer, so only one thread at a time can use it.
/// </summary>
internal sealed class RecordHasher
{
    private readonly ArrayBufferWriter<byte> _bytes = new(256);

    /// <summary>The size of the records that were hashed. The owner may reset it.</summary>
    public long HashedBytes { get; set; }

    public RecordMeasure Hash(Network network)
    {
        var writer = Begin(RecordKind.Network);
        RecordFormat.Write(ref writer, network);
        return new(End(ref writer), RecordBytes.Of(network));
    }

    public RecordMeasure Hash(NetworkId network, ReadOnlyMemory<byte> exprPolicy)
    {
        var writer = Begin(RecordKind.ExprPolicy);
        RecordFormat.Write(ref writer, network, exprPolicy);
        return new(End(ref writer), RecordBytes.OfPolicy(exprPolicy));
    }

    public RecordMeasure Hash(NetworkId network, PreAssignment assignment)
    {
        var writer = Begin(RecordKind.PreAssignment);
        RecordFormat.Write(ref writer, network, assignment);
        return new(End(ref writer), RecordBytes.Of(assignment));
    }

    public RecordMeasure Hash(ulong deletedAt, NetworkId freed)
    {
        var writer = Begin(RecordKind.FreedId);
        RecordFormat.Write(ref writer, deletedAt, freed);
        return new(End(ref writer), RecordBytes.FreedId);
    }

    public RecordMeasure Hash(MemberKey key, in Member member)
    {
        var writer = Begin(RecordKind.Member);
        RecordFormat.Write(ref writer, key, member);
        return new(End(ref writer), RecordBytes.Of(member));
    }

    public RecordMeasure Hash(NodeNetworkKey key, in Invite invite)
    {
        var writer = Begin(RecordKind.Invite);
        RecordFormat.Write(ref writer, key, invite);
        return new(End(ref writer), RecordBytes.Invite);
    }

    public RecordMeasure Hash(NodeId id, Node node)
    {
        var writer = Begin(RecordKind.Node);
        RecordFormat.Write(ref writer, id, node);
        return new(End(ref writer), RecordBytes.Of(node));
    }

    public RecordMeasure Hash(KeyVersionKey key, PublicKey former)
    {
        var writer = Begin(RecordKind.FormerKey);
        RecordFormat.Write(ref writer, key, former);
        return new(End(ref writer), RecordBytes.FormerKey);
    }

    public UInt128 Hash(in SessionKey key, Session session)
    {
        var writer = Begin(RecordKind.Session);
        RecordFormat.Write(ref writer, key, session);
        return End(ref writer);
    }

    public UInt128 Hash(in SessionKey key, ulong sequence, in StoredOutcome outcome)
    {
        var writer = Begin(RecordKind.Outcome);
        RecordFormat.Write(ref writer, key, sequence, outcome);
        return End(ref writer);
    }

    public UInt128 Hash(in SessionKey key, in KeyedOutcome keyed)
    {
        var writer = Begin(RecordKind.KeyedOutcome);
        RecordFormat.Write(ref writer, key, keyed);
        return End(ref writer);
    }

    public RecordMeasure Hash(NodeId node, in LatestRenewal renewal)
    {
        var writer = Begin(RecordKind.Renewal);
        RecordFormat.Write(ref writer, node, renewal);
        return new(End(ref writer), RecordBytes.Renewal);
    }

    public RecordMeasure HashSuspension(NodeNetworkKey key)
    {
        var writer = Begin(RecordKind.Suspension);
        PeerRecordFormat.WriteSuspension(ref writer, key);
        return new(End(ref writer), RecordBytes.Suspension);
    }

    public RecordMeasure Hash(PoolKey pool, PoolHistory history)
    {
        var writer = Begin(RecordKind.Pool);
        PeerRecordFormat.Write(ref writer, pool, history);
        return new(End(ref writer), RecordBytes.Of(pool));
    }

    public RecordMeasure Hash(ValueDeclaration declaration)
    {
        var writer = Begin(RecordKind.ValueDeclaration);
        FieldFormats.Write(ref writer, declaration);
        return new(End(ref writer), RecordBytes.Of(declaration));
    }

    public RecordMeasure Hash(in ValueKey key, in ValueRow row)
    {
        var writer = Begin(RecordKind.Value);
        RecordFormat.Write(ref writer, key, row);
        return new(End(ref writer), RecordBytes.Of(row));
    }

    public RecordMeasure Hash(NodeId node, in StoredNodeExpiry end)
    {
        var writer = Begin(RecordKind.NodeEnd);
        RecordFormat.Write(ref writer, node, end);
        return new(End(ref writer), 2 * RecordBytes.Expiry);
    }

    public RecordMeasure Hash(NodeNetworkKey key, in StoredMemberExpiry end)
    {
        var writer = Begin(RecordKind.MemberEnd);
        RecordFormat.Write(ref writer, key, end);
        return new(End(ref writer), RecordBytes.Expiry);
    }

    public RecordMeasure HashJoinRequest(NodeNetworkKey key, long time)
    {
        var writer = Begin(RecordKind.JoinRequest);
        RecordFormat.Write(ref writer, key, time);
        return new(End(ref writer), RecordBytes.JoinRequest);
    }

    public RecordMeasure Hash(JoinKeyName name, JoinKeyRow key)
    {
        var writer = Begin(RecordKind.JoinKey);
        RecordFormat.Write(ref writer, name, key);
        return new(End(ref writer), RecordBytes.Of(key));
    }

    public RecordMeasure Hash(in KeyAndPair pair, RemovedPair removed)
    {
        var writer = Begin(RecordKind.RemovedPair);
        RecordFormat.Write(ref writer, pair, removed);
        return new(End(ref writer), RecordBytes.RemovedPair);
    }

    public RecordMeasure Hash(in RemovalKey key, Removal removal)
    {
        var writer = Begin(RecordKind.Removal);
        RecordFormat.Write(ref writer, key, removal);
        return new(End(ref writer), RecordBytes.Of(removal));
    }

    public RecordMeasure Hash(in PairAndNetwork key, KeptExpiry expiry)
    {
        var writer = Begin(RecordKind.KeptExpiry);
        RecordFormat.Write(ref writer, key, expiry);
        return new(End(ref writer), RecordBytes.KeptExpiry);
    }

    public RecordMeasure Hash(ListedReader reader)
    {
        var writer = Begin(RecordKind.Reader);
        RecordFormat.Write(ref writer, reader);
        return new(End(ref writer), RecordBytes.Reader);
    }

    public RecordMeasure Hash(MachineSettings settings)
    {
        var writer = Begin(RecordKind.MachineSettings);
        MachineRecordFormat.Write(ref writer, settings);
        return new(End(ref writer), RecordBytes.MachineSettings);
    }

    public RecordMeasure HashSeen(NodeId node, long time)
    {
        var writer = Begin(RecordKind.Seen);
        MachineRecordFormat.WriteSeen(ref writer, node, time);
        return new(End(ref writer), RecordBytes.Seen);
    }

    public RecordMeasure HashClaim(NodeId node, string hostName)
    {
        var writer = Begin(RecordKind.Claim);
        MachineRecordFormat.WriteClaim(ref writer, node, hostName);
        return new(End(ref writer), RecordBytes.Claim + RecordBytes.Of(hostName));
    }

    public RecordMeasure HashName(NodeNetworkKey member, string name)
    {
        var writer = Begin(RecordKind.MemberName);
        MachineRecordFormat.WriteName(ref writer, member, name);
        return new(End(ref writer), RecordBytes.MemberName + RecordBytes.Of(name));
    }

    public RecordMeasure Hash(NodeNetworkKey member, PendingEnrolment pending)
    {
        var writer = Begin(RecordKind.PendingEnrolment);
        MachineRecordFormat.Write(ref writer, member, pending);
        return new(End(ref writer), RecordBytes.PendingEnrolment + RecordBytes.Of(pending.Key.Label));
    }

    public UInt128 HashValueEvent(ReadOnlySpan<byte> encoded)
    {
        var writer = Begin(RecordKind.ValueEvent);
        writer.Write(encoded);
        return End(ref writer);
    }

    public UInt128 Hash(in StateHeader header)
    {
        var writer = Begin(RecordKind.Header);
        RecordFormat.Write(ref writer, header);
        return End(ref writer);
    }

    private FieldWriter Begin(RecordKind kind)
    {
        _bytes.ResetWrittenCount();
        var writer = new FieldWriter(_bytes);
        writer.Write((byte)kind);
        return writer;
    }

    private UInt128 End(ref FieldWriter writer)
    {
        writer.Flush();
        HashedBytes += _bytes.WrittenCount;
        return XxHash128.HashToUInt128(_bytes.WrittenSpan);
    }
}

/// <summary>The part that a record has in the digest and in the size of the state.</summary>
internal readonly record struct RecordMeasure(UInt128 Hash, int Bytes);
