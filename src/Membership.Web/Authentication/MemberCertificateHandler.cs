using System.Globalization;
using System.Security.Claims;
using System.Text.Encodings.Web;
using Membership.Client;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Membership.Web.Authentication;

/// <summary>Accepts a certificate of membership in a request that the certified key has signed. A certificate alone proves nothing, because it is not secret.</summary>
internal sealed class MemberCertificateHandler(
    IOptionsMonitor<MemberCertificateOptions> options, ILoggerFactory loggers, UrlEncoder encoder, CertificateKeyCache keys, SeenSignatures seen)
    : SignedRequestHandler<MemberCertificateOptions>(options, loggers, encoder)
{
    private static readonly Refusal OtherNetwork = new(Code.NotAMember, "The route does not name the certificate's network in a MemberRequirement.");

    private NodeAddress _member;

    protected override string Header => SignatureBase.CertificateHeader;

    protected override async Task<Refusal?> IdentifyAsync(PublicKey key, ClaimsIdentity identity)
    {
        var (token, known) = (Request.Headers[Header].ToString(), await keys.GetAsync(missesKey: false, Context.RequestAborted));
        if (known.IsEmpty) return new(Code.Unavailable, "The gateway cannot fetch the keys of the registry.");
        var certificate = MemberCertificate.Verify(token, known, out var isKeyUnknown);
        if (isKeyUnknown) certificate = MemberCertificate.Verify(token, await keys.GetAsync(missesKey: true, Context.RequestAborted), out _);
        if (certificate is null) return new(Code.SignatureInvalid, "The certificate is not signed by a key that the registry publishes.");
        if (certificate.PublicKey != key) return new(Code.SignatureInvalid, "The certificate names another key.");
        if (TimeProvider.GetUtcNow() - Options.ClockSkew >= certificate.ExpiresAt) return new(Code.StaleCredential, "The certificate has expired. Fetch a new one.");
        NodeClaims.Add(identity, certificate);
        _member = certificate.Address;
        return null;
    }

    protected override async ValueTask<Refusal?> CheckRouteAsync() => await RoutePolicy.NamesAsync(Context, _member.Network) ? null : OtherNetwork;

    protected override async Task<Refusal?> UseOnceAsync(SignatureUse use, ClaimsPrincipal caller)
    {
        var refusal = seen.Add(use, _member);
        if (refusal is not null || Options.TryRecordSignature is not { } record) return refusal;

        // The clock of another instance may be behind.
        var until = DateTimeOffset.FromUnixTimeSeconds(use.Created + SignatureUse.AgeMaxS + SignatureUse.AheadMaxS);
        return await record(use.Id.ToString("x32", CultureInfo.InvariantCulture), until, Context.RequestAborted) ? null : Refusal.Replay;
    }
}
