using System.Text.Json;
using System.Text.Json.Serialization;

namespace Membership.Protocol.Json;

/// <summary>Converts the content of a value to and from an object with one field, as in requests: <c>text</c>, <c>json</c> or <c>bytes</c>.</summary>
internal sealed class ValueContentConverter : JsonConverter<ValueContent>
{
    public override void Write(Utf8JsonWriter writer, ValueContent value, JsonSerializerOptions options)
    {
        if (value.Kind == ValueKind.Json && !ValueJson.IsValid(value.Bytes.Span)) throw new JsonException("The content is not JSON.");
        writer.WriteStartObject();
        ValueJson.WriteContent(writer, value);
        writer.WriteEndObject();
    }

    public override ValueContent Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var fields = JsonElement.ParseValue(ref reader);
        return (fields.ValueKind == JsonValueKind.Object ? fields.EnumerateObject().ToArray() : []) switch
        {
            [{ Name: ValueJson.Text, Value: { ValueKind: JsonValueKind.String } text }] => ValueContent.FromText(text.GetString()!),
            [{ Name: ValueJson.Json, Value: var json }] => ValueContent.FromJson(json.GetRawText()),
            [{ Name: ValueJson.Bytes, Value: { ValueKind: JsonValueKind.String } text }] when text.TryGetBytesFromBase64(out var bytes) => new(ValueKind.Bytes, bytes),
            _ => throw new JsonException("A content has exactly one of the fields text, json and bytes."),
        };
    }
}
