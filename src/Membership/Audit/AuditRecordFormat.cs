using System.Buffers;
using System.Security.Cryptography;
using Membership.Events;
using Membership.Serialization;

namespace Membership.Audit;

/// <summary>An audit record in the state. It stays encoded until a query reads it.</summary>
/// <param name="Revision">The revision, which the encoded form also contains.</param>
/// <param name="Encoded">
/// The MessagePack array <c>[number, revision, time, actor, actor_role, request_id, action, attributes, previous]</c>. The time is in Unix ms. The request id
/// has 16 bytes. It is nil when the state machine itself made the change. The attributes are a map from name to value. The last item is the SHA-256 of the
/// previous encoded record, so that the records form a chain. In the first record, this item is empty.
/// </param>
internal readonly record struct AuditRecord(ulong Revision, ReadOnlyMemory<byte> Encoded);

/// <summary>Decodes and checks the records that <see cref="AuditChain"/> encodes.</summary>
internal static class AuditRecordFormat
{
    public const int FieldCount = 9;

    /// <summary>Reads only the number and the revision.</summary>
    public static (ulong Number, ulong Revision) ReadHead(ReadOnlyMemory<byte> encoded)
    {
        var r = new FieldReader(encoded);
        r.ReadArrayHeaderOf(FieldCount);
        return (r.ReadUInt64(), r.ReadUInt64());
    }

    /// <summary>Decodes a complete record.</summary>
    public static AuditEntry Decode(ReadOnlyMemory<byte> encoded)
    {
        var r = new FieldReader(encoded);
        r.ReadArrayHeaderOf(FieldCount);
        var entry = new AuditEntry
        {
            Number = r.ReadUInt64(),
            Revision = r.ReadUInt64(),
            Time = r.ReadTime(),
            Actor = r.ReadText(),
            ActorRole = r.ReadText(),
            RequestId = r.TryReadNil() ? null : r.ReadRequestId(),
            Action = r.ReadText(),
            Attributes = AttributeWriter.ReadAll(ref r),
            PreviousHash = r.ReadBytes(),
            Hash = SHA256.HashData(encoded.Span),
        };
        r.ReadEnd();
        return entry;
    }

    /// <summary>
    /// Returns true when the records have no gap, each contains the hash of the previous one, and <paramref name="head"/> is the hash of the last.
    /// Also returns false for unreadable records, because no other method checks the audit records of a snapshot.
    /// </summary>
    public static bool IsChained(in AuditTrail records, ulong lastNumber, AuditHash head)
    {
        try
        {
            return IsChainedOf(records, lastNumber, head);
        }
        catch (FormatViolationException)
        {
            return false;
        }
    }

    private static bool IsChainedOf(in AuditTrail records, ulong lastNumber, AuditHash head)
    {
        AuditEntry? previous = null;
        foreach (var (number, record) in records)
        {
            var entry = Decode(record.Encoded);
            if (entry.Number != number || entry.Revision != record.Revision) return false;
            if (previous is not null
                && (number != previous.Number + 1 || !entry.PreviousHash.Span.SequenceEqual(previous.Hash.Span)))
            {
                return false;
            }

            previous = entry;
        }

        return previous is null
            ? lastNumber == 0 && head.Bytes.IsEmpty
            : previous.Number == lastNumber && previous.Hash.Span.SequenceEqual(head.Bytes);
    }

    /// <summary>Encodes a decoded record again, in the form of <see cref="AuditChain"/>.</summary>
    /// <exception cref="ArgumentException">An attribute has an unsupported type.</exception>
    public static void Encode(IBufferWriter<byte> output, AuditEntry entry)
    {
        var w = new FieldWriter(output);
        w.WriteArrayHeader(FieldCount);
        w.Write(entry.Number);
        w.Write(entry.Revision);
        w.Write(entry.Time);
        w.Write(entry.Actor);
        w.Write(entry.ActorRole);
        if (entry.RequestId is { } id) w.Write(id);
        else w.WriteNil();
        w.Write(entry.Action);
        w.WriteMapHeader(entry.Attributes.Count);
        foreach (var (name, value) in entry.Attributes)
        {
            w.Write(name);
            WriteValue(ref w, value);
        }

        w.Write(entry.PreviousHash.Span);
        w.Flush();
    }

    private static void WriteValue(ref FieldWriter w, object value)
    {
        switch (value)
        {
            case ulong number:
                w.Write(number);
                break;
            case bool flag:
                w.Write(flag);
                break;
            case string text:
                w.Write(text);
                break;
            case IEnumerable<object> list:
                var items = list.ToArray();
                w.WriteArrayHeader(items.Length);
                foreach (var item in items) WriteValue(ref w, item);
                break;
            default:
                throw new ArgumentException($"An attribute has the unsupported type {value.GetType()}.", nameof(value));
        }
    }
}
