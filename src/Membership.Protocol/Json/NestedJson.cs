using System.Text;
using System.Text.Json;

namespace Membership.Protocol.Json;

/// <summary>Checks the values within a <see cref="JsonObject"/>. Objects with few keys need no memory.</summary>
/// <remarks>The reader limits the levels, and so the depth of the recursion.</remarks>
internal static class NestedJson
{
    /// <summary>Moves the reader to the last token of its current value. Returns false for a duplicate key and for an unpaired surrogate.</summary>
    /// <param name="reader">The reader.</param>
    /// <param name="json">All bytes of the reader, which are valid UTF-8.</param>
    public static bool TrySkip(ref Utf8JsonReader reader, ReadOnlySpan<byte> json) => reader.TokenType switch
    {
        JsonTokenType.StartArray => TrySkipItems(ref reader, json),
        JsonTokenType.StartObject => TrySkipFields(ref reader, json),
        _ => JsonText.HasPairedSurrogates(reader),
    };

    private static bool TrySkipItems(ref Utf8JsonReader reader, ReadOnlySpan<byte> json)
    {
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            if (!TrySkip(ref reader, json)) return false;
        }

        return true;
    }

    private static bool TrySkipFields(ref Utf8JsonReader reader, ReadOnlySpan<byte> json)
    {
        Span<Range> keys = stackalloc Range[JsonObject.FieldsComparedMax];
        HashSet<string>? texts = null;
        for (var count = 0; reader.Read() && reader.TokenType == JsonTokenType.PropertyName; count++)
        {
            if (!JsonText.HasPairedSurrogates(reader)) return false;

            // Without escapes, equal keys have equal bytes.
            if (texts is null && count < keys.Length && !reader.ValueIsEscaped)
            {
                if (Contains(json, keys[..count], reader.ValueSpan)) return false;
                var start = (int)reader.TokenStartIndex + 1;
                keys[count] = start..(start + reader.ValueSpan.Length);
            }
            else if (!(texts ??= TextsOf(json, keys[..count])).Add(reader.GetString()!))
            {
                return false;
            }

            reader.Read();
            if (!TrySkip(ref reader, json)) return false;
        }

        return true;
    }

    private static bool Contains(ReadOnlySpan<byte> json, ReadOnlySpan<Range> keys, ReadOnlySpan<byte> key)
    {
        foreach (var earlier in keys)
        {
            if (json[earlier].SequenceEqual(key)) return true;
        }

        return false;
    }

    private static HashSet<string> TextsOf(ReadOnlySpan<byte> json, ReadOnlySpan<Range> keys)
    {
        var texts = new HashSet<string>(StringComparer.Ordinal);
        foreach (var key in keys) texts.Add(Encoding.UTF8.GetString(json[key]));
        return texts;
    }
}
