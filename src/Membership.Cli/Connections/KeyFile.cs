using System.Security.Cryptography;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Protocol.Signing;
using Membership.Replication.Storage;
using NSec.Cryptography;

namespace Membership.Cli.Connections;

/// <summary>Reads and writes private keys in the format of <c>openssl genpkey -algorithm ed25519</c>: PKCS #8 in PEM. It also reads an agent's key.</summary>
internal static class KeyFile
{
    /// <exception cref="ToolException">The file cannot be read, or it does not contain a private key in this format.</exception>
    public static NodeKey Read(string file)
    {
        var content = InputFile.ReadBytes(file);
        var seed = KeyFiles.IsSeed(content) ? content : KeyFiles.FindSeed(InputFile.Decode(file, content));
        if (seed is null) throw ToolException.WrongArgument($"{file} has no Ed25519 private key in PEM, create one with 'membership node keygen FILE'");
        return NodeKey.FromSeed(seed);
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
        using var key = Key.Create(SignatureAlgorithm.Ed25519, KeyFiles.Exportable);
        using var writer = new StreamWriter(stream, leaveOpen: true);
        writer.WriteLine(PemEncoding.Write(KeyFiles.PemLabel, key.Export(KeyBlobFormat.PkixPrivateKey)));
        return NodeKey.FromSeed(key.Export(KeyBlobFormat.RawPrivateKey));
    }
}
