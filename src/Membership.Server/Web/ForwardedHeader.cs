using System.Net;
using Microsoft.AspNetCore.Http;

namespace Membership.Server.Web;

/// <summary>Translates the header <c>Forwarded</c> (RFC 7239) into the older headers, which the web server reads.</summary>
internal static class ForwardedHeader
{
    /// <summary>Translates the element of the nearest proxy, if it names the protocol. The older headers have precedence.</summary>
    public static Task TranslateAsync(HttpContext context, RequestDelegate next)
    {
        var headers = context.Request.Headers;
        var pairs = headers["Forwarded"].ToString().Split(',')[^1].Split(';').Select(pair => pair.Split('=', 2, StringSplitOptions.TrimEntries)).ToList();
        if (!headers.ContainsKey("X-Forwarded-For") && !headers.ContainsKey("X-Forwarded-Proto") && Find("proto") is { } protocol)
        {
            // A proxy may hide its client, which must not count as this machine then.
            headers["X-Forwarded-For"] = $"{(IPEndPoint.TryParse(Find("for") ?? "", out var client) ? client.Address : IPAddress.Any)}";
            headers["X-Forwarded-Proto"] = protocol;
            if (Find("host") is { } host) headers.TryAdd("X-Forwarded-Host", host);
        }

        return next(context);

        string? Find(string name) => pairs.Find(pair => pair.Length == 2 && pair[0].Equals(name, StringComparison.OrdinalIgnoreCase))?[1].Trim('"');
    }
}
