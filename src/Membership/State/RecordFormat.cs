using System.Collections.Immutable;
using Membership.Audit;
using Membership.Collections;
using Membership.Serialization;

namespace Membership.State;

/// <summary>
/// The canonical form of all records of the state. Snapshots store this form, and the digest hashes it. Fields are identified by position, so a position is
/// never reused. A network, a node and a member end with the revision of their last change, unless it is 0.
/// </summary>
internal static partial class RecordFormat
{
    public static void Write(ref FieldWriter w, in StateHeader c)
    {
        w.WriteArrayHeader(HeaderFieldsOf(c.StateVersion));
        w.Write(c.StateVersion);
        w.Write(c.ClusterId);
        w.Write(c.Revision);
        w.Write(c.Time);
        w.Write(c.FoundedAt);
        w.Write(c.LastNetworkId);
        w.Write(c.LastNodeId);
        w.Write(c.SessionFloorTime);
        w.Write(c.LastAuditNumber);
        w.Write(c.AuditHead.Bytes);
        if (c.StateVersion < 2) return;
        w.Write(c.SessionTime);
        w.Write(c.TimeFloor);
        if (c.StateVersion >= StateVersions.Transactions) w.Write(c.ChangesKnownSince);
        if (c.StateVersion < StateVersions.Lifetimes) return;
        w.Write(c.RunningTime);
        w.Write(c.RenewalWait);
        w.Write(c.SigningKey);
        w.Write(c.FormerSigningKeyUntil);
        if (c.StateVersion < StateVersions.Founding) return;
        w.Write(c.FoundingId);
        w.Write(c.Hold.LeftMs);
        w.Write(c.Hold.Revision);
        w.Write(c.Hold.SweptUntil);
        Write(ref w, c.Limit);
        w.Write(c.BytesAtLimit);
        if (c.StateVersion >= StateVersions.ReadModels) w.Write(c.FormerDeliveryIdsUntil);
    }

    public static StateHeader ReadHeader(ref FieldReader r)
    {
        var fields = r.ReadArrayHeader(int.MaxValue);
        var version = r.ReadUInt32();
        if (fields != HeaderFieldsOf(version)) throw new FormatViolationException("wrong number of fields");
        var header = new StateHeader
        {
            StateVersion = version,
            ClusterId = r.ReadText(),
            Revision = r.ReadUInt64(),
            Time = r.ReadTime(),
            FoundedAt = r.ReadTime(),
            LastNetworkId = r.ReadUInt16(),
            LastNodeId = r.ReadUInt32(),
            SessionFloorTime = r.ReadTime(),
            LastAuditNumber = r.ReadUInt64(),
            AuditHead = AuditHash.Read(ref r),
        };
        (header.SessionTime, header.TimeFloor) = version < 2 ? (header.Time, 0) : (r.ReadTime(), r.ReadTime());
        if (version >= StateVersions.Transactions) header.ChangesKnownSince = r.ReadUInt64();
        if (version >= StateVersions.Lifetimes)
        {
            (header.RunningTime, header.RenewalWait) = (r.ReadTime(), r.ReadTime());
            (header.SigningKey, header.FormerSigningKeyUntil) = (r.ReadUInt32(), r.ReadTime());
        }

        if (version >= StateVersions.Founding)
        {
            (header.FoundingId, header.Hold) = (r.ReadUInt64(), new(r.ReadTime(), r.ReadUInt64(), r.ReadTime()));
            (header.Limit, header.BytesAtLimit) = (ReadLimit(ref r), ReadSize(ref r));
        }

        if (version >= StateVersions.ReadModels) header.FormerDeliveryIdsUntil = r.ReadUInt64();
        return MembershipState.IsClusterId(header.ClusterId) ? header : throw new FormatViolationException("cluster id");
    }

    public static void Write(ref FieldWriter w, StateLimit limit)
    {
        w.Write(limit.BytesMax);
        w.Write(limit.CallerBytesMax);
    }

    public static StateLimit ReadLimit(ref FieldReader r) => new(ReadSize(ref r), ReadSize(ref r));

    private static long ReadSize(ref FieldReader r) => r.ReadInt64() is >= 0 and <= StateLimit.Highest and var size ? size : throw new FormatViolationException("size");

    private static int HeaderFieldsOf(uint stateVersion) => stateVersion switch
    {
        < 2 => 10,
        < StateVersions.Transactions => 12,
        < StateVersions.Lifetimes => 13,
        < StateVersions.Founding => 17,
        < StateVersions.ReadModels => 24,
        _ => 25,
    };

    public static void Write(ref FieldWriter w, Network n)
    {
        var fields = n switch
        {
            { IsOwnedByRegistry: true } => 14,
            { PeerRules.IsDefault: false } => 13,
            { ChangedAt: not 0 } => 12,
            _ => 11,
        };
        w.WriteArrayHeader(fields);
        w.Write(n.Id);
        w.Write(n.Name);
        w.Write((byte)n.JoinRule);
        w.Write(n.Enterprise);
        w.Write(n.CreatedAt);
        Write(ref w, n.JoinToken);
        Write(ref w, n.AdminToken);
        w.Write(n.Policy.MaxMembers);
        w.WriteArrayHeader(n.Policy.AllowedPorts.Length);
        foreach (var port in n.Policy.AllowedPorts) w.Write(port);
        w.Write(n.Policy.Description);
        FieldFormats.Write(ref w, n.Rules);
        if (fields > 11) w.Write(n.ChangedAt);
        if (fields > 12) PeerRecordFormat.Write(ref w, n.PeerRules);
        if (fields > 13) w.Write(true);
    }

    public static Network ReadNetwork(ref FieldReader r)
    {
        var fields = r.ReadArrayHeader(14) is >= 11 and var count ? count : throw new FormatViolationException("wrong number of fields");
        return new Network
        {
            Id = r.ReadNetworkId(),
            Name = r.ReadText(),
            JoinRule = FieldFormats.ReadJoinRule(ref r),
            Enterprise = r.ReadBoolean(),
            CreatedAt = r.ReadTime(),
            JoinToken = ReadVersionedVerifier(ref r),
            AdminToken = ReadVersionedVerifier(ref r),
            Policy = ReadPolicy(ref r),
            Rules = FieldFormats.ReadOptionalRuleSet(ref r),
            ChangedAt = fields > 11 ? r.ReadUInt64() : 0,
            PeerRules = fields > 12 ? PeerRecordFormat.ReadRules(ref r) : PeerRules.Everybody,
            IsOwnedByRegistry = fields > 13 && r.ReadBoolean(),
        };
    }

    public static void Write(ref FieldWriter w, NetworkId network, ReadOnlyMemory<byte> exprPolicy)
    {
        w.WriteArrayHeader(2);
        w.Write(network);
        w.Write(exprPolicy.Span);
    }

    public static (NetworkId Network, ReadOnlyMemory<byte> Document) ReadExprPolicy(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(2);
        return (r.ReadNetworkId(), r.ReadBytes());
    }

    public static void Write(ref FieldWriter w, NetworkId network, PreAssignment assignment)
    {
        w.WriteArrayHeader(3);
        w.Write(network);
        w.Write(assignment.ExternalId);
        w.Write((byte)assignment.Role);
    }

    public static (NetworkId Network, PreAssignment Assignment) ReadPreAssignment(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(3);
        return (r.ReadNetworkId(), new(r.ReadText(), FieldFormats.ReadRole(ref r)));
    }

    public static void Write(ref FieldWriter w, ulong deletedAt, NetworkId freed)
    {
        w.WriteArrayHeader(2);
        w.Write(deletedAt);
        w.Write(freed);
    }

    public static (ulong DeletedAt, NetworkId Freed) ReadFreedId(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(2);
        return (r.ReadUInt64(), r.ReadNetworkId());
    }

    public static void Write(ref FieldWriter w, NodeId id, Node node)
    {
        var fields = node.LifetimeSetter != default ? 9 : !node.UsedJoinKeys.IsEmpty ? 8 : node.ChangedAt != 0 ? 7 : 6;
        w.WriteArrayHeader(fields);
        w.Write(id);
        w.Write(node.PublicKey);
        w.Write(node.KeyVersion);
        w.Write(node.ExternalId);
        w.Write(node.TaskExec);
        w.Write(node.RegisteredAt);
        if (fields > 6) w.Write(node.ChangedAt);
        if (fields > 7) Write(ref w, node.UsedJoinKeys);
        if (fields > 8) Write(ref w, node.LifetimeSetter);
    }

    public static (NodeId Id, Node Node) ReadNode(ref FieldReader r)
    {
        var fields = r.ReadArrayHeader(9) is >= 6 and var count ? count : throw new FormatViolationException("wrong number of fields");
        return (r.ReadNodeId(), new(r.ReadPublicKey(), r.ReadUInt32(), r.ReadText(), r.ReadBoolean(), r.ReadTime())
        {
            ChangedAt = fields > 6 ? r.ReadUInt64() : 0,
            UsedJoinKeys = fields > 7 ? ReadUsedJoinKeys(ref r) : [],
            LifetimeSetter = fields > 8 ? ReadSetter(ref r) : default,
        });
    }

    public static void Write(ref FieldWriter w, KeyVersionKey key, PublicKey former)
    {
        w.WriteArrayHeader(3);
        w.Write(key.Node);
        w.Write(key.Version);
        w.Write(former);
    }

    public static (KeyVersionKey Key, PublicKey Former) ReadFormerKey(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(3);
        return (new(r.ReadNodeId(), r.ReadUInt32()), r.ReadPublicKey());
    }

    public static void Write(ref FieldWriter w, MemberKey key, in Member member)
    {
        var fields = member.AwaitsApproval ? 10
            : member.TagsSetter != default || member.ExpirySetter != default ? 9
            : member.ChangedAt != 0 ? 7
            : 6;
        w.WriteArrayHeader(fields);
        w.Write(key.Network);
        w.Write(key.Node);
        w.Write((byte)member.Role);
        w.Write(member.JoinedAt);
        w.Write(member.JoinRevision);
        w.Write(member.Tags);
        if (fields > 6) w.Write(member.ChangedAt);
        if (fields < 9) return;
        Write(ref w, member.TagsSetter);
        Write(ref w, member.ExpirySetter);
        if (fields > 9) w.Write(true);
    }

    public static (MemberKey Key, Member Member) ReadMember(ref FieldReader r, Limits limits)
    {
        var fields = r.ReadArrayHeader(10) is (6 or 7 or 9 or 10) and var count ? count : throw new FormatViolationException("wrong number of fields");
        return (
            new(r.ReadNetworkId(), r.ReadNodeId()),
            new(FieldFormats.ReadRole(ref r), r.ReadTime(), r.ReadUInt64(), r.ReadTexts(limits.TagsMax))
            {
                ChangedAt = fields > 6 ? r.ReadUInt64() : 0,
                TagsSetter = fields >= 9 ? ReadSetter(ref r) : default,
                ExpirySetter = fields >= 9 ? ReadSetter(ref r) : default,
                AwaitsApproval = fields > 9 && r.ReadBoolean(),
            });
    }

    public static void Write(ref FieldWriter w, NodeNetworkKey key, in Invite invite)
    {
        w.WriteArrayHeader(invite.IsByInviter ? 6 : 5);
        w.Write(key.Node);
        w.Write(key.Network);
        w.Write(invite.Inviter);
        w.Write(invite.CreatedAt);
        w.Write(invite.Arrival);
        if (invite.IsByInviter) w.Write(true);
    }

    public static (NodeNetworkKey Key, Invite Invite) ReadInvite(ref FieldReader r)
    {
        var hasFlag = r.ReadArrayHeaderOfOneMore(5);
        return (new(r.ReadNodeId(), r.ReadNetworkId()), new(r.ReadNodeId(), r.ReadTime(), r.ReadUInt64()) { IsByInviter = hasFlag && r.ReadBoolean() });
    }

    private static void Write(ref FieldWriter w, VersionedVerifier? verifier)
    {
        if (verifier is not { } present)
        {
            w.WriteNil();
            return;
        }

        w.WriteArrayHeader(present.Setter.IsNobody ? 3 : 4);
        w.Write(present.Version);
        w.Write(present.Verifier.Salt);
        w.Write(present.Verifier.Mac);
        if (!present.Setter.IsNobody) w.Write(present.Setter);
    }

    private static VersionedVerifier? ReadVersionedVerifier(ref FieldReader r)
    {
        if (r.TryReadNil()) return null;
        var hasSetter = r.ReadArrayHeaderOfOneMore(3);
        return new(r.ReadUInt64(), new(r.ReadSalt(), r.ReadTokenMac())) { Setter = hasSetter ? r.ReadNodeId() : default };
    }

    private static NetworkPolicy ReadPolicy(ref FieldReader r)
    {
        var maxMembers = r.ReadUInt32() is var limit and <= int.MaxValue ? (int)limit : throw new FormatViolationException("member limit");
        var count = r.ReadArrayHeader(ushort.MaxValue);
        var ports = ImmutableArray.CreateBuilder<ushort>();
        for (var i = 0; i < count; i++) ports.Add(r.ReadUInt16());
        return new(maxMembers, ports.DrainToImmutable(), r.ReadText());
    }
}

/// <summary>The kinds of records, in their order in a snapshot. Snapshots and digests contain the numbers, so a number is never reused.</summary>
internal enum RecordKind : byte
{
    Header = 1,
    Network = 2,
    ExprPolicy = 3,
    PreAssignment = 4,
    FreedId = 5,
    Node = 6,
    FormerKey = 7,
    Member = 8,
    Invite = 9,
    Session = 10,
    Outcome = 11,
    Audit = 12,
    ValueDeclaration = 13,
    Value = 14,
    ValueEvent = 15,
    KeyedOutcome = 16,
    NodeEnd = 17,
    MemberEnd = 18,
    JoinKey = 19,
    JoinRequest = 20,
    Reader = 21,
    RemovedPair = 22,
    Removal = 23,
    Renewal = 24,
    Suspension = 25,
    Pool = 26,
    KeptExpiry = 27,
    MachineSettings = 28,
    Seen = 29,
    Claim = 30,
    MemberName = 31,
    PendingEnrolment = 32,
}
