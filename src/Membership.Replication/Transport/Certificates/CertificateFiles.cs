using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Membership.Protocol.Tokens;
using Membership.Replication.Storage;

namespace Membership.Replication.Certificates;

/// <summary>
/// A certificate and its private key in PEM files. Changed files are read again, so new connections use a renewed certificate within seconds. The certificate
/// file may also contain intermediate certificates, which are sent to the other end.
/// </summary>
/// <remarks>
/// While the files cannot be read, do not match or expose the key to every account, the last valid certificate stays in use. Thread-safe. The files are
/// checked at most once a second, when the certificate is requested.
/// </remarks>
public sealed class CertificateFiles
{
    private readonly WatchedFiles<TlsCertificate> _files;

    /// <summary>Reads the files.</summary>
    /// <param name="certificateFile">The certificate file, which may include intermediate certificates.</param>
    /// <param name="keyFile">The private key, not encrypted; null when it is in the certificate file.</param>
    /// <param name="time">The clock for the pause between checks; the system clock by default.</param>
    /// <exception cref="IOException">A file cannot be read, or every account of the machine can read the key.</exception>
    /// <exception cref="UnauthorizedAccessException">Access to a file was denied.</exception>
    /// <exception cref="CryptographicException">A file has the wrong content, or the key does not belong to the certificate.</exception>
    public CertificateFiles(string certificateFile, string? keyFile = null, TimeProvider? time = null)
        : this(certificateFile, keyFile, time, _ => null)
    {
    }

    /// <summary>Reads the files. A changed certificate is taken only when <paramref name="findProblem"/> returns null for it.</summary>
    internal CertificateFiles(string certificateFile, string? keyFile, TimeProvider? time, Func<TlsCertificate, string?> findProblem)
    {
        ArgumentException.ThrowIfNullOrEmpty(certificateFile);
        FilePath = Path.GetFullPath(certificateFile);
        var keyPath = Path.GetFullPath(keyFile ?? certificateFile);
        _files = new([FilePath, keyPath], () => Read(FilePath, keyPath), time, findProblem);
    }

    private CertificateFiles(X509Certificate2 certificate)
    {
        var shown = new TlsCertificate(certificate, []);
        FilePath = certificate.Subject;
        _files = new([], () => shown);
    }

    /// <summary>The full path of the certificate file.</summary>
    public string FilePath { get; }

    /// <summary>The current certificate with its private key.</summary>
    public X509Certificate2 Certificate => Current.Certificate;

    /// <summary>The current certificate with its intermediate certificates.</summary>
    internal TlsCertificate Current => _files.Content;

    /// <summary>The error of the last check; null when the files could be read.</summary>
    internal string? Problem => _files.Problem;

    /// <summary>Returns an instance for a certificate that does not come from a file and never changes.</summary>
    internal static CertificateFiles Fixed(X509Certificate2 certificate) => new(certificate);

    /// <summary>Returns a description of the current certificate.</summary>
    /// <param name="use">The purpose of the certificate.</param>
    internal CertificateState StateFor(string use) => new(use, FilePath, Current, Current.Validity, Problem);

    private static TlsCertificate Read(string certificateFile, string keyFile)
    {
        SecretFile.RequirePrivate(keyFile);
        var (certificate, others) = PemFile.ReadPair(certificateFile, keyFile);
        return new(certificate, others);
    }
}

/// <summary>A certificate with the intermediate certificates that are sent to the other end.</summary>
internal sealed class TlsCertificate
{
    public TlsCertificate(X509Certificate2 certificate, X509Certificate2Collection others)
    {
        Certificate = certificate;

        // Allow downloads only if the file contains no intermediate certificates. .NET then uses the address of the issuer's certificate, which the certificate
        // can contain.
        Context = SslStreamCertificateContext.Create(certificate, others, offline: others.Count > 0);
        Validity = Context.IntermediateCertificates.Select(Validity.Of).Append(Validity.Of(certificate)).MinBy(validity => validity.Until)!;
    }

    /// <summary>The certificate.</summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>The certificate chain in the form that TLS needs.</summary>
    public SslStreamCertificateContext Context { get; }

    /// <summary>The validity of the certificate that expires first in the chain.</summary>
    public Validity Validity { get; }
}
