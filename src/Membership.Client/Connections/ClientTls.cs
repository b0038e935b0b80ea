using System.Globalization;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Membership.Client;

/// <summary>Options for TLS 1.2 and 1.3 connections to the replicas. The client always checks the certificates of the replicas.</summary>
public sealed record ClientTls
{
    /// <summary>The trusted certificate authorities. If null (default), the client trusts the authorities of the operating system.</summary>
    public X509Certificate2Collection? Authorities { get; set; }

    /// <summary>The name that each certificate must contain. If null (default), each certificate must contain the host name of its replica.</summary>
    public string? ServerName { get; set; }

    internal SslClientAuthenticationOptions ToOptions(string host)
    {
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = ServerName ?? host,
            EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
        };
        if (Authorities is null) return options;
        options.CertificateChainPolicy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        options.CertificateChainPolicy.CustomTrustStore.AddRange(Authorities);
        return options;
    }
}

/// <summary>Runs the TLS handshake of one connection, and finds the reason for a failure.</summary>
internal sealed class TlsHandshake(ReplicaEndPoint replica, ClientTls tls)
{
    private const int NamesMax = 8;

    private const X509ChainStatusFlags OutOfTime = X509ChainStatusFlags.NotTimeValid;

    private ConnectionFailure? _failure;
    private bool _hasCertificate;

    /// <exception cref="AuthenticationException">The handshake failed. <see cref="FailureOf(AuthenticationException)"/> returns the reason.</exception>
    public Task RunAsync(SslStream stream, CancellationToken cancel)
    {
        var options = tls.ToOptions(replica.Host);
        options.RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
        {
            _hasCertificate = true;
            if (errors == SslPolicyErrors.None) return true;
            _failure = FailureOf((X509Certificate2)certificate!, chain!, errors, options.TargetHost!);
            return false;
        };
        return stream.AuthenticateAsClientAsync(options, cancel);
    }

    /// <summary>Returns the reason for a failed handshake. If there is neither a certificate nor an inner exception, the replica does not use TLS.</summary>
    public ConnectionFailure FailureOf(AuthenticationException problem)
    {
        if (_failure is not null) return _failure;
        return _hasCertificate || problem.InnerException is not null
            ? new(replica, ConnectionFault.TlsFailed, $"TLS with {replica} failed ({(problem.InnerException ?? problem).Message})")
            : ConnectionFailure.Of(replica, ConnectionFault.NoTls);
    }

    private ConnectionFailure FailureOf(X509Certificate2 certificate, X509Chain chain, SslPolicyErrors errors, string host)
    {
        var problems = chain.ChainStatus.Where(status => status.Status != X509ChainStatusFlags.NoError).ToList();
        if (problems.Exists(status => status.Status != OutOfTime))
        {
            var untrusted = problems.Find(status => status.Status != OutOfTime);
            var isUnknown = untrusted.Status is X509ChainStatusFlags.PartialChain or X509ChainStatusFlags.UntrustedRoot;
            return Failure(ConnectionFault.CertificateUntrusted, isUnknown
                ? $"is from {certificate.Issuer}, an authority that this client does not trust"
                : $"cannot be verified ({untrusted.StatusInformation.TrimEnd('.', ' ', '\n')})");
        }

        if (problems.Count > 0) return Failure(ConnectionFault.CertificateExpired, TimesOf(chain));
        return errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
            ? Failure(ConnectionFault.CertificateForOtherName, $"is for {NamesOf(certificate)}, not for {host}")
            : Failure(ConnectionFault.CertificateUntrusted, "cannot be verified");
    }

    private ConnectionFailure Failure(ConnectionFault fault, string problem) => new(replica, fault, $"the certificate of {replica} {problem}");

    // Describes the certificate that has expired or is not valid yet: either the replica's own certificate or the certificate of an authority.
    private static string TimesOf(X509Chain chain)
    {
        var element = chain.ChainElements.First(element => element.ChainElementStatus.Any(status => status.Status == OutOfTime));
        var subject = element == chain.ChainElements[0] ? "" : "has an authority whose own certificate ";
        var isExpired = element.Certificate.NotAfter.ToUniversalTime() < DateTime.UtcNow;
        var time = (isExpired ? element.Certificate.NotAfter : element.Certificate.NotBefore).ToUniversalTime();
        return string.Create(CultureInfo.InvariantCulture, $"{subject}{(isExpired ? "expired" : "is not valid before")} {time:u}");
    }

    private static string NamesOf(X509Certificate2 certificate)
    {
        var names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(extension => extension.EnumerateDnsNames().Concat(extension.EnumerateIPAddresses().Select(address => $"{address}"))).ToList();
        if (names.Count == 0) return certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false) is { Length: > 0 } name ? name : "no name";
        var rest = names.Count > NamesMax ? $"{names.Count - NamesMax + 1} more" : names[^1];
        var shown = names.Take(Math.Min(names.Count, NamesMax) - 1).ToList();
        return shown.Count == 0 ? rest : $"{string.Join(", ", shown)} and {rest}";
    }
}
