using System.Buffers.Binary;
using System.ComponentModel;
using System.Security.Cryptography;
using System.Text.Json.Serialization;

namespace Membership;

/// <summary>
/// The state stores this verifier instead of a token: a random salt, and a keyed hash over the salt and the token. The replica computes the verifier before
/// it proposes the mutation, so the state machine never receives a token.
/// </summary>
/// <param name="Salt">The salt.</param>
/// <param name="Mac">The BLAKE2b-256 of the salt and the token's UTF-8 bytes, keyed with the cluster's secret.</param>
/// <remarks>Source: reference/credentials.md, tokens.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct TokenVerifier(Salt Salt, TokenMac Mac);

/// <summary>A verifier and its version. The version is the revision that set the verifier, so it never repeats.</summary>
/// <param name="Version">The revision that set the verifier.</param>
/// <param name="Verifier">Salt and hash.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct VersionedVerifier(ulong Version, TokenVerifier Verifier)
{
    /// <summary>The node that has set the token; node 0 for an admin, and before state version 11.</summary>
    internal NodeId Setter { get; init; }
}

/// <summary>The proof that a joining node knows the join token. The replica that receives the request computes the proof.</summary>
/// <param name="Version">The version of the verifier whose salt was used.</param>
/// <param name="Mac">The keyed hash over that salt and the given token.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TokenProof(ulong Version, TokenMac Mac)
{
    /// <summary>The version of a verifier that an earlier step of the same transaction sets.</summary>
    public const ulong OfEarlierStep = 0;
}

/// <summary>16 bytes that make equal tokens have different verifiers. They also name the cluster secret.</summary>
/// <param name="High">The first 8 bytes, big-endian.</param>
/// <param name="Low">The last 8 bytes, big-endian.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct Salt(ulong High, ulong Low)
{
    /// <summary>The length in bytes.</summary>
    public const int Length = 16;

    // The second four bytes of a salt whose first four bytes are the start of the secret's id.
    internal const uint SecretMark = 0x73656372;

    /// <summary>The first 8 hex digits of the id of the secret with which the verifier was made; null for a verifier of version 0.1.0.</summary>
    public string? SecretIdStart() => (uint)High == SecretMark ? ((uint)(High >> 32)).ToString("x8", null) : null;

    /// <summary>Creates a salt from its 16 bytes.</summary>
    /// <exception cref="ArgumentException">The span does not have exactly 16 bytes.</exception>
    public static Salt FromBytes(ReadOnlySpan<byte> bytes) => bytes.Length == Length
        ? new(BinaryPrimitives.ReadUInt64BigEndian(bytes), BinaryPrimitives.ReadUInt64BigEndian(bytes[8..]))
        : throw new ArgumentException("A salt has 16 bytes.", nameof(bytes));

    /// <summary>Writes the 16 bytes.</summary>
    public void CopyTo(Span<byte> destination)
    {
        BinaryPrimitives.WriteUInt64BigEndian(destination, High);
        BinaryPrimitives.WriteUInt64BigEndian(destination[8..], Low);
    }
}

/// <summary>A keyed hash of 32 bytes over a salt and a token. Comparing two hashes takes constant time.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct TokenMac : IJsonOnDeserializing
{
    /// <summary>The length in bytes.</summary>
    public const int Length = 32;

    private readonly byte[]? _bytes;

    /// <summary>Creates a hash from its bytes.</summary>
    /// <exception cref="ArgumentException">The span does not have exactly 32 bytes.</exception>
    public TokenMac(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != Length) throw new ArgumentException("A token's hash has 32 bytes.", nameof(bytes));
        _bytes = bytes.ToArray();
    }

    /// <summary>The bytes; empty for the default value, which equals no computed hash.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes;

    /// <summary>Compares in constant time.</summary>
    public bool Equals(TokenMac other) => CryptographicOperations.FixedTimeEquals(_bytes, other._bytes);

    /// <inheritdoc/>
    public override int GetHashCode() => _bytes is null ? 0 : BitConverter.ToInt32(_bytes);

    /// <summary>Returns a text without the bytes, because the hash of a short token can be guessed.</summary>
    public override string ToString() => nameof(TokenMac);

    /// <inheritdoc/>
    void IJsonOnDeserializing.OnDeserializing() => throw new NotSupportedException("A token hash cannot be read from JSON.");
}
