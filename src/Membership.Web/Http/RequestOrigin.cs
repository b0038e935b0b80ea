using System.Net;
using Membership.Registry;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;

namespace Membership.Web.Http;

/// <summary>Determines the origin of an HTTP request.</summary>
internal static class RequestOrigin
{
    /// <summary>Tells a client whose request lacked TLS what the host can do.</summary>
    public const string TlsRemedy = "Behind a proxy, the host must honour X-Forwarded-Proto. On a trusted network, it can set Registry:InsecurePlaintext";

    // Headers that proxies add. Some proxies add none of them.
    private static readonly string[] OfProxies = ["Forwarded", "Via", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP"];

    /// <summary>
    /// Returns the client's address. A connection without an address, such as the Unix socket of a proxy on this machine, counts as loopback.
    /// </summary>
    public static IPAddress AddressOf(HttpContext context) => context.Connection.RemoteIpAddress switch
    {
        null => IPAddress.Loopback,
        { IsIPv4MappedToIPv6: true } mapped => mapped.MapToIPv4(),
        var address => address,
    };

    /// <summary>Returns the client's address, and whether it has used TLS.</summary>
    public static RequestSource SourceOf(HttpContext context) => new(AddressOf(context), context.Request.IsHttps);

    /// <summary>Returns true when the client is on this machine.</summary>
    public static bool IsLoopback(HttpContext context) => IPAddress.IsLoopback(AddressOf(context));

    /// <summary>Returns true when the headers show that a proxy forwarded the request.</summary>
    public static bool IsForwarded(HttpRequest request) => Array.Exists(OfProxies, request.Headers.ContainsKey);

    /// <summary>
    /// Returns true when the host name in the request stands for this machine. This check prevents DNS rebinding: a web site makes its own name resolve to this
    /// machine, so that a browser lets the site read the response. Such a request contains the name of the site. A request without a host name is allowed,
    /// because some programs use HTTP/1.0 and send none.
    /// </summary>
    public static bool NamesLoopback(HttpRequest request) =>
        HostOf(request) is not { HasValue: true, Host: var name } || name == "localhost"
        || (IPAddress.TryParse(name, out var address) && IPAddress.IsLoopback(address));

    /// <summary>Returns the host of a request. Unlike <see cref="HttpRequest.Host"/>, it does not throw for invalid Punycode.</summary>
    public static HostString HostOf(HttpRequest request)
    {
        try
        {
            return request.Host;
        }
        catch (ArgumentException)
        {
            return new(request.Headers.Host.ToString());
        }
    }
}

/// <summary>Finds routes that the application protects with its own policy.</summary>
internal static class EndpointPolicy
{
    /// <summary>
    /// Returns true when the route of the request has a policy. ASP.NET Core refuses to serve such a route without the authorization middleware.
    /// </summary>
    public static bool Applies(HttpContext context) =>
        context.GetEndpoint()?.Metadata is { } metadata
        && metadata.GetMetadata<IAuthorizeData>() is not null
        && metadata.GetMetadata<IAllowAnonymous>() is null;
}
