using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Membership.Replication.Certificates;

/// <summary>Reads certificates and private keys in PEM format. The messages of its exceptions name the file and the cause.</summary>
internal static class PemFile
{
    /// <summary>Returns all certificates in a file.</summary>
    /// <exception cref="CryptographicException">The file contains no certificate, or a damaged one.</exception>
    public static X509Certificate2Collection ReadCertificates(string file)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(File.ReadAllText(file));
        }
        catch (CryptographicException e)
        {
            throw new CryptographicException($"'{file}' has a damaged certificate: {e.Message}", e);
        }

        return certificates.Count > 0
            ? certificates
            : throw new CryptographicException($"'{file}' contains no certificate in PEM format, which begins with -----BEGIN CERTIFICATE-----.");
    }

    /// <summary>
    /// Finds the certificate to which a private key belongs. Returns it with the key, and returns the other certificates of the file in their order.
    /// </summary>
    /// <exception cref="CryptographicException">The key is missing, encrypted, or does not belong to a certificate in the file.</exception>
    public static (X509Certificate2 Certificate, X509Certificate2Collection Others) ReadPair(string certificateFile, string keyFile)
    {
        var certificates = ReadCertificates(certificateFile);
        var key = File.ReadAllText(keyFile);
        if (key.Contains("ENCRYPTED", StringComparison.Ordinal))
        {
            throw new CryptographicException(
                $"The private key in '{keyFile}' is encrypted: write it without its password by 'openssl pkey -in FILE -out NEWFILE'.");
        }

        if (!key.Contains("PRIVATE KEY-----", StringComparison.Ordinal))
            throw new CryptographicException($"'{keyFile}' contains no private key in PEM format, which begins with -----BEGIN PRIVATE KEY-----.");
        foreach (var certificate in certificates)
        {
            if (TryJoin(certificate, key) is not { } joined) continue;
            certificates.Remove(certificate);
            return (joined, certificates);
        }

        throw new CryptographicException(
            $"The private key in '{keyFile}' is damaged, or does not belong to the certificate in '{certificateFile}'. It must be an RSA or ECDSA key.");
    }

    private static X509Certificate2? TryJoin(X509Certificate2 certificate, string key)
    {
        try
        {
            var joined = X509Certificate2.CreateFromPem(certificate.ExportCertificatePem(), key);
            if (!OperatingSystem.IsWindows()) return joined;

            // On Windows, TLS does not accept a key that exists only in memory.
            using (joined) return X509CertificateLoader.LoadPkcs12(joined.Export(X509ContentType.Pkcs12), null);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }
}
