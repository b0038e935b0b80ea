using System.Buffers.Binary;
using System.Security.Claims;
using System.Security.Cryptography;
using System.Text.Encodings.Web;
using Membership.Client;
using Membership.Protocol.Signing;
using Membership.Registry.Admission;
using Membership.Registry.Handling;
using Membership.Registry.Requests;
using Membership.Web.Http;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Membership.Web.Authentication;

/// <summary>Checks a signed request: its signature, then its signer, then its body, and last that it is not a replay. So a stranger's body is never read.</summary>
internal abstract class SignedRequestHandler<TOptions>(IOptionsMonitor<TOptions> options, ILoggerFactory loggers, UrlEncoder encoder)
    : AuthenticationHandler<TOptions>(options, loggers, encoder), IAuthenticationHandler
    where TOptions : SignedRequestOptions, new()
{
    // Each check takes a tenth of a millisecond, and needs no credential.
    private const int SignaturesMax = 4;

    private Refusal? _refusal;

    /// <summary>The header that shows that a request is meant for this scheme.</summary>
    protected abstract string Header { get; }

    /// <summary>Finds the node that has the key, and adds its claims. Returns the reason to refuse it; null for none.</summary>
    protected abstract Task<Refusal?> IdentifyAsync(PublicKey key, ClaimsIdentity identity);

    /// <summary>Records the use of a signature. Returns the reason to refuse it; null for its first use.</summary>
    protected abstract Task<Refusal?> UseOnceAsync(SignatureUse use, ClaimsPrincipal caller);

    /// <summary>Returns the reason why a proven caller does not count on the request's route; null for none.</summary>
    protected abstract ValueTask<Refusal?> CheckRouteAsync();

    /// <summary>Delays the answer to a refused request. A gateway has no replica to protect, and answers at once.</summary>
    protected virtual Task DelayAsync(Refusal refusal, Actor? caller) => Task.CompletedTask;

    /// <summary>Waits for a permit to check the request. A gateway needs none.</summary>
    protected virtual ValueTask<Permit> QueueAsync() => new(Permit.Free);

    // The base class keeps its first result, which may be from before routing. So the route is checked at each call.
    async Task<AuthenticateResult> IAuthenticationHandler.AuthenticateAsync()
    {
        var result = await AuthenticateAsync();
        if (!result.Succeeded) return result;
        _refusal = await CheckRouteAsync();
        return _refusal is null ? result : AuthenticateResult.Fail(_refusal.Detail);
    }

    protected override async Task<AuthenticateResult> HandleAuthenticateAsync()
    {
        if (!Request.Headers.ContainsKey(Header)) return AuthenticateResult.NoResult();
        var identity = new ClaimsIdentity(Scheme.Name, ClaimTypes.NameIdentifier, roleType: null);
        try
        {
            _refusal = await CheckAsync(identity);
        }
        catch (MalformedHeaderException e)
        {
            _refusal = new(Code.SignatureInvalid, e.Message);
        }

        Actor? caller = identity.Claims.Any() ? Actor.ForNode(new ClaimsPrincipal(identity).GetNode()) : null;
        if (_refusal is not null)
        {
            await DelayAsync(_refusal, caller);
            return AuthenticateResult.Fail(_refusal.Detail);
        }

        HttpAdmission.SetAuthenticated(Context, Payer.Of(caller));
        return AuthenticateResult.Success(new(new(identity), Scheme.Name));
    }

    // The answer to a request without a signature has no body, and another scheme's redirect to its login page stays.
    protected override async Task HandleChallengeAsync(AuthenticationProperties properties)
    {
        await HandleAuthenticateOnceSafeAsync();
        if (Response.HasStarted || (_refusal is null && Response.StatusCode == StatusCodes.Status302Found)) return;
        Response.StatusCode = _refusal?.Status ?? StatusCodes.Status401Unauthorized;
        if (Response.StatusCode == StatusCodes.Status401Unauthorized) Response.Headers.Append("WWW-Authenticate", Scheme.Name);
        if (_refusal is null) return;

        // A machine adopts this time. The web server would send the system's, which the host's TimeProvider need not follow.
        if (_refusal.Code.Row().IsAboutClock) Response.Headers.Date = $"{TimeProvider.GetUtcNow():R}";
        await RefusalAnswer.WriteAsync(Context, _refusal);
    }

    /// <summary>Returns the reason to refuse the request; null for none.</summary>
    /// <remarks>Other parties may have signed the request, too, and their keyid can look like the key of a node.</remarks>
    protected virtual async Task<Refusal?> CheckAsync(ClaimsIdentity identity)
    {
        using var permit = await QueueAsync();
        if (permit.Refusal is { } overload)
            return new(overload.Code, "The host is overloaded. Retry later with a new signature.") { RetryAfter = overload.RetryAfter };

        var signatures = MessageSignature.ReadAll(Request).FindAll(signature => signature.Key is not null);
        if (signatures is []) return Invalid("The request needs Signature and Signature-Input, with the node's public key in base64 as keyid.");
        var fit = signatures.FindAll(signature => signature.FindFault(Request) is null);
        if (fit is []) return Invalid(string.Join(' ', signatures.Take(SignaturesMax).Select(signature => signature.FindFault(Request)).Distinct()));
        if (fit.Count > SignaturesMax) return Invalid($"More than {SignaturesMax} signatures by Ed25519 keys are not supported.");
        if (!SignedTarget.IsFor(Request, Options.Hosts))
            return Invalid($"The host is not in the option Hosts of this service. {SignedTarget.Describe(Request)}");

        Refusal? refusal = null;
        foreach (var signature in fit)
        {
            var (key, signed) = (signature.Key!.Value, signature.BaseOf(Request));
            var found = CheckTime(signature) ?? (Ed25519.Verify(key, signed, signature.Bytes)
                ? await IdentifyAsync(key, identity)
                : Invalid($"The signature does not match the request. {SignedTarget.Describe(Request)}"));
            if (found is null) return await AcceptAsync(signature, signed, identity, permit);

            // A node ends its tunnels when it is unknown, so another party's key must not cause this answer.
            if (refusal is null or { Code: Code.UnknownSigner }) refusal = found;
        }

        return refusal;
    }

    private async Task<Refusal?> AcceptAsync(MessageSignature signature, byte[] signed, ClaimsIdentity identity, Permit permit)
    {
        // The body may take a long time, and other requests must not wait for it.
        var reading = BodyDigest.CheckAsync(Request, Options.BodyBytesMax);
        if (!reading.IsCompleted) permit.Dispose();
        if ((await reading ?? CheckTime(signature)) is { } refusal) return refusal;
        if (Options.AllowReplayedReads && (HttpMethods.IsGet(Request.Method) || HttpMethods.IsHead(Request.Method))) return null;
        return await UseOnceAsync(new(BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(signed)), signature.TimeOf("created")!.Value), new(identity));
    }

    private Refusal? CheckTime(MessageSignature signature)
    {
        var (now, created) = (TimeProvider.GetUtcNow().ToUnixTimeSeconds(), signature.TimeOf("created"));
        if (created > now + SignatureUse.AheadMaxS) return new(Code.RequestFromFuture, "The signature is from the future. Check the clocks.");
        return created < now - SignatureUse.AgeMaxS || (signature.Parameter("expires") is not null && !(now <= signature.TimeOf("expires")))
            ? new(Code.RequestExpired, "The signature has expired. Sign the request again, and check the clocks.")
            : null;
    }

    private static Refusal Invalid(string detail) => new(Code.SignatureInvalid, detail);
}

/// <summary>A valid signature.</summary>
/// <param name="Id">A hash of all that was signed, including the key.</param>
/// <param name="Created">The time of the signature in Unix seconds.</param>
internal readonly record struct SignatureUse(UInt128 Id, long Created)
{
    /// <summary>The greatest age of a signature, as for the registry's own requests.</summary>
    public const int AgeMaxS = 120;

    /// <summary>The time by which the signer's clock may be ahead.</summary>
    public const int AheadMaxS = 60;
}

/// <summary>The reason why a request is not authenticated.</summary>
internal sealed record Refusal(Code Code, string Detail)
{
    public static Refusal Replay { get; } = new(Code.RequestIdReused, "The signature was used before. Sign each attempt again, with a new nonce.");

    /// <summary>The time after which a new signature can succeed; null when it is unknown.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>401, unless the credential is valid, or can succeed later or with a smaller body.</summary>
    public int Status => Code is Code.NotAMember or Code.Suspended or Code.TlsRequired ? StatusCodes.Status403Forbidden
        : Code.ToHttpStatus() is var status and (413 or 429 or >= 500) ? status : StatusCodes.Status401Unauthorized;
}
