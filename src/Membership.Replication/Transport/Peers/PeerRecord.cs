using Membership.Private.MessagePack;
using SerializerFoundation;

namespace Membership.Replication.Transport;

/// <summary>
/// Builds the wire format of a record: a map from the names of its members to their values. A missing member gets its default value, and an unknown one is
/// skipped, so that later releases can add members.
/// </summary>
/// <param name="empty">A record with the default value of each member.</param>
internal sealed class PeerRecord<T>(T empty)
{
    private readonly List<Member> _members = [];

    private delegate T MemberReader(ref ReadOnlySpanReadBuffer reader, T record);

    /// <summary>Adds a member. The members are written in the order in which they were added.</summary>
    /// <param name="name">The name on the wire.</param>
    /// <param name="format">The format of the value.</param>
    /// <param name="get">Returns the value.</param>
    /// <param name="set">Returns a copy of the record with the given value.</param>
    public PeerRecord<T> With<TMember>(string name, PeerValue<TMember> format, Func<T, TMember> get, Func<T, TMember, T> set)
    {
        _members.Add(new(
            name, (ref w, record) => format.Write(ref w, get(record)), (ref r, record) => set(record, format.Read(ref r)),
            record => EqualityComparer<TMember>.Default.Equals(get(record), get(empty))));
        return this;
    }

    /// <summary>Returns the format.</summary>
    /// <param name="findProblem">Returns the reason why a record that was read is invalid, or null.</param>
    /// <param name="omitsDefaults">Whether members with their default values are left out.</param>
    public PeerValue<T> Build(Func<T, string?>? findProblem = null, bool omitsDefaults = false) => new(
        (ref w, record) => Write(ref w, record, omitsDefaults),
        (ref r) => Read(ref r) is var record && findProblem?.Invoke(record) is { } problem ? throw new InvalidDataException(problem) : record);

    private void Write(ref BufferWriterWriteBuffer w, T record, bool omitsDefaults)
    {
        var members = omitsDefaults ? Written(record) : _members;
        w.WriteMapHeader(members.Count);
        foreach (var member in members)
        {
            w.WriteString(member.Name);
            member.Write(ref w, record);
        }
    }

    private List<Member> Written(T record) => _members.FindAll(member => !member.IsDefault(record));

    private T Read(ref ReadOnlySpanReadBuffer r)
    {
        var record = empty;
        for (var left = r.ReadMapHeader(); left > 0; left--) record = ReaderOf(r.ReadString())(ref r, record);
        return record;
    }

    private MemberReader ReaderOf(string? name)
    {
        foreach (var member in _members)
        {
            if (member.Name == name) return member.Read;
        }

        return PeerValues.Skip;
    }

    private sealed record Member(string Name, PeerValue<T>.Writer Write, MemberReader Read, Func<T, bool> IsDefault);
}
