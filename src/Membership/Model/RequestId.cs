using System.Buffers;
using System.Buffers.Binary;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using System.Text.Unicode;

namespace Membership;

/// <summary>
/// Identifies a request, so that it is applied once even when the client sends it several times. The text has 32 hex digits: 16 for the client and 16
/// for the sequence.
/// </summary>
/// <param name="Client">A random number that each client instance draws once.</param>
/// <param name="Sequence">Incremented for each new request of the client. A retry keeps its sequence.</param>
[JsonConverter(typeof(ValueJsonConverter))]
[TypeConverter(typeof(TextTypeConverter.Of<RequestId>))]
public readonly record struct RequestId(ulong Client, ulong Sequence) : ISpanParsable<RequestId>
{
    internal const int TextLength = 32;

    /// <summary>The sequence of all ids that stand for an idempotency key.</summary>
    internal const ulong KeySequence = ulong.MaxValue;

    /// <summary>The client of an id that stands for the signature of an HTTP request, less the Unix second of that signature.</summary>
    internal const ulong SignatureClient = 0x9421UL << 48;

    private const int KeyBytesMax = 256;

    /// <summary>The Unix second of the signature for which the id stands; null for other ids.</summary>
    internal uint? SignedAt => Client is > SignatureClient and <= SignatureClient + uint.MaxValue ? (uint)(Client - SignatureClient) : null;

    /// <summary>True when the id stands for an idempotency key.</summary>
    internal bool IsOfKey => Sequence == KeySequence;

    /// <summary>Returns true for a string of 1 to 256 UTF-8 bytes.</summary>
    public static bool IsIdempotencyKey([NotNullWhen(true)] string? text) =>
        text is { Length: > 0 } && NameRules.FitsBytes(text, KeyBytesMax) && Utf16.IsValid(text);

    /// <summary>Returns the id that stands for an idempotency key. The replicas keep the outcome of such a request for a day, and it needs no settling.</summary>
    /// <param name="key">Any text of 1 to 256 UTF-8 bytes, such as a UUID.</param>
    /// <exception cref="ArgumentException">The key is empty or too long.</exception>
    public static RequestId ForKey(string key) => IsIdempotencyKey(key)
        ? new(BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(key))), KeySequence)
        : throw new ArgumentException("An idempotency key has 1 to 256 UTF-8 bytes.", nameof(key));

    /// <summary>Returns 32 lower-case hex digits.</summary>
    public override string ToString() =>
        string.Create(NumberFormatInfo.InvariantInfo, $"{Client:x16}{Sequence:x16}");

    /// <summary>Writes the text of <see cref="ToString"/> without allocating.</summary>
    /// <param name="text">Receives the text. The span must have at least <see cref="TextLength"/> characters.</param>
    /// <returns>The number of characters written.</returns>
    internal int Format(Span<char> text)
    {
        Client.TryFormat(text, out _, "x16", NumberFormatInfo.InvariantInfo);
        Sequence.TryFormat(text[(TextLength / 2)..], out _, "x16", NumberFormatInfo.InvariantInfo);
        return TextLength;
    }

    /// <summary>Parses 32 hex digits in either case.</summary>
    /// <param name="s">The text.</param>
    /// <param name="provider">Ignored.</param>
    /// <exception cref="FormatException">The text is not a request id.</exception>
    public static RequestId Parse(string s, IFormatProvider? provider = null)
    {
        ArgumentNullException.ThrowIfNull(s);
        return Parse(s.AsSpan(), provider);
    }

    /// <inheritdoc cref="Parse(string, IFormatProvider?)"/>
    public static RequestId Parse(ReadOnlySpan<char> s, IFormatProvider? provider = null) =>
        TryParse(s, provider, out var result) ? result : throw new FormatException("A request id has 32 hex digits.");

    /// <inheritdoc/>
    public static bool TryParse([NotNullWhen(true)] string? s, IFormatProvider? provider, out RequestId result) => TryParse(s.AsSpan(), provider, out result);

    /// <inheritdoc/>
    public static bool TryParse(ReadOnlySpan<char> s, IFormatProvider? provider, out RequestId result)
    {
        result = default;
        Span<byte> bytes = stackalloc byte[TextLength / 2];
        if (s.Length != TextLength || Convert.FromHexString(s, bytes, out _, out _) != OperationStatus.Done) return false;
        result = new(BinaryPrimitives.ReadUInt64BigEndian(bytes), BinaryPrimitives.ReadUInt64BigEndian(bytes[sizeof(ulong)..]));
        return true;
    }

    /// <summary>Parses 32 hex digits in either case.</summary>
    /// <returns>False when the text is not a request id.</returns>
    public static bool TryParse([NotNullWhen(true)] string? text, out RequestId id) => TryParse(text.AsSpan(), provider: null, out id);
}

/// <summary>
/// A 128-bit hash of the content of a request. It shows when two different requests have the same id. The replica computes the hash with a secret key, so the
/// hash reveals nothing about tokens in the request.
/// </summary>
/// <param name="High">The first 8 bytes, big-endian.</param>
/// <param name="Low">The last 8 bytes, big-endian.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct Fingerprint(ulong High, ulong Low)
{
    /// <summary>The length in bytes.</summary>
    public const int Length = 16;

    /// <summary>Creates a fingerprint from its 16 bytes.</summary>
    /// <exception cref="ArgumentException">The span does not have exactly 16 bytes.</exception>
    public static Fingerprint FromBytes(ReadOnlySpan<byte> bytes) => bytes.Length == Length
        ? new(BinaryPrimitives.ReadUInt64BigEndian(bytes), BinaryPrimitives.ReadUInt64BigEndian(bytes[8..]))
        : throw new ArgumentException("A fingerprint has 16 bytes.", nameof(bytes));

    /// <summary>Returns 32 lower-case hex digits.</summary>
    public override string ToString() => string.Create(NumberFormatInfo.InvariantInfo, $"{High:x16}{Low:x16}");
}
