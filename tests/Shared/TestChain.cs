using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Membership.TestSupport;

/// <summary>A certificate chain like that of most authorities: a root, an intermediate and a server certificate for r1, r2 and loopback.</summary>
internal sealed class TestChain : IDisposable
{
    private readonly RSA _key = RSA.Create(2048);

    public TestChain(DateTimeOffset? until = null)
    {
        var (from, to) = (DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(30));
        using var rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var betweenKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var root = Authority("CN=Test root", rootKey).CreateSelfSigned(from, to);
        using var between = Authority("CN=Test intermediate", betweenKey).Create(root, from, to, [1]).CopyWithPrivateKey(betweenKey);
        var request = new CertificateRequest("CN=server", _key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        var names = new SubjectAlternativeNameBuilder();
        foreach (var name in new[] { "r1", "r2", "localhost" }) names.AddDnsName(name);
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using var leaf = request.Create(between.SubjectName, X509SignatureGenerator.CreateForECDsa(betweenKey), from, until ?? to, [2]);
        (Root, Intermediate, Leaf, Key) =
            (root.ExportCertificatePem(), between.ExportCertificatePem(), leaf.ExportCertificatePem(), _key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>The root certificate as PEM.</summary>
    public string Root { get; }

    /// <summary>The intermediate certificate.</summary>
    public string Intermediate { get; }

    /// <summary>The server certificate.</summary>
    public string Leaf { get; }

    /// <summary>The private key of the server.</summary>
    public string Key { get; }

    /// <summary>The same key, protected by a password.</summary>
    public string EncryptedKey => _key.ExportEncryptedPkcs8PrivateKeyPem("password", new(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1));

    public void Dispose() => _key.Dispose();

    private static CertificateRequest Authority(string name, ECDsa key)
    {
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        return request;
    }
}
