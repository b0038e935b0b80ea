using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Membership.Replication.Certificates;
using Membership.Replication.Storage;

namespace Membership.Replication.Peers;

/// <summary>
/// Mutual TLS between replicas. Each end must have a certificate from an authority that the cluster trusts. The machine's own list of trusted authorities is
/// not used. A replica's certificate contains its id as a DNS name, so that no replica can pretend to be another one.
/// </summary>
/// <remarks>Thread-safe. Each call returns new options, which the caller may change.</remarks>
public sealed class ReplicaTls
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";
    private const string ClientAuthentication = "1.3.6.1.5.5.7.3.2";

    private readonly CertificateFiles _certificate;
    private readonly string _trustedSource;
    private readonly WatchedFiles<X509Certificate2Collection> _trusted;
    private readonly bool _hasFiles;
    private volatile Verdict? _verdict;

    /// <summary>Creates the settings from a certificate and the trusted authorities.</summary>
    /// <param name="certificate">The certificate of this replica with its private key.</param>
    /// <param name="trusted">The authorities that issue the certificates of peers; at least one.</param>
    /// <exception cref="ArgumentException">The certificate has no private key, or there are no authorities.</exception>
    public ReplicaTls(X509Certificate2 certificate, X509Certificate2Collection trusted)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        ArgumentNullException.ThrowIfNull(trusted);
        if (!certificate.HasPrivateKey) throw new ArgumentException("The certificate has no private key.", nameof(certificate));
        if (trusted.Count == 0) throw new ArgumentException("No authority is trusted.", nameof(trusted));
        _certificate = CertificateFiles.Fixed(certificate);
        _trustedSource = trusted[0].Subject;
        _trusted = new([], () => trusted);
    }

    private ReplicaTls(string certificateFile, string keyFile, string trustedFile)
    {
        _certificate = new(certificateFile, keyFile, time: null, changed => FindRejection(changed, X509VerificationFlags.NoFlag));
        _trustedSource = Path.GetFullPath(trustedFile);
        _trusted = new([_trustedSource], () => PemFile.ReadCertificates(_trustedSource));
        _hasFiles = true;
    }

    /// <summary>This replica's certificate.</summary>
    internal CertificateFiles Certificate => _certificate;

    /// <summary>Functions that return the current state of this replica's certificate and of the trusted authorities.</summary>
    internal IEnumerable<Func<CertificateState>> Certificates => [ReadOwn, ReadTrusted];

    /// <summary>Creates the settings from PEM files. Changed files are read again, and apply to new connections.</summary>
    /// <remarks>A changed certificate is taken only when the trusted authorities accept it.</remarks>
    /// <param name="certificateFile">The certificate file, which may include intermediate certificates.</param>
    /// <param name="keyFile">The private key, not encrypted. It may be in the same file.</param>
    /// <param name="trustedFile">The certificates of one or more authorities.</param>
    /// <exception cref="IOException">A file cannot be read.</exception>
    /// <exception cref="CryptographicException">A file has the wrong content, or the key does not belong to the certificate.</exception>
    public static ReplicaTls FromPemFiles(string certificateFile, string keyFile, string trustedFile) => new(certificateFile, keyFile, trustedFile);

    /// <summary>Returns the options for one end, with the check for the certificate of the other end.</summary>
    internal SslServerAuthenticationOptions ServerOptions(CertificateCheck check) => new()
    {
        ServerCertificateContext = _certificate.Current.Context,
        ClientCertificateRequired = true,
        AllowTlsResume = false, // A resumed session would have the peer's certificate without the intermediate certificates.
        CertificateChainPolicy = ChainPolicy(ClientAuthentication),
        EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
        RemoteCertificateValidationCallback = check.Accepts,
    };

    /// <inheritdoc cref="ServerOptions(CertificateCheck)"/>
    internal SslClientAuthenticationOptions ClientOptions(CertificateCheck check) => new()
    {
        // A placeholder, because not every replica id is a valid host name. The check compares the id with the certificate.
        TargetHost = "replica",
        ClientCertificateContext = _certificate.Current.Context,
        AllowTlsResume = false,
        CertificateChainPolicy = ChainPolicy(ServerAuthentication),
        EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
        RemoteCertificateValidationCallback = check.Accepts,
    };

    /// <summary>Returns true when the certificate from the other end belongs to the given replica.</summary>
    /// <param name="stream">The authenticated connection.</param>
    /// <param name="replicaId">The id that the other end has sent.</param>
    internal static bool IsFrom(SslStream stream, string replicaId)
    {
        ArgumentNullException.ThrowIfNull(stream);
        return stream.RemoteCertificate is X509Certificate2 shown && SubjectNames.In(shown).HasReplica(replicaId);
    }

    // The certificate in use can be rejected, too: from the start, or after a change of the authorities. Its expiry has a report of its own.
    private CertificateState ReadOwn()
    {
        var state = _certificate.StateFor(CertificateState.Peers);
        if (state.Problem is not null || !_hasFiles) return state;
        var (own, trusted, verdict) = (_certificate.Current, _trusted.Content, _verdict);
        if (verdict?.Own != own || verdict.Trusted != trusted) _verdict = verdict = new(own, trusted, FindRejection(own, X509VerificationFlags.IgnoreNotTimeValid));
        return state with { Problem = verdict.Rejection };
    }

    // Checks a certificate as another replica with the same authorities would.
    private string? FindRejection(TlsCertificate own, X509VerificationFlags flags)
    {
        using var chain = new X509Chain { ChainPolicy = ChainPolicy(ServerAuthentication) };
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ClientAuthentication));
        chain.ChainPolicy.ExtraStore.AddRange(own.Context.IntermediateCertificates.ToArray());
        chain.ChainPolicy.VerificationFlags = flags;
        return chain.Build(own.Certificate)
            ? null
            : $"The authority file '{_trustedSource}' rejects this replica: {new CertificateCheck(null, TimeProvider.System).ProblemOf(own.Certificate, chain)}.";
    }

    // An expired authority does not matter while another one is valid. So this method returns the validity of the authority that expires last.
    private CertificateState ReadTrusted()
    {
        var trusted = _trusted.Content;
        return new(CertificateState.Authority, _trustedSource, trusted, trusted.Select(Validity.Of).MaxBy(validity => validity.Until)!, _trusted.Problem);
    }

    private X509ChainPolicy ChainPolicy(string usage)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            // A cluster's own authority seldom has a revocation service. The cluster must also continue while such a service is down.
            RevocationMode = X509RevocationMode.NoCheck,
            // Building a chain must not cause network traffic.
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(_trusted.Content);
        policy.ApplicationPolicy.Add(new Oid(usage));
        return policy;
    }

    private sealed record Verdict(TlsCertificate Own, X509Certificate2Collection Trusted, string? Rejection);
}
