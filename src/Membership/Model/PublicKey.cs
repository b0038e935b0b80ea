using System.Buffers.Binary;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text.Json.Serialization;

namespace Membership;

/// <summary>
/// The Ed25519 public key of a node: 32 bytes, compared byte by byte. The type does not verify that the bytes are a point of the curve; the replica
/// does so before it proposes a mutation.
/// </summary>
[JsonConverter(typeof(ValueJsonConverter))]
[TypeConverter(typeof(TextTypeConverter.Of<PublicKey>))]
public readonly record struct PublicKey : IComparable<PublicKey>, ISpanParsable<PublicKey>
{
    /// <summary>The length in bytes.</summary>
    public const int Length = 32;

    private const int TextLength = 44;
    private const int FingerprintBytes = 10;

    private readonly ulong _a, _b, _c, _d;

    /// <summary>Creates a key from its bytes.</summary>
    /// <exception cref="ArgumentException">The span does not have exactly 32 bytes.</exception>
    public PublicKey(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != Length) throw new ArgumentException("A public key has 32 bytes.", nameof(bytes));
        _a = BinaryPrimitives.ReadUInt64BigEndian(bytes);
        _b = BinaryPrimitives.ReadUInt64BigEndian(bytes[8..]);
        _c = BinaryPrimitives.ReadUInt64BigEndian(bytes[16..]);
        _d = BinaryPrimitives.ReadUInt64BigEndian(bytes[24..]);
    }

    /// <summary>A short form for people to compare: the first 80 bits of the key's SHA-256 in hex, such as <c>fe81-2c12-f3ab-4ce6-ac5d</c>.</summary>
    public string Fingerprint =>
        string.Join('-', SHA256.HashData(ToArray()).Take(FingerprintBytes).Chunk(2).Select(static group => Convert.ToHexStringLower(group)));

    /// <summary>Writes the 32 bytes.</summary>
    public void CopyTo(Span<byte> destination)
    {
        BinaryPrimitives.WriteUInt64BigEndian(destination, _a);
        BinaryPrimitives.WriteUInt64BigEndian(destination[8..], _b);
        BinaryPrimitives.WriteUInt64BigEndian(destination[16..], _c);
        BinaryPrimitives.WriteUInt64BigEndian(destination[24..], _d);
    }

    /// <summary>Returns a copy of the 32 bytes.</summary>
    public byte[] ToArray()
    {
        var bytes = new byte[Length];
        CopyTo(bytes);
        return bytes;
    }

    /// <inheritdoc/>
    public int CompareTo(PublicKey other)
    {
        if (_a != other._a) return _a.CompareTo(other._a);
        if (_b != other._b) return _b.CompareTo(other._b);
        if (_c != other._c) return _c.CompareTo(other._c);
        return _d.CompareTo(other._d);
    }

    /// <summary>Returns the key as standard base64.</summary>
    public override string ToString() => Convert.ToBase64String(ToArray());

    /// <summary>Parses the base64 of 32 bytes, standard or URL-safe (<c>-</c> and <c>_</c>), with or without padding.</summary>
    /// <param name="s">The text.</param>
    /// <param name="provider">Ignored.</param>
    /// <exception cref="FormatException">The text is not a public key.</exception>
    public static PublicKey Parse(string s, IFormatProvider? provider = null)
    {
        ArgumentNullException.ThrowIfNull(s);
        return Parse(s.AsSpan(), provider);
    }

    /// <inheritdoc cref="Parse(string, IFormatProvider?)"/>
    public static PublicKey Parse(ReadOnlySpan<char> s, IFormatProvider? provider = null) =>
        TryParse(s, provider, out var result) ? result : throw new FormatException("A public key is the base64 of 32 bytes.");

    /// <inheritdoc/>
    public static bool TryParse([NotNullWhen(true)] string? s, IFormatProvider? provider, out PublicKey result) => TryParse(s.AsSpan(), provider, out result);

    /// <inheritdoc/>
    public static bool TryParse(ReadOnlySpan<char> s, IFormatProvider? provider, out PublicKey result)
    {
        result = default;
        Span<char> text = stackalloc char[TextLength];
        if (s.Length is not (TextLength or TextLength - 1)) return false;
        text[^1] = '=';
        s.CopyTo(text);
        text.Replace('-', '+');
        text.Replace('_', '/');

        // The last base64 digit has unused bits, so several texts decode to the same key. Only the text that results from encoding the key is valid.
        Span<byte> bytes = stackalloc byte[Length];
        Span<char> again = stackalloc char[TextLength];
        if (!Convert.TryFromBase64Chars(text, bytes, out var read) || read != Length) return false;
        if (!Convert.TryToBase64Chars(bytes, again, out _) || !again.SequenceEqual(text)) return false;
        result = new(bytes);
        return true;
    }

    /// <summary>Parses the base64 of 32 bytes, standard or URL-safe (<c>-</c> and <c>_</c>), with or without padding.</summary>
    /// <returns>False when the text is not a public key.</returns>
    public static bool TryParse([NotNullWhen(true)] string? text, out PublicKey key) => TryParse(text.AsSpan(), provider: null, out key);
#pragma warning disable CS1591 // comparisons byte for byte
    public static bool operator <(PublicKey left, PublicKey right) => left.CompareTo(right) < 0;
    public static bool operator >(PublicKey left, PublicKey right) => left.CompareTo(right) > 0;
    public static bool operator <=(PublicKey left, PublicKey right) => left.CompareTo(right) <= 0;
    public static bool operator >=(PublicKey left, PublicKey right) => left.CompareTo(right) >= 0;
#pragma warning restore CS1591
}
