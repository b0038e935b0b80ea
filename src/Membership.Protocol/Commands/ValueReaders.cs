using System.Text;
using Membership.Protocol.Json;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;
using Membership.Queries;

namespace Membership.Protocol.Commands;

/// <summary>Reads the commands for the application's values.</summary>
internal static class ValueReaders
{
    /// <summary>Reads a scope. Node 0 is refused, because a missing node would name another scope.</summary>
    public static Scope ReadScope(RequestFields f) =>
        new(f.IsAbsent(FieldNames.NetworkId) ? null : f.MutatedNetwork(), f.IsAbsent(FieldNames.NodeId) ? null : f.Node());

    public static ParsedMutation<SetValue> ReadSetValue(RequestFields f) => new SetValue(ReadScope(f), f.Text(FieldNames.Name), ReadContent(f, takesJson: true));

    public static ParsedMutation<DeclareValue> ReadDeclareValue(RequestFields f) => new DeclareValue(new(f.Text(FieldNames.Name))
    {
        Unique = f.OptionalFlag("unique"),
        Readers = f.IsAbsent("readers") ? default : (ValueAccess)f.Word("readers", "admins", "holder", "viewers"),
        Writers = f.IsAbsent("writers") ? default : (ValueAccess)f.Word("writers", "admins", "holder"),
        MaxBytes = (uint)(f.OptionalNumber("max_bytes", uint.MaxValue) ?? 0),
        Quiet = f.OptionalFlag("quiet"),
        Scopes = ReadScopeKinds(f),
    });

    public static FindValue ReadFindValue(RequestFields f) => new(f.Text(FieldNames.Name), ReadContent(f, takesJson: false), f.OptionalNetwork());

    public static ListValues ReadListValues(RequestFields f) =>
        new(new(ReadScope(f)) { Name = f.OptionalText(FieldNames.Name), Nested = f.OptionalFlag("nested") }, f.Limit(), ReadCursor(f));

    private static ScopeKinds ReadScopeKinds(RequestFields f)
    {
        if (!ScopeKindsText.TryParse(f.IsAbsent("scopes") ? [] : f.Texts("scopes"), out var kinds)) f.Refuse("scopes");
        return kinds;
    }

    // A request has exactly one of the fields for the content.
    private static ValueContent ReadContent(RequestFields f, bool takesJson)
    {
        var (text, bytes) = (f.OptionalText(ValueJson.Text), f.OptionalText(ValueJson.Bytes));
        var json = takesJson ? f.AnyValue(ValueJson.Json) : null;
        if ((text is null ? 0 : 1) + (bytes is null ? 0 : 1) + (json is null ? 0 : 1) != 1)
            f.RefuseIfStrict(new(ValueJson.Text, takesJson ? "or json or bytes is required, and only one of them" : "or bytes is required, and only one of them"));

        if (json is { } raw) return new(ValueKind.Json, raw.ToArray());
        if (bytes is null) return new(ValueKind.Text, Encoding.UTF8.GetBytes(text ?? ""));
        if (!Base64Text.TryDecode(bytes, out var decoded)) f.Refuse(ValueJson.Bytes);
        return new(ValueKind.Bytes, decoded);
    }

    // A cursor has the form NETWORK/NODE/NAME, with 0 for a missing id.
    private static ValueCursor? ReadCursor(RequestFields f)
    {
        if (f.OptionalText("after") is not { } text) return null;
        if (text.Split('/', 3) is [var first, var second, var name] && NetworkId.TryParse(first, out var network) && NodeId.TryParse(second, out var node))
            return new(new(network, node), name);

        f.Refuse("after");
        return null;
    }
}
