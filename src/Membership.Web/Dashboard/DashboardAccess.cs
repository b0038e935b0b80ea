using System.Net;
using System.Security.Cryptography;
using System.Text;
using Membership.Registry;
using Membership.Registry.Admission;
using Membership.Registry.Requests;
using Membership.Replication.Telemetry;
using Membership.Web.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.Net.Http.Headers;

namespace Membership.Web.Dashboard;

/// <summary>Checks who may read the dashboard, and sets the security headers.</summary>
/// <param name="readers">Determines who may read the dashboard, unless the application has a policy for it.</param>
/// <param name="services">The application's services. They contain the options of the registry with the admin tokens.</param>
/// <param name="admission">The limits for wrong tokens.</param>
/// <param name="logger">Logs refused passwords without their values.</param>
internal sealed partial class DashboardAccess(PageReaders readers, IServiceProvider services, HttpAdmission admission, ILogger logger)
{
    // Forbids content from other sites and inline scripts, so that a name that contains markup cannot run a script.
    private const string ContentPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private readonly LogThrottle _refusals = new(LogThrottle.ConnectionPause, TimeProvider.System);
    private readonly DeveloperAccess _developer = new(services);
    private readonly Lazy<RegistryOptions> _options = new(() => services.GetRequiredService<IOptions<RegistryOptions>>().Value);

    public async Task CheckAsync(HttpContext context, RequestDelegate next)
    {
        var headers = context.Response.Headers;
        headers.ContentSecurityPolicy = ContentPolicy;
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "no-referrer";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
        headers.CacheControl = "no-store";
        headers["X-Accel-Buffering"] = "no"; // Without this header, a proxy such as nginx delays events.
        var result = DashboardPolicy.Admits(context) ? null
            : readers == PageReaders.Everyone ? null
            : readers == PageReaders.ThisMachine ? CheckMachine(context)
            : IsOpenToDeveloper(context) ? null
            : await CheckPasswordAsync(context);
        if (result is not { } refusal)
        {
            HttpAdmission.SetAuthenticated(context, readers == PageReaders.Everyone ? Payer.Of(RequestOrigin.AddressOf(context)) : Payer.Admins);
            await next(context);
            return;
        }

        context.Response.StatusCode = refusal.Status;
        if (refusal.Reason.Length == 0) return;
        context.Response.ContentType = "text/plain; charset=utf-8";
        await context.Response.WriteAsync(refusal.Reason, context.RequestAborted);
    }

    /// <summary>Returns true when an admitted request still has access. Its token may have been removed from the registry since then.</summary>
    public bool HasAccess(HttpContext context) =>
        readers != PageReaders.Admins || DashboardPolicy.Admits(context) || IsOpenToDeveloper(context) || ShowsToken(context.Request);

    private bool IsOpenToDeveloper(HttpContext context) => _developer.Admits(context) && !Tokens.Any();

    private static Refusal? CheckMachine(HttpContext context) =>
        context.Connection.RemoteIpAddress is null || !RequestOrigin.IsLoopback(context) || RequestOrigin.IsForwarded(context.Request)
            ? new(StatusCodes.Status403Forbidden, "The dashboard is available only on the machine that serves it.")
            : RequestOrigin.NamesLoopback(context.Request) ? null : new(StatusCodes.Status421MisdirectedRequest, "");

    private async ValueTask<Refusal?> CheckPasswordAsync(HttpContext context)
    {
        if (!context.Request.IsHttps && !RequestOrigin.IsLoopback(context) && !_options.Value.InsecurePlaintext)
            return new(StatusCodes.Status403Forbidden, "The dashboard requires an admin token, which is accepted only over TLS: use https.");
        if (!Tokens.Any()) return new(StatusCodes.Status403Forbidden, "The dashboard requires an admin token, and the registry has none.");
        var hasPassword = context.Request.Headers.ContainsKey(HeaderNames.Authorization);
        var address = RequestOrigin.AddressOf(context);
        if (hasPassword) await admission.Limits.Budgets.Tokens.WaitToCheckAsync(address, context.RequestAborted);
        if (ShowsToken(context.Request)) return null;
        if (hasPassword)
        {
            admission.Limits.Budgets.Tokens.CountFailure(address);
            if (_refusals.IsDue($"{address}")) LogRefused(logger, address, context.Connection.RemotePort);
        }

        context.Response.Headers.WWWAuthenticate = "Basic realm=\"membership: any name, an admin token as password\", charset=\"UTF-8\"";
        return new(StatusCodes.Status401Unauthorized, "");
    }

    private IEnumerable<string> Tokens => _options.Value.AllTokens;

    [LoggerMessage(LogLevel.Warning, "The dashboard rejected a password from {Address}, port {Port}.")]
    private static partial void LogRefused(ILogger logger, IPAddress address, int port);

    private bool ShowsToken(HttpRequest request)
    {
        const string scheme = "Basic ";
        var header = request.Headers[HeaderNames.Authorization].ToString();
        if (!header.StartsWith(scheme, StringComparison.OrdinalIgnoreCase)) return false;
        var bytes = new byte[header.Length];
        if (!Convert.TryFromBase64String(header[scheme.Length..], bytes, out var length)) return false;
        var colon = bytes.AsSpan(0, length).IndexOf((byte)':');
        if (colon < 0) return false;
        var hash = SHA256.HashData(bytes.AsSpan(colon + 1, length - colon - 1));

        // Compares with every token, so that the response time does not reveal which token matches.
        var isValid = false;
        foreach (var token in Tokens) isValid |= CryptographicOperations.FixedTimeEquals(hash, SHA256.HashData(Encoding.UTF8.GetBytes(token)));
        return isValid;
    }

    private readonly record struct Refusal(int Status, string Reason);
}
