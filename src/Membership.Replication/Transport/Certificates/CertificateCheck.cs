using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Membership.Replication.Certificates;

/// <summary>Checks the certificate of the other end of a connection, and describes the problem if the certificate or the TLS handshake fails.</summary>
/// <param name="replicaId">The replica that must own the certificate; null for any replica.</param>
/// <param name="time">The clock.</param>
internal sealed class CertificateCheck(string? replicaId, TimeProvider time)
{
    private string? _problem;

    /// <summary>Returns true when the certificate is valid. Use it as a <see cref="RemoteCertificateValidationCallback"/>.</summary>
    public bool Accepts(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        _problem = certificate is not X509Certificate2 shown ? "it shows no certificate"
            : errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors) ? ProblemOf(shown, chain)
            : replicaId is null || SubjectNames.In(shown).HasReplica(replicaId) ? null
            : $"its certificate, '{shown.Subject}', is not for replica {replicaId}, whose id has to be one of its DNS names";
        return _problem is null;
    }

    /// <summary>Returns the reason for a failed handshake.</summary>
    public string Explain(Exception failure)
    {
        if (_problem is not null) return _problem;
        if (RefusalOf(failure) is { } refusal) return refusal;
        return failure is AuthenticationException { InnerException: { } inner }
            ? $"TLS failed: {inner.Message}"
            : $"it does not use TLS, or aborted the handshake: {failure.Message}";
    }

    /// <summary>Returns the reason why the other end refused this replica's certificate; null when the exception contains no such reason.</summary>
    public static string? RefusalOf(Exception failure)
    {
        for (var cause = failure; cause is not null; cause = cause.InnerException)
        {
            var at = cause.Message.IndexOf(" alert ", StringComparison.Ordinal);
            if (at >= 0) return $"it rejects this replica's certificate: {cause.Message[(at + " alert ".Length)..]}";
        }

        return null;
    }

    /// <summary>Returns the reason why the chain of a certificate is not valid.</summary>
    public string ProblemOf(X509Certificate2 shown, X509Chain? chain)
    {
        var now = time.GetUtcNow();
        var all = chain?.ChainElements.Select(element => element.Certificate) ?? [shown];
        if (all.FirstOrDefault(one => one.NotAfter < now) is { } expired)
            return $"its certificate, '{expired.Subject}', expired at {expired.NotAfter.ToUniversalTime():u}";
        if (all.FirstOrDefault(one => one.NotBefore > now) is { } early)
            return $"its certificate, '{early.Subject}', is valid from {early.NotBefore.ToUniversalTime():u} on: see that the clocks are right";
        var status = chain?.ChainStatus ?? [];
        if (status.Any(one => one.Status.HasFlag(X509ChainStatusFlags.NotValidForUsage)))
            return $"its certificate, '{shown.Subject}', is not for this use: between replicas it has to be for servers and clients (serverAuth, clientAuth)";
        return status.Any(one => (one.Status & (X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot)) != 0)
            ? $"its certificate, '{shown.Subject}', is of another authority, '{shown.Issuer}', or its file lacks the certificates between them"
            : $"its certificate, '{shown.Subject}', is not valid: {string.Join(' ', status.Select(one => one.StatusInformation.Trim()))}";
    }
}
