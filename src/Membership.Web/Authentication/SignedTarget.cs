using Membership.Client;
using Membership.Web.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Membership.Web.Authentication;

/// <summary>The address to which the signer has sent a request, as far as the host knows it behind a proxy.</summary>
internal static class SignedTarget
{
    // The middleware for forwarded headers removes those that it has applied.
    private static readonly string[] Forwarded = ["X-Forwarded-Host", "X-Forwarded-Prefix", "X-Forwarded-Proto"];

    public static string AuthorityOf(HttpRequest request) => SignatureBase.AuthorityOf(request.Headers.Host.ToString(), request.Scheme);

    /// <summary>Returns the path with the signer's own percent-encoding, which only the raw target keeps, after the prefix that a proxy has removed.</summary>
    public static string PathOf(HttpRequest request)
    {
        var whole = request.PathBase + request.Path;
        if (request.HttpContext.Features.Get<IHttpRequestFeature>()?.RawTarget is not ['/', ..] target) return whole.ToUriComponent();
        var raw = target.Split('?', 2)[0];
        if (request.PathBase.Value is not { Length: > 0 } pathBase) return raw;

        // The base can also have a part that the proxy has kept, as after UsePathBase.
        var (known, received) = (pathBase + request.Path.Value, PathString.FromUriComponent(raw).Value!);
        var removed = known.Length - received.Length;
        return removed <= pathBase.Length && known.EndsWith(received, StringComparison.Ordinal)
            ? new PathString(pathBase[..removed]).ToUriComponent() + raw
            : raw;
    }

    /// <summary>Returns true when the request is for one of the hosts. An empty list stands for the names of loopback.</summary>
    public static bool IsFor(HttpRequest request, IList<string> hosts) => RequestOrigin.HostOf(request) is { HasValue: true } host && (hosts.Count == 0
        ? RequestOrigin.NamesLoopback(request)
        : hosts.Intersect([host.Host, $"{host.Host}:{host.Port ?? (request.IsHttps ? 443 : 80)}"], StringComparer.OrdinalIgnoreCase).Any());

    /// <summary>Returns the sentences with which a refusal names the checked address.</summary>
    public static string Describe(HttpRequest request) =>
        $"The service has checked the authority '{AuthorityOf(request)}' and the path '{PathOf(request)}'. A proxy must pass on both as the node has sent them."
        + (Array.Find(Forwarded, request.Headers.ContainsKey) is { } header
            ? $" The host has not applied {header}, which needs UseForwardedHeaders before UseAuthentication, and a known proxy."
            : "");
}
