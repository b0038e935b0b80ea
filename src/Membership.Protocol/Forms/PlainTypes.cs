using System.Collections.Immutable;
using System.Numerics;
using System.Text;
using System.Text.Json;
using Membership.Protocol.Json;
using Membership.Protocol.Signing;
using Schema = System.Text.Json.Nodes.JsonObject;

namespace Membership.Protocol.Forms;

internal sealed class FlagType : FieldType<bool>
{
    public override void Write(Utf8JsonWriter json, bool value, Message message) => json.WriteBooleanValue(value);

    public override bool TryRead(JsonValue json, Message message, string name, out bool value) => (value = json.Token == JsonTokenType.True) || json.Token == JsonTokenType.False;

    public override Schema Describe(bool isRequest) => Schemas.Flag();
}

/// <summary>A whole number in a range that has no negative numbers.</summary>
internal sealed class NumberType<T>(T min, T max) : FieldType<T>
    where T : struct, IBinaryInteger<T>
{
    public override void Write(Utf8JsonWriter json, T value, Message message)
    {
        if (T.IsNegative(value)) json.WriteNumberValue(long.CreateTruncating(value));
        else json.WriteNumberValue(ulong.CreateTruncating(value));
    }

    public override bool TryRead(JsonValue json, Message message, string name, out T value)
    {
        var isNumber = json.TryGetNumber(ulong.CreateTruncating(max), out var number);
        value = T.CreateTruncating(number);
        return isNumber;
    }

    public override bool Accepts(T value) => value >= min && value <= max;

    public override Schema Describe(bool isRequest) => isRequest ? Schemas.Range(ulong.CreateTruncating(min), ulong.CreateTruncating(max)) : Schemas.Number();
}

/// <param name="accepts">Checks a text; null to accept any text.</param>
/// <param name="problem">Says why a text is refused.</param>
internal sealed class TextType(Func<string, bool>? accepts = null, string? problem = null) : FieldType<string>
{
    /// <summary>The words that the schema of a request lists; null for any text.</summary>
    public IReadOnlyList<string>? Words { get; init; }

    public override string Blank => "";

    public override string? Problem => problem;

    /// <summary>Returns the type that accepts only these words.</summary>
    public static TextType OneOf(params string[] words) => new(word => Array.IndexOf(words, word) >= 0) { Words = words };

    public override void Write(Utf8JsonWriter json, string value, Message message) => json.WriteStringValue(value);

    public override bool TryRead(JsonValue json, Message message, string name, out string value)
    {
        value = json.Token == JsonTokenType.String ? json.ToText() : "";
        return json.Token == JsonTokenType.String;
    }

    // UTF-8 cannot hold half a surrogate pair.
    public override bool TryPass(ref string value, Message message, string name)
    {
        message.Count(Encoding.UTF8.GetByteCount(value));
        if (value.AsSpan().ContainsAnyInRange('\uD800', '\uDFFF')) value = Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(value));
        return true;
    }

    public override bool Accepts(string value) => accepts?.Invoke(value) ?? true;

    public override Schema Describe(bool isRequest) => isRequest && Words is not null ? Schemas.Word(Words) : Schemas.Text();
}

/// <summary>Bytes in a text: base64, or else the text's own UTF-8.</summary>
internal sealed class BytesType(bool isBase64) : FieldType<ReadOnlyMemory<byte>>
{
    public override void Write(Utf8JsonWriter json, ReadOnlyMemory<byte> value, Message message)
    {
        if (isBase64) json.WriteBase64StringValue(value.Span);
        else json.WriteStringValue(value.Span);
    }

    public override bool TryRead(JsonValue json, Message message, string name, out ReadOnlyMemory<byte> value)
    {
        byte[]? bytes = null;
        var isValid = json.Token == JsonTokenType.String && (!isBase64 || Base64Text.TryDecode(json.ToText(), out bytes));
        value = isValid ? bytes ?? json.ToUtf8().ToArray() : default(ReadOnlyMemory<byte>);
        return isValid;
    }

    // The caller may change its buffer later.
    public override bool TryPass(ref ReadOnlyMemory<byte> value, Message message, string name)
    {
        message.Count(isBase64 ? value.Length / 3 * 4 : value.Length);
        value = value.ToArray();
        return true;
    }

    public override Schema Describe(bool isRequest) => Schemas.Text();
}

/// <param name="item">The type of the items.</param>
/// <param name="keptMax">The receiver checks all items, and keeps only this number of them.</param>
internal sealed class ListType<T>(FieldType<T> item, int keptMax = int.MaxValue) : FieldType<ImmutableArray<T>>
{
    public override ImmutableArray<T> Blank => [];

    public override void Write(Utf8JsonWriter json, ImmutableArray<T> value, Message message)
    {
        json.WriteStartArray();
        foreach (var one in value) item.Write(json, one, message);
        json.WriteEndArray();
    }

    public override bool TryRead(JsonValue json, Message message, string name, out ImmutableArray<T> value)
    {
        value = [];
        if (json.Token != JsonTokenType.StartArray) return false;
        ImmutableArray<T>.Builder? kept = null;
        var items = new JsonArray(json);
        while (items.TryRead(out var next))
        {
            if (!item.TryRead(next, message, name, out var one)) return false;
            if ((kept ??= ImmutableArray.CreateBuilder<T>()).Count < keptMax) kept.Add(one);
        }

        value = kept?.DrainToImmutable() ?? [];
        return true;
    }

    public override bool TryPass(ref ImmutableArray<T> value, Message message, string name)
    {
        var kept = ImmutableArray.CreateBuilder<T>(Math.Min(value.Length, keptMax));
        foreach (var sent in value)
        {
            message.Count(2);
            if (sent is not { } one || !item.TryPass(ref one, message, name)) return false;
            if (kept.Count < keptMax) kept.Add(one);
        }

        value = kept.MoveToImmutable();
        return true;
    }

    public override Schema Describe(bool isRequest) => Schemas.List(item.Describe(isRequest));
}

/// <summary>A JSON value that stays as its sender wrote it.</summary>
/// <param name="describe">Returns the schema in a request (true) or in an answer.</param>
/// <param name="takesNull">True when null is a value.</param>
internal sealed class JsonType(Func<bool, Schema> describe, bool takesNull = false) : FieldType<JsonValue>
{
    public override bool TakesNull => takesNull;

    public override void Write(Utf8JsonWriter json, JsonValue value, Message message) => json.WriteRawValue(value.Raw.Span, skipInputValidation: true);

    public override bool TryRead(JsonValue json, Message message, string name, out JsonValue value) => (value = json).Token != JsonTokenType.None;

    public override bool TryPass(ref JsonValue value, Message message, string name)
    {
        message.Count(value.Raw.Length);
        value = value with { Raw = value.Raw.Trim(" \t\r\n"u8) };
        return true;
    }

    public override Schema Describe(bool isRequest) => describe(isRequest);
}
