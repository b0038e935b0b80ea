using System.Net;
using Membership.Registry.Hosting;
using Membership.Web.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Web.Dashboard;

/// <summary>Recognizes the developer's own browser in a host with <c>AddDevelopmentMembership</c>.</summary>
/// <remarks>The host has not asked for an open page, so the check is stricter than that of <see cref="PageReaders.ThisMachine"/>.</remarks>
/// <param name="services">The application's services.</param>
internal sealed class DeveloperAccess(IServiceProvider services)
{
    // UseForwardedHeaders replaces the headers of a proxy by these. The address and the host name are then only claims.
    private static readonly string[] OfAppliedForwarding = ["X-Original-For", "X-Original-Host", "X-Original-Proto", "X-Original-Prefix"];

    private readonly bool _isDevelopment = services.GetService<IServiceProviderIsService>()?.IsService(typeof(DevelopmentFolder)) is true;

    public bool Admits(HttpContext context) =>
        _isDevelopment
        && IsLoopback(context.Connection.RemoteIpAddress)
        && IsLoopback(context.Connection.LocalIpAddress)
        && RequestOrigin.NamesLoopback(context.Request)
        && !ShowsProxy(context.Request)
        && !IsFromOtherSite(context.Request);

    private static bool IsLoopback(IPAddress? address) =>
        address is not null && IPAddress.IsLoopback(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address);

    // Without further settings, nginx adds no header and names the host's own address. But it uses HTTP/1.0, unlike a browser.
    private static bool ShowsProxy(HttpRequest request) =>
        RequestOrigin.IsForwarded(request) || Array.Exists(OfAppliedForwarding, request.Headers.ContainsKey) || HttpProtocol.IsHttp10(request.Protocol);

    // A host for development often allows all origins (CORS).
    private static bool IsFromOtherSite(HttpRequest request) =>
        request.Headers.Origin.Count > 0 && request.Headers.Origin != $"{request.Scheme}://{request.Headers.Host}";
}
