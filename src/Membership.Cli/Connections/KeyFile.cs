using System.Security.Cryptography;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Protocol.Signing;
using Membership.Replication.Storage;
using NSec.Cryptography;

namespace Membership.Cli.Connections;

/// <summary>Reads and writes private keys in the format of <c>openssl genpkey -algorithm ed25519</c>: PKCS #8 in PEM.</summary>
internal static class KeyFile
{
    private const string Label = "PRIVATE KEY";

    private static KeyCreationParameters Exportable => new() { ExportPolicy = KeyExportPolicies.AllowPlaintextExport };

    /// <exception cref="ToolException">The file cannot be read, or it does not contain a private key in this format.</exception>
    public static NodeKey Read(string file)
    {
        var text = InputFile.ReadText(file);
        var content = PemEncoding.TryFind(text, out var fields) && text[fields.Label] == Label ? Convert.FromBase64String(text[fields.Base64Data]) : [];
        if (!Key.TryImport(SignatureAlgorithm.Ed25519, content, KeyBlobFormat.PkixPrivateKey, out var key, Exportable))
            throw ToolException.WrongArgument($"{file} has no Ed25519 private key in PEM, create one with 'membership node keygen FILE'");
        using (key) return ToNodeKey(key!);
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
        using var key = Key.Create(SignatureAlgorithm.Ed25519, Exportable);
        using var writer = new StreamWriter(stream, leaveOpen: true);
        writer.WriteLine(PemEncoding.Write(Label, key.Export(KeyBlobFormat.PkixPrivateKey)));
        return ToNodeKey(key);
    }

    private static NodeKey ToNodeKey(Key key) => NodeKey.FromSeed(key.Export(KeyBlobFormat.RawPrivateKey));
}
