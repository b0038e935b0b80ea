using Membership.Serialization;

namespace Membership.State;

internal static partial class RecordFormat
{
    public static void Write(ref FieldWriter w, in ValueKey key, in ValueRow row)
    {
        w.WriteArrayHeader(row.Writer == 0 ? 5 : 6);
        w.Write(key.Place);
        w.Write(key.Name);
        w.Write((byte)row.Kind);
        w.Write(row.Bytes);
        w.Write(row.Revision);
        if (row.Writer != 0) w.Write(row.Writer);
    }

    public static (ValueKey Key, ValueRow Row) ReadValue(ref FieldReader r)
    {
        var hasWriter = r.ReadArrayHeaderOfOneMore(5);
        var key = new ValueKey(r.ReadUInt64(), r.ReadText());
        var kind = (ValueKind)r.ReadByte();
        if (key.Place >> 48 != 0 || kind > ValueKind.Bytes) throw new FormatViolationException("scope or kind of a value");
        return (key, new(kind, r.ReadBytesInPlace().ToArray(), r.ReadUInt64()) { Writer = hasWriter ? r.ReadUInt64() : 0 });
    }
}
