using System.Buffers;
using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Membership.Client;
using Membership.Protocol.Tokens;
using Membership.Queries;

namespace Membership.Protocol.Signing;

/// <summary>Signs certificates of membership, which are JWTs with EdDSA (RFC 7519 and RFC 8037).</summary>
/// <remarks>The state has only the number of the signing key. Every replica derives the key from the cluster's secret. Thread-safe.</remarks>
/// <param name="cluster">The cluster's id.</param>
/// <param name="secret">The cluster's secret.</param>
/// <param name="lifetime">The longest lifetime of a certificate.</param>
/// <param name="time">The clock.</param>
internal sealed class CertificateIssuer(string cluster, ClusterSecret secret, TimeSpan lifetime, TimeProvider time)
{
    /// <summary>The value of <c>alg</c>.</summary>
    public const string Algorithm = "EdDSA";

    private readonly ConcurrentDictionary<(ClusterSecret Secret, uint Number), NodeKey> _keys = [];

    /// <summary>Returns a certificate and its end in Unix seconds; null when the membership ends before the next second.</summary>
    public (string Certificate, long ExpiresAt)? Issue(CertifiedMember certified, ulong revision)
    {
        var (now, member) = (time.GetUtcNow().ToUnixTimeSeconds(), certified.Member);
        var end = Math.Min(now + (long)lifetime.TotalSeconds, member.ExpiresAt / 1000 ?? long.MaxValue);
        if (end <= now) return null;

        var header = Encode(json =>
        {
            json.WriteString("alg", Algorithm);
            json.WriteString("typ", "JWT");
            json.WriteString("kid", IdOf(secret, certified.SigningKey));
        });
        var claims = Encode(json =>
        {
            json.WriteString("iss", cluster);
            json.WriteString("aud", member.Address.Network.ToString());
            json.WriteString("sub", member.Address.Node.ToString());
            json.WriteNumber("iat", now);
            json.WriteNumber("exp", end);
            json.WriteString("network", certified.Network);
            json.WriteString("public_key", member.PublicKey.ToString());
            json.WriteString("role", member.Role.ToText());
            json.WriteStartArray("tags");
            foreach (var tag in member.Tags) json.WriteStringValue(tag);
            json.WriteEndArray();
            json.WriteNumber("revision", revision);
        });
        var signature = KeyOf(secret, certified.SigningKey).Sign(Encoding.ASCII.GetBytes($"{header}.{claims}"));
        return ($"{header}.{claims}.{Base64Url.EncodeToString(signature)}", end);
    }

    /// <summary>Returns the public keys with these numbers. While the secret is replaced, the keys of the other secret follow.</summary>
    public IReadOnlyList<CertificateKey> PublicKeysOf(IReadOnlyList<uint> numbers) =>
    [
        .. from source in new[] { secret, secret.Other }.OfType<ClusterSecret>()
           from number in numbers
           select new CertificateKey(IdOf(source, number), KeyOf(source, number).PublicKey),
    ];

    private static string Encode(Action<Utf8JsonWriter> writeFields)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(bytes))
        {
            json.WriteStartObject();
            writeFields(json);
            json.WriteEndObject();
        }

        return Base64Url.EncodeToString(bytes.WrittenSpan);
    }

    // Verifiers cache keys by their ids, so the keys of a later secret need other ids.
    private string IdOf(ClusterSecret source, uint number) =>
        string.Create(CultureInfo.InvariantCulture, $"{cluster}:{number}{(source.Generation == 0 ? "" : $":{source.Id[..8]}")}");

    private NodeKey KeyOf(ClusterSecret source, uint number) => _keys.GetOrAdd((source, number), DeriveKey);

    private NodeKey DeriveKey((ClusterSecret Secret, uint Number) name)
    {
        var seed = name.Secret.Derive($"signing key {IdOf(name.Secret, name.Number)}");
        var key = NodeKey.FromSeed(seed);
        CryptographicOperations.ZeroMemory(seed);
        return key;
    }
}
