using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;

namespace Membership.Protocol.Json;

/// <summary>
/// One JSON object, read strictly. The following are invalid: bytes that are not UTF-8, unpaired surrogates, duplicate keys on any level, any content before or
/// after the object, and more than 32 levels. Keys are case-sensitive.
/// </summary>
/// <remarks>
/// Source: reference/protocol.md. The object refers to the received bytes, which must not change while the object is used. Time and memory are
/// linear in the number of bytes. To find duplicates, up to 16 keys are compared with each other. If there are more keys, they are hashed with a random seed,
/// so that a client cannot choose keys that collide.
/// </remarks>
internal sealed class JsonObject
{
    /// <summary>The largest number of nested objects and lists, including the outermost object.</summary>
    public const int LevelsMax = 32;

    /// <summary>The same for an answer, in which the value of a peer lies deeper than any value of a request.</summary>
    public const int AnswerLevelsMax = LevelsMax + 1;

    /// <summary>The largest number of keys that are compared with each other.</summary>
    public const int FieldsComparedMax = 16;

    // All bytes of the reader. The object may be a part of them.
    private readonly ReadOnlyMemory<byte> _json;
    private Range _raw = Range.All;
    private Field[] _fields = [];
    private int _count;

    // Maps keys to indexes. Created only when the object has too many keys to compare each with the others, or a key that is not plain ASCII.
    private Dictionary<string, int>? _places;

    private JsonObject(ReadOnlyMemory<byte> json) => _json = json;

    /// <summary>The bytes of the object.</summary>
    public ReadOnlyMemory<byte> Raw => _json[_raw];

    /// <summary>The number of fields.</summary>
    public int Count => _count;

    /// <summary>Returns the UTF-8 bytes of a field's key.</summary>
    public ReadOnlySpan<byte> KeyAt(int place) => _places is null
        ? KeyOf(_fields[place])
        : new JsonValue(JsonTokenType.String, _json.Slice(_fields[place].KeyStart, _fields[place].KeyLength + 2)).ToUtf8();

    /// <summary>Reads an object.</summary>
    /// <param name="json">The object as UTF-8.</param>
    /// <param name="parsed">The object; null when the method returns false.</param>
    /// <param name="levelsMax">The largest number of levels, at most <see cref="AnswerLevelsMax"/>.</param>
    /// <returns>False when the bytes are not a valid object.</returns>
    public static bool TryParse(ReadOnlyMemory<byte> json, [NotNullWhen(true)] out JsonObject? parsed, int levelsMax = LevelsMax)
    {
        parsed = new JsonObject(json);
        try
        {
            if (Utf8.IsValid(json.Span) && parsed.TryRead(levelsMax)) return true;
        }
        catch (JsonException)
        {
            // The reader reports invalid JSON only by an exception.
        }

        parsed = null;
        return false;
    }

    /// <summary>Reads the object at which a reader stands, and moves the reader to its end.</summary>
    /// <param name="reader">The reader.</param>
    /// <param name="json">All bytes of the reader, which are a value of a checked object.</param>
    public static JsonObject? ReadPart(ref Utf8JsonReader reader, ReadOnlyMemory<byte> json)
    {
        var (part, start) = (new JsonObject(json), (int)reader.TokenStartIndex);
        if (!part.TryReadFields(ref reader)) return null;
        part._raw = start..(int)reader.BytesConsumed;
        return part;
    }

    /// <summary>The value of a key. If the object does not have the key, <see cref="JsonValue.IsAbsent"/> of the value is true.</summary>
    public JsonValue this[string key]
    {
        get
        {
            var place = PlaceOf(key);
            if (place < 0) return default;
            ref readonly var field = ref _fields[place];
            return new(field.Token, _json[field.ValueStart..field.End]);
        }
    }

    /// <summary>Returns the position of a field in <see cref="Raw"/>, from the quote of its key to the end of its value. Null for a missing key.</summary>
    public Range? RangeOf(string key) =>
        PlaceOf(key) is var place and >= 0 ? (_fields[place].KeyStart - _raw.Start.Value)..(Index)(_fields[place].End - _raw.Start.Value) : null;

    private bool TryRead(int levelsMax)
    {
        var reader = new Utf8JsonReader(_json.Span, new JsonReaderOptions { MaxDepth = levelsMax });

        // The reader throws when anything follows the object.
        return reader.Read() && reader.TokenType == JsonTokenType.StartObject && TryReadFields(ref reader) && !reader.Read();
    }

    // The fields of a small object are collected on the stack, so that their array has the exact size.
    private bool TryReadFields(ref Utf8JsonReader reader)
    {
        var json = _json.Span;
        Span<Field> fields = stackalloc Field[FieldsComparedMax];
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var (keyStart, keyLength) = ((int)reader.TokenStartIndex, reader.ValueSpan.Length);
            if (!JsonText.HasPairedSurrogates(reader) || !IsNew(ref reader, json, fields[.._count])) return false;
            reader.Read();
            var (token, start) = (reader.TokenType, (int)reader.TokenStartIndex);
            if (!NestedJson.TrySkip(ref reader, json)) return false;
            if (_count == fields.Length)
            {
                fields.CopyTo(_fields = new Field[2 * _count]);
                fields = _fields;
            }

            fields[_count++] = new(token, keyStart, keyLength, start, (int)reader.BytesConsumed);
        }

        if (_count <= FieldsComparedMax) _fields = fields[.._count].ToArray();
        return true;
    }

    private bool IsNew(ref Utf8JsonReader reader, ReadOnlySpan<byte> json, scoped ReadOnlySpan<Field> earlier)
    {
        var key = reader.ValueSpan;
        if (_places is not null || _count == FieldsComparedMax || reader.ValueIsEscaped || !Ascii.IsValid(key))
            return (_places ??= PlaceAll(earlier)).TryAdd(reader.GetString()!, _count);

        foreach (ref readonly var field in earlier)
        {
            if (field.KeyLength == key.Length && json.Slice(field.KeyStart + 1, key.Length).SequenceEqual(key)) return false;
        }

        return true;
    }

    private Dictionary<string, int> PlaceAll(ReadOnlySpan<Field> fields)
    {
        var places = new Dictionary<string, int>(StringComparer.Ordinal);
        for (var i = 0; i < fields.Length; i++) places.Add(Encoding.UTF8.GetString(KeyOf(fields[i])), i);
        return places;
    }

    private int PlaceOf(string key)
    {
        if (_places is not null) return _places.TryGetValue(key, out var place) ? place : -1;
        var fields = _fields.AsSpan(0, _count);
        for (var i = 0; i < fields.Length; i++)
        {
            if (fields[i].KeyLength == key.Length && Ascii.Equals(KeyOf(fields[i]), key)) return i;
        }

        return -1;
    }

    private ReadOnlySpan<byte> KeyOf(in Field field) => _json.Span.Slice(field.KeyStart + 1, field.KeyLength);

    /// <param name="Token">The type of the value.</param>
    /// <param name="KeyStart">The position of the key's first quote.</param>
    /// <param name="KeyLength">The size of the key in bytes, without quotes.</param>
    /// <param name="ValueStart">The start of the value.</param>
    /// <param name="End">The end of the value.</param>
    private readonly record struct Field(JsonTokenType Token, int KeyStart, int KeyLength, int ValueStart, int End);
}

/// <summary>Finds unpaired surrogates in escapes. The JSON reader of .NET accepts them, but the protocol does not.</summary>
internal static class JsonText
{
    private const int EscapeLength = 6;

    /// <summary>Returns true when the reader's current string or key has no unpaired surrogate.</summary>
    public static bool HasPairedSurrogates(in Utf8JsonReader reader) =>
        !reader.ValueIsEscaped || HasPairedSurrogates(reader.ValueSpan);

    /// <summary>Returns true when every escape from <c>\uD800</c> to <c>\uDFFF</c> is one half of a pair.</summary>
    /// <param name="escaped">A string from valid JSON, without quotes.</param>
    public static bool HasPairedSurrogates(ReadOnlySpan<byte> escaped)
    {
        while (escaped.IndexOf((byte)'\\') is var at and >= 0)
        {
            escaped = escaped[at..];
            if (escaped[1] != 'u')
            {
                escaped = escaped[2..];
                continue;
            }

            var unit = (char)ReadUnit(escaped);
            escaped = escaped[EscapeLength..];
            if (!char.IsSurrogate(unit)) continue;
            if (!char.IsHighSurrogate(unit) || !escaped.StartsWith(@"\u"u8) || !char.IsLowSurrogate((char)ReadUnit(escaped))) return false;
            escaped = escaped[EscapeLength..];
        }

        return true;
    }

    private static ushort ReadUnit(ReadOnlySpan<byte> escape) =>
        ushort.Parse(escape[2..EscapeLength], NumberStyles.AllowHexSpecifier, NumberFormatInfo.InvariantInfo);
}
