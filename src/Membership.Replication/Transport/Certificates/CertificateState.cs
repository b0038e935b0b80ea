using System.Security.Cryptography.X509Certificates;

namespace Membership.Replication.Certificates;

/// <summary>Describes certificates that a replica uses.</summary>
/// <param name="Use">The purpose: <see cref="Peers"/>, <see cref="Authority"/> or <see cref="Clients"/>.</param>
/// <param name="Source">The path of the file, or the subject of a certificate that does not come from a file.</param>
/// <param name="Content">The certificates. After each renewal this is a different object.</param>
/// <param name="Validity">The period of validity.</param>
/// <param name="Problem">The reason why the present file cannot be used; null when it can.</param>
internal sealed record CertificateState(string Use, string Source, object Content, Validity Validity, string? Problem)
{
    /// <summary>The replica's certificate for connections to other replicas.</summary>
    public const string Peers = "peers";

    /// <summary>The trusted authorities for the certificates of other replicas.</summary>
    public const string Authority = "authority";

    /// <summary>The replica's certificate for clients.</summary>
    public const string Clients = "clients";
}

/// <summary>The period in which a certificate is valid.</summary>
/// <param name="From">The start.</param>
/// <param name="Until">The end.</param>
internal sealed record Validity(DateTimeOffset From, DateTimeOffset Until)
{
    private static readonly TimeSpan SoonMax = TimeSpan.FromDays(30);
    private static readonly TimeSpan UrgentMax = TimeSpan.FromDays(7);

    // For certificates with a short lifetime, the limits are a quarter and a twelfth of the lifetime. With the fixed limits, a certificate for a few days would
    // be due for renewal from its first day.
    private const int SoonPart = 4;
    private const int UrgentPart = 12;

    /// <summary>Returns the validity of a certificate.</summary>
    public static Validity Of(X509Certificate2 certificate) => new(certificate.NotBefore, certificate.NotAfter);

    /// <summary>Returns how urgent a renewal is at the given time.</summary>
    public Renewal RenewalAt(DateTimeOffset now)
    {
        var left = Until - now;
        if (left < Least(UrgentMax, UrgentPart)) return Renewal.Urgent;
        return left < Least(SoonMax, SoonPart) ? Renewal.Soon : Renewal.None;
    }

    private TimeSpan Least(TimeSpan max, int part) => (Until - From) / part < max ? (Until - From) / part : max;
}

/// <summary>The urgency of renewing a certificate.</summary>
internal enum Renewal
{
    /// <summary>No renewal is needed.</summary>
    None,

    /// <summary>Less than 30 days remain, and less than a quarter of the lifetime. The certificate should be renewed soon.</summary>
    Soon,

    /// <summary>Less than seven days remain, and less than a twelfth of the lifetime; or the certificate has expired.</summary>
    Urgent,
}
