using System.Text;

namespace Membership.Client;

/// <summary>The bytes that an HTTP message signature covers (RFC 9421, section 2.5). The client and the server both build them here.</summary>
internal static class SignatureBase
{
    public const string InputHeader = "Signature-Input";
    public const string SignatureHeader = "Signature";
    public const string DigestHeader = "content-digest";
    public const string CertificateHeader = "membership-certificate";

    /// <summary>The headers that change the meaning of a request. A signature must cover each one that the request has.</summary>
    public static readonly string[] Headers = [DigestHeader, "content-type", "content-encoding", "idempotency-key", CertificateHeader];

    /// <param name="components">The covered components in their order.</param>
    /// <param name="parameters">The list of their names with the parameters of the signature, as in <see cref="InputHeader"/>.</param>
    public static byte[] Of(IEnumerable<(string Name, string Value)> components, string parameters) =>
        Encoding.UTF8.GetBytes($"{string.Concat(components.Select(static part => $"\"{part.Name}\": {part.Value}\n"))}\"@signature-params\": {parameters}");

    /// <summary>Returns a host and its port in lower case, without the default port of the scheme.</summary>
    public static string AuthorityOf(string host, string scheme)
    {
        var usual = scheme is "https" or "wss" ? ":443" : ":80";
        return (host.EndsWith(usual, StringComparison.Ordinal) ? host[..^usual.Length] : host).ToLowerInvariant();
    }
}
