using NSec.Cryptography;

namespace Membership.Protocol.Signing;

/// <summary>The private key of a node, which signs its requests. <c>Dispose</c> wipes the key from memory.</summary>
/// <remarks>Thread-safe, except for <c>Dispose</c>. Dispose the key only when no other thread uses it.</remarks>
public sealed class NodeKey : IDisposable
{
    /// <summary>The size of a seed in bytes. The seed determines the key.</summary>
    public const int SeedBytes = 32;

    private readonly Key _key;

    private NodeKey(Key key)
    {
        _key = key;
        PublicKey = new(key.PublicKey.Export(KeyBlobFormat.RawPublicKey));
    }

    /// <summary>The public key.</summary>
    public PublicKey PublicKey { get; }

    /// <summary>Creates a random key and overwrites <paramref name="seed"/>. To load a stored seed, use <see cref="FromSeed"/>.</summary>
    /// <param name="seed">Receives the seed, 32 secret bytes. Store the seed, because <see cref="FromSeed"/> needs it to restore the key.</param>
    /// <exception cref="ArgumentException">The span does not have exactly 32 bytes.</exception>
    public static NodeKey Create(Span<byte> seed)
    {
        if (seed.Length != SeedBytes) throw new ArgumentException("A seed has 32 bytes.", nameof(seed));
        System.Security.Cryptography.RandomNumberGenerator.Fill(seed);
        return FromSeed(seed);
    }

    /// <summary>Restores a key from its seed.</summary>
    /// <param name="seed">The seed, 32 bytes. The caller may wipe it after the call.</param>
    /// <exception cref="ArgumentException">The seed does not have exactly 32 bytes.</exception>
    public static NodeKey FromSeed(ReadOnlySpan<byte> seed) => seed.Length == SeedBytes
        ? new(Key.Import(SignatureAlgorithm.Ed25519, seed, KeyBlobFormat.RawPrivateKey))
        : throw new ArgumentException("A seed has 32 bytes.", nameof(seed));

    /// <summary>Signs bytes. The signature has 64 bytes.</summary>
    /// <exception cref="ObjectDisposedException">The key was disposed.</exception>
    public byte[] Sign(ReadOnlySpan<byte> data) => SignatureAlgorithm.Ed25519.Sign(_key, data);

    /// <summary>Signs the UTF-8 bytes of a string, such as a string from <see cref="SignedText"/>. Returns the signature in standard base64.</summary>
    /// <exception cref="ObjectDisposedException">The key was disposed.</exception>
    public string SignText(string text) => Convert.ToBase64String(Sign(System.Text.Encoding.UTF8.GetBytes(text)));

    /// <inheritdoc/>
    public void Dispose() => _key.Dispose();
}
