using Membership.Serialization;

namespace Membership.State;

// The form of a reader. An entry that changes the list of readers has the same two fields.
internal static partial class RecordFormat
{
    // A DNS name of the greatest length, with its port.
    private const int AddressLengthMax = 261;

    public static void Write(ref FieldWriter w, ListedReader reader)
    {
        w.WriteArrayHeader(2);
        w.Write(reader.Id);
        w.Write(reader.Address);
    }

    public static ListedReader ReadReader(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(2);
        var (id, address) = ReadReaderChange(ref r);
        return new(id, address ?? throw new FormatViolationException("a reader without an address"));
    }

    public static ReaderChange ReadReaderChange(ref FieldReader r)
    {
        var change = new ReaderChange(r.ReadText(), r.ReadOptionalText());
        return MembershipState.IsClusterId(change.Id) && change.Address is null or { Length: > 0 and <= AddressLengthMax }
            ? change
            : throw new FormatViolationException("id or address of a reader");
    }
}
