using System.Collections.Immutable;
using Membership.Serialization;

namespace Membership.State;

internal static partial class RecordFormat
{
    public static void Write(ref FieldWriter w, NodeId node, in StoredNodeExpiry end)
    {
        var fields = end switch
        {
            { RenewedAt: not 0 } => 6,
            { LifetimeMaxS: not 0 } => 5,
            _ => 4,
        };
        w.WriteArrayHeader(fields);
        w.Write(node);
        WriteEnd(ref w, end.Fixed);
        w.Write(end.LifetimeS);
        WriteEnd(ref w, end.Renewed);
        if (fields > 4) w.Write(end.LifetimeMaxS);
        if (fields > 5) w.Write(end.RenewedAt);
    }

    public static (NodeId Node, StoredNodeExpiry End) ReadNodeEnd(ref FieldReader r)
    {
        var fields = r.ReadArrayHeader(6);
        if (fields < 4) throw new FormatViolationException("wrong number of fields");
        return (r.ReadNodeId(), new(ReadEnd(ref r), r.ReadUInt32(), ReadEnd(ref r))
        {
            LifetimeMaxS = fields > 4 ? r.ReadUInt32() : 0,
            RenewedAt = fields > 5 ? r.ReadTime() : 0,
        });
    }

    public static void Write(ref FieldWriter w, NodeNetworkKey key, in StoredMemberExpiry end)
    {
        w.WriteArrayHeader(end.IsByMember ? 4 : 3);
        w.Write(key.Node);
        w.Write(key.Network);
        w.Write(end.Time);
        if (end.IsByMember) w.Write(true);
    }

    public static (NodeId Node, NetworkId Network, StoredMemberExpiry End) ReadMemberEnd(ref FieldReader r)
    {
        var hasFlag = r.ReadArrayHeaderOfOneMore(3);
        return (r.ReadNodeId(), r.ReadNetworkId(), new(r.ReadTime(), hasFlag && r.ReadBoolean()));
    }

    /// <summary>Writes a join request with its time.</summary>
    public static void Write(ref FieldWriter w, NodeNetworkKey key, long time)
    {
        w.WriteArrayHeader(3);
        w.Write(key.Node);
        w.Write(key.Network);
        w.Write(time);
    }

    public static (NodeId Node, NetworkId Network, long Time) ReadJoinRequest(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(3);
        return (r.ReadNodeId(), r.ReadNetworkId(), r.ReadTime());
    }

    public static void Write(ref FieldWriter w, JoinKeyName name, JoinKeyRow key)
    {
        var fields = key switch
        {
            { ExternalId.Length: > 0 } => 17,
            { RequiresApproval: true } => 16,
            { TokenSetter.IsNobody: false } => 15,
            { Enrols: true } => 14,
            _ => 13,
        };
        w.WriteArrayHeader(fields);
        w.Write(name.Network);
        w.Write(name.Id);
        w.Write(key.Verifier.Salt);
        w.Write(key.Verifier.Mac);
        w.Write(key.Label);
        w.Write(key.Creator);
        w.Write(key.CreatedAt);
        w.Write(key.Revision);
        WriteEnd(ref w, key.End);
        w.Write(key.UsesMax);
        w.Write(key.Used);
        w.Write(key.Tags);
        w.Write(key.MemberLifetimeS);
        if (fields > 13) w.Write(key.NodeLifetimeS);
        if (fields > 14) w.Write(key.TokenSetter);
        if (fields > 15) w.Write(key.RequiresApproval);
        if (fields > 16) w.Write(key.ExternalId);
    }

    public static (JoinKeyName Name, JoinKeyRow Key) ReadJoinKey(ref FieldReader r, Limits limits)
    {
        var fields = r.ReadArrayHeader(17) is >= 13 and var count ? count : throw new FormatViolationException("wrong number of fields");
        return (
            new(r.ReadNetworkId(), r.ReadUInt32()),
            new(
                new(r.ReadSalt(), r.ReadTokenMac()), r.ReadText(), r.ReadNodeId(), r.ReadTime(), r.ReadUInt64(), ReadEnd(ref r), r.ReadUInt32(), r.ReadUInt32(),
                r.ReadTexts(limits.TagsMax), r.ReadUInt32())
            {
                Enrols = fields is 14 or >= 16,
                NodeLifetimeS = fields > 13 ? r.ReadUInt32() : 0,
                TokenSetter = fields > 14 ? r.ReadNodeId() : default,
                RequiresApproval = fields > 15 && r.ReadBoolean(),
                ExternalId = fields > 16 ? r.ReadText() : "",
            });
    }

    public static void Write(ref FieldWriter w, in KeyAndPair pair, RemovedPair removed)
    {
        w.WriteArrayHeader(5);
        w.Write(pair.Key.Network);
        w.Write(pair.Key.Id);
        w.Write(pair.Pair);
        w.Write(removed.End);
        w.Write(removed.Revision);
    }

    public static (KeyAndPair Pair, RemovedPair Removed) ReadRemovedPair(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(5);
        return (new(new(r.ReadNetworkId(), r.ReadUInt32()), r.ReadPublicKey()), new(r.ReadTime(), r.ReadUInt64()));
    }

    public static void Write(ref FieldWriter w, in RemovalKey key, Removal removal)
    {
        w.WriteArrayHeader(10);
        w.Write(key.Network);
        w.Write(key.Pair);
        w.Write((byte)removal.Cause);
        w.Write(removal.Node);
        w.Write(removal.At);
        w.Write(removal.Revision);
        Write(ref w, removal.Keys);
        WriteEnd(ref w, removal.MemberEnd);
        Write(ref w, removal.MemberEndSetter);
        WriteEnd(ref w, removal.NodeEnd);
    }

    public static (RemovalKey Key, Removal Removal) ReadRemoval(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(10);
        var key = new RemovalKey(r.ReadNetworkId(), r.ReadPublicKey());
        var cause = (RemovalCause)r.ReadByte();
        if (cause > RemovalCause.Suspended) throw new FormatViolationException("cause of a removal");
        return (key, new(cause, r.ReadNodeId(), r.ReadTime(), r.ReadUInt64(), ReadUsedJoinKeys(ref r))
        {
            MemberEnd = ReadEnd(ref r),
            MemberEndSetter = ReadSetter(ref r),
            NodeEnd = ReadEnd(ref r),
        });
    }

    public static void Write(ref FieldWriter w, in PairAndNetwork key, KeptExpiry expiry)
    {
        w.WriteArrayHeader(4);
        w.Write(key.Pair);
        w.Write(key.Network);
        WriteEnd(ref w, expiry.End);
        Write(ref w, expiry.Setter);
    }

    public static (PairAndNetwork Key, KeptExpiry Expiry) ReadKeptExpiry(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(4);
        return (new(r.ReadPublicKey(), r.ReadNetworkId()), new(ReadEnd(ref r), ReadSetter(ref r)));
    }

    // The kind has the lowest three bits, so a setter without a node takes one byte.
    private static void Write(ref FieldWriter w, Setter setter) => w.Write(((ulong)setter.Node.Number << 3) | (byte)setter.Kind);

    private static Setter ReadSetter(ref FieldReader r)
    {
        var packed = r.ReadUInt64();
        var kind = (SetterKind)(packed & 7);
        if (kind > SetterKind.Node || packed >> 3 > uint.MaxValue) throw new FormatViolationException("setter");
        return new(kind, new((uint)(packed >> 3)));
    }

    private static void Write(ref FieldWriter w, ImmutableArray<UsedJoinKey> keys)
    {
        w.WriteArrayHeader(keys.Length);
        foreach (var used in keys)
        {
            w.WriteArrayHeader(used.IsShort ? 2 : 4);
            w.Write(used.Name.Network);
            w.Write(used.Name.Id);
            if (used.IsShort) continue;
            w.Write(used.Enrols);
            WriteEnd(ref w, used.End);
        }
    }

    private static ImmutableArray<UsedJoinKey> ReadUsedJoinKeys(ref FieldReader r)
    {
        var keys = ImmutableArray.CreateBuilder<UsedJoinKey>();
        for (var left = r.ReadArrayHeader(int.MaxValue); left > 0; left--)
        {
            var isShort = r.ReadArrayHeader(4) switch { 2 => true, 4 => false, _ => throw new FormatViolationException("wrong number of fields") };
            keys.Add(new(new(r.ReadNetworkId(), r.ReadUInt32()), isShort || r.ReadBoolean(), isShort ? ExpiryTables.Never : ReadEnd(ref r)));
        }

        return keys.DrainToImmutable();
    }

    private static void WriteEnd(ref FieldWriter w, long end)
    {
        if (end == ExpiryTables.Never) w.WriteNil();
        else w.Write(end);
    }

    private static long ReadEnd(ref FieldReader r) => r.TryReadNil() ? ExpiryTables.Never : r.ReadTime();
}
