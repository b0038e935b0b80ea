using System.Text.Json;
using Membership.Protocol.Answers;

namespace Membership.Protocol.Json;

/// <summary>Checks and writes the content of the application's values.</summary>
/// <remarks>Source: reference/commands/declare_value.md.</remarks>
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

    /// <summary>Writes a content that is valid for its kind.</summary>
    public static void WriteContent(Utf8JsonWriter json, ValueContent content)
    {
        json.WritePropertyName(content.Kind switch { ValueKind.Text => Text, ValueKind.Json => Json, _ => Bytes });
        if (content.Kind == ValueKind.Text) json.WriteStringValue(content.Bytes.Span);
        else if (content.Kind == ValueKind.Json) json.WriteRawValue(content.Bytes.Span, skipInputValidation: true);
        else json.WriteBase64StringValue(content.Bytes.Span);
    }
}
