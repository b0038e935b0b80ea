using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Membership.Replication.Peers;

namespace Membership.Benchmarks.Infrastructure;

/// <summary>The surroundings of a group of replicas, or of members of etcd.</summary>
/// <param name="Tls">The certificates for all connections; null for plain text.</param>
/// <param name="RoundTrip">The delay of the connections between the members; zero for none.</param>
/// <param name="CanBeCut">Whether the links of the replicas can be cut, which adds a layer to them.</param>
/// <param name="LimitsCallers">Whether nodes and the tokens of networks have the default limits.</param>
internal sealed record GroupSetup(CertificateFolder? Tls = null, TimeSpan RoundTrip = default, bool CanBeCut = false, bool LimitsCallers = false);

/// <summary>The files that <see cref="DevelopmentCertificates"/> has written.</summary>
internal sealed record CertificateFolder(string Folder)
{
    public string Authority => Path.Combine(Folder, DevelopmentCertificates.AuthorityFile);

    public string CertificateOf(string name) => Path.Combine(Folder, DevelopmentCertificates.CertificateFile(name));

    public string KeyOf(string name) => Path.Combine(Folder, DevelopmentCertificates.KeyFile(name));

    /// <summary>Returns the options of a client that trusts the authority, and shows the certificate with the given name, if any.</summary>
    public SslClientAuthenticationOptions ToClientOptions(string? name = null)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPemFile(Authority);
        return new()
        {
            TargetHost = "localhost",
            CertificateChainPolicy = policy,
            ClientCertificateContext = name is null
                ? null
                : SslStreamCertificateContext.Create(X509Certificate2.CreateFromPemFile(CertificateOf(name), KeyOf(name)), policy.CustomTrustStore, offline: true),
        };
    }
}
