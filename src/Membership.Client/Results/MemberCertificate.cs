using System.Buffers.Text;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using Membership.Protocol.Commands;
using Membership.Protocol.Forms;
using Membership.Protocol.Json;
using Membership.Protocol.Signing;

namespace Membership.Client;

/// <summary>The content of a verified certificate of membership.</summary>
/// <remarks>A certificate is not secret. So let its sender prove that it has the private key of <paramref name="PublicKey"/>.</remarks>
/// <param name="Cluster">The id of the cluster.</param>
/// <param name="Address">The network and the node.</param>
/// <param name="NetworkName">The name of the network.</param>
/// <param name="PublicKey">The key of the node.</param>
/// <param name="Role">The role.</param>
/// <param name="Tags">The tags.</param>
/// <param name="Revision">The revision of the state that the certificate describes.</param>
/// <param name="ExpiresAt">The expiry of the certificate.</param>
public sealed record MemberCertificate(
    string Cluster, NodeAddress Address, string NetworkName, PublicKey PublicKey, Role Role, ImmutableArray<string> Tags, ulong Revision, DateTimeOffset ExpiresAt)
{
    private const int TokenLengthMax = 4096;

    /// <summary>Verifies a certificate without a request to the registry.</summary>
    /// <param name="token">The JWT.</param>
    /// <param name="keys">The result of <see cref="IMembership.GetCertificateKeysAsync"/>.</param>
    /// <param name="network">The network whose members you accept.</param>
    /// <param name="now">The current time.</param>
    /// <param name="certificate">The content.</param>
    /// <returns>False for a token that is damaged, altered or expired, or that belongs to another cluster or network.</returns>
    public static bool TryVerify(
        string? token, IEnumerable<CertificateKey> keys, NetworkId network, DateTimeOffset now, [NotNullWhen(true)] out MemberCertificate? certificate)
    {
        ArgumentNullException.ThrowIfNull(keys);
        certificate = Verify(token, keys, out _) is { } read && read.Address.Network == network && now < read.ExpiresAt ? read : null;
        return certificate is not null;
    }

    /// <inheritdoc/>
    public bool Equals(MemberCertificate? other) => RecordContent<MemberCertificate>.Equal(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => RecordContent<MemberCertificate>.Hash(this);

    /// <inheritdoc/>
    public override string ToString() => RecordContent<MemberCertificate>.Print(this);

    /// <summary>Returns the content of a token that one of the keys has signed; otherwise null. The caller checks the network and the expiry.</summary>
    internal static MemberCertificate? Verify(string? token, IEnumerable<CertificateKey> keys, out bool isKeyUnknown)
    {
        isKeyUnknown = false;
        if (token is not { Length: <= TokenLengthMax } || token.Split('.') is not [var header, var claims, var signature]) return null;
        try
        {
            var (head, signed) = (Decode(header), Encoding.UTF8.GetBytes($"{header}.{claims}"));
            if (Text(head, "alg") != CertificateIssuer.Algorithm) return null;
            var signer = keys.FirstOrDefault(key => key.Id == Text(head, "kid"));
            isKeyUnknown = signer is null;
            return signer is not null && Ed25519.Verify(signer.Key, signed, Base64Url.DecodeFromChars(signature)) ? Read(Decode(claims)) : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private static Message Decode(string part) => JsonObject.TryParse(Base64Url.DecodeFromChars(part), out var json) ? Message.Reading(json) : throw new FormatException();

    private static string Text(Message claims, string name) => claims.Receive(new Field<string>(name, FieldTypes.Text, Meaning: "", Example: ""));

    private static MemberCertificate Read(Message claims)
    {
        var read = new MemberCertificate(
            Text(claims, "iss"), new(NetworkId.Parse(Text(claims, "aud"), null), NodeId.Parse(Text(claims, "sub"), null)), Text(claims, "network"),
            claims.Receive(Field.PublicKey), claims.Receive(Field.Role), claims.Receive(Field.Tags), claims.Receive(Field.Revision),
            DateTimeOffset.FromUnixTimeSeconds(claims.Read(Field.ExpiresAt, claims.Peek("exp"))));
        return claims.Fault is null ? read : throw new FormatException();
    }
}
