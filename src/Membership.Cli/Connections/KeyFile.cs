using System.Security.Cryptography;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Protocol.Signing;
using Membership.Replication.Storage;

namespace Membership.Cli.Connections;

/// <summary>Reads and writes private keys in the format of <c>openssl genpkey -algorithm ed25519</c>: PKCS #8 in PEM.</summary>
internal static class KeyFile
{
    private const string Label = "PRIVATE KEY";

    // The bytes before the seed, as in section 7 of RFC 8410: version 0, algorithm 1.3.101.112, and the start of an octet string within an octet string.
    private static ReadOnlySpan<byte> SeedPrefix => [0x30, 0x2e, 2, 1, 0, 0x30, 5, 6, 3, 0x2b, 0x65, 0x70, 4, 0x22, 4, 0x20];

    /// <exception cref="ToolException">The file cannot be read, or it does not contain a private key in this format.</exception>
    public static NodeKey Read(string file)
    {
        var text = InputFile.ReadText(file);
        if (PemEncoding.TryFind(text, out var fields) && text[fields.Label] == Label)
        {
            var content = Convert.FromBase64String(text[fields.Base64Data]);
            if (content.Length == SeedPrefix.Length + NodeKey.SeedBytes && content.AsSpan().StartsWith(SeedPrefix))
                return NodeKey.FromSeed(content.AsSpan(SeedPrefix.Length));
        }

        throw ToolException.WrongArgument($"{file} has no Ed25519 private key in PEM, create one with 'membership node keygen FILE'");
    }

    /// <summary>Creates a key and writes it to a new file that only its owner can read.</summary>
    /// <exception cref="IOException">The file exists already, or it cannot be written.</exception>
    public static NodeKey Create(string file)
    {
        using var pending = PendingFile.Beside(file, isPrivate: true);
        var key = Create(pending.Content);
        pending.CommitNew(file);
        return key;
    }

    /// <summary>Creates a key and writes it to a stream.</summary>
    public static NodeKey Create(Stream stream)
    {
        var seed = new byte[NodeKey.SeedBytes];
        var key = NodeKey.Create(seed);
        using var writer = new StreamWriter(stream, leaveOpen: true);
        writer.WriteLine(PemEncoding.Write(Label, [.. SeedPrefix, .. seed]));
        writer.Flush();
        CryptographicOperations.ZeroMemory(seed);
        return key;
    }
}
