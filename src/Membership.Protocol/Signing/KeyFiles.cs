using System.Security.Cryptography;
using NSec.Cryptography;

namespace Membership.Protocol.Signing;

/// <summary>The two forms of a stored node key, which the CLI and the machine client both read: the raw seed, and PKCS #8 in PEM.</summary>
internal static class KeyFiles
{
    public const string PemLabel = "PRIVATE KEY";

    public static KeyCreationParameters Exportable => new() { ExportPolicy = KeyExportPolicies.AllowPlaintextExport };

    /// <summary>Returns false for zeros, which some file systems leave after a power failure. All such machines would be one node.</summary>
    public static bool IsSeed(ReadOnlySpan<byte> content) => content.Length == NodeKey.SeedBytes && content.ContainsAnyExcept((byte)0);

    /// <summary>Returns the seed of an Ed25519 private key; null for any other text.</summary>
    public static byte[]? FindSeed(string pem)
    {
        if (!PemEncoding.TryFind(pem, out var fields) || pem[fields.Label] != PemLabel) return null;
        var content = Convert.FromBase64String(pem[fields.Base64Data]);
        if (!Key.TryImport(SignatureAlgorithm.Ed25519, content, KeyBlobFormat.PkixPrivateKey, out var key, Exportable)) return null;
        using (key) return key!.Export(KeyBlobFormat.RawPrivateKey);
    }
}
