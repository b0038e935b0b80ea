using System.ComponentModel;
using System.Globalization;
using System.Text;

namespace Membership;

/// <summary>The kinds of <see cref="ValueContent"/>. Entries and snapshots store the numbers, so a number is never reused.</summary>
public enum ValueKind : byte
{
    /// <summary>Unicode text.</summary>
    Text = 0,

    /// <summary>One JSON value, which is stored byte for byte.</summary>
    Json = 1,

    /// <summary>Any bytes.</summary>
    Bytes = 2,
}

/// <summary>The content of a value: text, JSON or bytes. A string converts to text. The default is the empty text.</summary>
/// <param name="Kind">The kind.</param>
/// <param name="Bytes">The bytes; UTF-8 for text and JSON. They must not change afterwards.</param>
[TypeConverter(typeof(TextTypeConverter.OfContent))]
[MustBeBound(ErrorMessage = "The query has no {0}. To read a value's content from JSON, mark the parameter with [FromBody].")]
public readonly record struct ValueContent(ValueKind Kind, ReadOnlyMemory<byte> Bytes)
{
    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>Returns text content.</summary>
    /// <exception cref="ArgumentException">The text has a lone surrogate.</exception>
    public static ValueContent FromText(string text) => new(ValueKind.Text, Strict.GetBytes(text));

    /// <summary>Returns a JSON value. White space around it is dropped. A replica rejects invalid JSON with <see cref="Code.ValueInvalid"/>.</summary>
    /// <exception cref="ArgumentException">The text has a lone surrogate.</exception>
    public static ValueContent FromJson(string json) => new(ValueKind.Json, Strict.GetBytes(json).AsMemory().Trim(" \t\r\n"u8));

    /// <summary>Returns a copy of the bytes.</summary>
    public static ValueContent FromBytes(ReadOnlySpan<byte> bytes) => new(ValueKind.Bytes, bytes.ToArray());

    /// <inheritdoc cref="FromText"/>
    public static implicit operator ValueContent(string text) => FromText(text);

    /// <summary>Reads an allocated number: decimal digits without leading zeros, below 2^32. Returns null for any other content.</summary>
    /// <remarks>
    /// An admin can set any content, so use this method instead of parsing the string, and check your range. For example, <c>03</c> is not a number here,
    /// because the uniqueness check would allow it next to <c>3</c>.
    /// </remarks>
    public uint? AsNumber() => ReadNumber(Bytes.Span);

    /// <summary>Returns true when the kinds and the bytes are equal.</summary>
    public bool Equals(ValueContent other) => Kind == other.Kind && Bytes.Span.SequenceEqual(other.Bytes.Span);

    /// <inheritdoc/>
    public override int GetHashCode() => (int)System.IO.Hashing.XxHash32.HashToUInt32(Bytes.Span);

    /// <summary>Returns the text or the JSON. Bytes are returned in base64.</summary>
    public override string ToString() => Kind == ValueKind.Bytes ? Convert.ToBase64String(Bytes.Span) : Encoding.UTF8.GetString(Bytes.Span);

    /// <inheritdoc cref="AsNumber"/>
    internal static uint? ReadNumber(ReadOnlySpan<byte> content)
    {
        if (content.Length is 0 or > 10 || content is [(byte)'0', _, ..] || content.ContainsAnyExceptInRange((byte)'0', (byte)'9')) return null;
        return uint.TryParse(content, NumberStyles.None, NumberFormatInfo.InvariantInfo, out var number) ? number : null;
    }
}

/// <summary>A value of the application. It is deleted with its scope.</summary>
/// <param name="Scope">The node, network, member or cluster to which the value belongs.</param>
/// <param name="Name">The name, which is unique within the scope.</param>
/// <param name="Content">The content.</param>
/// <param name="Revision">The revision that set the content.</param>
public sealed record StoredValue(Scope Scope, string Name, ValueContent Content, ulong Revision);
