using System.Buffers;
using System.Text.Json;

namespace Membership.Protocol.Json;

/// <summary>Writes JSON in a form that does not depend on white space, escapes or the order of fields. Numbers keep their text.</summary>
/// <remarks>Stored fingerprints depend on this form, so it must never change.</remarks>
internal static class CanonicalJson
{
    /// <summary>Returns the form of a JSON value. It serves only for comparisons, and is not JSON. Invalid JSON is returned unchanged.</summary>
    public static ReadOnlyMemory<byte> Of(ReadOnlyMemory<byte> json)
    {
        if (json.IsEmpty) return json;
        try
        {
            using var document = JsonDocument.Parse(json);
            var form = new ArrayBufferWriter<byte>(json.Length);
            Write(form, document.RootElement);
            return form.WrittenMemory;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return json;
        }
    }

    private static void Write(ArrayBufferWriter<byte> form, JsonElement value)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                form.Write("{"u8);
                foreach (var field in value.EnumerateObject().OrderBy(static field => field.Name, StringComparer.Ordinal))
                {
                    Write(form, "\""u8, field.Name);
                    Write(form, field.Value);
                }

                form.Write("}"u8);
                break;
            case JsonValueKind.Array:
                form.Write("["u8);
                foreach (var item in value.EnumerateArray()) Write(form, item);
                form.Write("]"u8);
                break;
            case JsonValueKind.String:
                Write(form, "\""u8, value.GetString()!);
                break;
            default:
                Write(form, "="u8, value.GetRawText());
                break;
        }
    }

    // The byte 0xFF ends a text, because UTF-8 never contains it.
    private static void Write(ArrayBufferWriter<byte> form, ReadOnlySpan<byte> kind, string text)
    {
        form.Write(kind);
        form.Write(System.Text.Encoding.UTF8.GetBytes(text));
        form.Write<byte>([0xFF]);
    }
}
