using System.Buffers;
using System.Buffers.Text;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Membership.Protocol.Json;

/// <summary>A value in a <see cref="JsonObject"/>. Its JSON is valid, because the object was checked.</summary>
/// <param name="Token">The type of the value; <see cref="JsonTokenType.None"/> for a missing field.</param>
/// <param name="Raw">The received bytes of the value, including quotes and brackets.</param>
internal readonly record struct JsonValue(JsonTokenType Token, ReadOnlyMemory<byte> Raw)
{
    /// <summary>True when the field is missing or null.</summary>
    public bool IsAbsent => Token is JsonTokenType.None or JsonTokenType.Null;

    /// <summary>Returns the value that a valid JSON text holds.</summary>
    public static JsonValue Of(string json) => Of(Encoding.UTF8.GetBytes(json));

    /// <summary>Returns the value that valid JSON holds.</summary>
    public static JsonValue Of(ReadOnlyMemory<byte> json)
    {
        var reader = new Utf8JsonReader(json.Span);
        reader.Read();
        return new(reader.TokenType, json);
    }

    /// <summary>Returns the value that a function writes, with the escapes of requests and answers.</summary>
    public static JsonValue Written<T>(T value, Action<Utf8JsonWriter, T> write)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(bytes, new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping })) write(json, value);
        return Of(bytes.WrittenMemory);
    }

    /// <summary>Returns a string with the given text.</summary>
    public static JsonValue OfText(string text) => Written(text, static (json, text) => json.WriteStringValue(text));

    /// <summary>Returns the text of a string.</summary>
    public string ToText()
    {
        var text = Raw.Span[1..^1];
        if (!text.Contains((byte)'\\')) return Encoding.UTF8.GetString(text);
        var reader = new Utf8JsonReader(Raw.Span);
        reader.Read();
        return reader.GetString()!;
    }

    /// <summary>Returns true when the value is a string with the given text.</summary>
    /// <param name="ascii">The text, which must have only ASCII characters.</param>
    public bool IsText(string ascii) => Token == JsonTokenType.String && Ascii.Equals(ToUtf8(), ascii);

    /// <summary>Returns the UTF-8 bytes of a string. They are copied only when the string contains an escape.</summary>
    public ReadOnlySpan<byte> ToUtf8()
    {
        var text = Raw.Span[1..^1];
        if (!text.Contains((byte)'\\')) return text;
        var reader = new Utf8JsonReader(Raw.Span);
        reader.Read();
        var unescaped = new byte[text.Length];
        return unescaped.AsSpan(0, reader.CopyString(unescaped));
    }

    /// <summary>Returns a copy of the value that can be searched.</summary>
    public JsonElement ToElement() => JsonElement.Parse(Raw.Span);

    /// <summary>Reads a number. Returns false unless the value consists of digits only and is at most <paramref name="max"/>.</summary>
    public bool TryGetNumber(ulong max, out ulong number)
    {
        number = 0;
        return Token == JsonTokenType.Number
            && Utf8Parser.TryParse(Raw.Span, out number, out var read)
            && read == Raw.Length
            && number <= max;
    }
}

/// <summary>Enumerates the values of a list in a <see cref="JsonObject"/>.</summary>
internal ref struct JsonArray
{
    private readonly ReadOnlyMemory<byte> _raw;
    private Utf8JsonReader _reader;

    /// <summary>Creates an enumerator that is positioned before the first value.</summary>
    public JsonArray(JsonValue list)
    {
        _raw = list.Raw;
        _reader = new Utf8JsonReader(_raw.Span);
        _reader.Read();
    }

    /// <summary>Reads the next value. Returns false at the end of the list.</summary>
    public bool TryRead(out JsonValue value)
    {
        value = default;
        if (!_reader.Read() || _reader.TokenType == JsonTokenType.EndArray) return false;
        var (token, start) = (_reader.TokenType, (int)_reader.TokenStartIndex);
        _reader.Skip();
        value = new(token, _raw[start..(int)_reader.BytesConsumed]);
        return true;
    }

    /// <summary>Reads the next value as an object. Returns false at the end of the list.</summary>
    /// <param name="item">The object; null for any other value, after which the list must not be read further.</param>
    public bool TryReadObject(out JsonObject? item)
    {
        item = null;
        if (!_reader.Read() || _reader.TokenType == JsonTokenType.EndArray) return false;
        if (_reader.TokenType == JsonTokenType.StartObject) item = JsonObject.ReadPart(ref _reader, _raw);
        return true;
    }
}
