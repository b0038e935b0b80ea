using System.Text.Json;
using Membership.Protocol.Answers;

namespace Membership.Protocol.Json;

/// <summary>Writes the application's values and their declarations as JSON. Requests and answers have the same fields.</summary>
/// <remarks>Source: command specification, section 3, values.</remarks>
internal static class ValueJson
{
    public const string Text = "text";
    public const string Json = "json";
    public const string Bytes = "bytes";

    // Lists and transactions contain a value three levels down. One level is left for the object around it in IsValid.
    private const int LevelsMax = 28;

    /// <summary>Returns true for exactly one JSON value that every request and answer can contain.</summary>
    public static bool IsValid(ReadOnlySpan<byte> value) =>
        JsonObject.TryParse((byte[])[.. "{\"v\":"u8, .. value, (byte)'}'], out var wrapped, LevelsMax + 1) && wrapped["v"].Raw.Length == value.Length;

    public static void WriteScope(Utf8JsonWriter json, Scope scope)
    {
        if (scope.Network is { } network) json.WriteNumber("network_id", network.Value);
        if (scope.Node is { } node) json.WriteNumber("node_id", node.Value);
    }

    /// <summary>Writes a content that is valid for its kind.</summary>
    public static void WriteContent(Utf8JsonWriter json, ValueContent content)
    {
        json.WritePropertyName(content.Kind switch { ValueKind.Text => Text, ValueKind.Json => Json, _ => Bytes });
        if (content.Kind == ValueKind.Text) json.WriteStringValue(content.Bytes.Span);
        else if (content.Kind == ValueKind.Json) json.WriteRawValue(content.Bytes.Span, skipInputValidation: true);
        else json.WriteBase64StringValue(content.Bytes.Span);
    }

    /// <summary>Writes a value as an object.</summary>
    public static void Write(Utf8JsonWriter json, StoredValue value)
    {
        json.WriteStartObject();
        WriteScope(json, value.Scope);
        json.WriteString("name", value.Name);
        WriteContent(json, value.Content);
        json.WriteNumber("revision", value.Revision);
        json.WriteEndObject();
    }

    /// <summary>Writes the fields of a declaration.</summary>
    public static void WriteFields(Utf8JsonWriter json, ValueDeclaration declaration)
    {
        json.WriteString("name", declaration.Name);
        json.WriteBoolean("unique", declaration.Unique);
        json.WriteString("readers", declaration.Readers.ToText());
        json.WriteString("writers", declaration.Writers.ToText());
        json.WriteNumber("max_bytes", declaration.MaxBytes);
        json.WriteBoolean("quiet", declaration.Quiet);
        if (declaration.Scopes != ScopeKinds.Any) json.WriteTexts("scopes", declaration.Scopes.ToTexts());
    }
}
