using System.Net;
using Membership.Registry;
using Membership.Registry.Throttling;
using Membership.Registry.Wire;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Web.Http;

/// <summary>Applies the limits of the TCP endpoint to the requests of the commands and of the page.</summary>
/// <param name="services">The application's services. Without a registry among them, the default limits apply.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class HttpAdmission(IServiceProvider services)
{
    private readonly Lazy<ClientLimits> _limits = new(() => LimitsOf(services));

    public ClientLimits Limits => _limits.Value;

    /// <summary>Returns the limits of the registry's endpoint, or new default limits.</summary>
    public static ClientLimits LimitsOf(IServiceProvider services) => services.GetService<RegistryServer>()?.Services.Limits
        ?? new(new() { EndPoint = new(IPAddress.Loopback, 0) }, services.GetService<TimeProvider>() ?? TimeProvider.System);

    /// <summary>Records that the request has a valid credential, so that its connection never makes room for another one.</summary>
    public static void SetAuthenticated(HttpContext context)
    {
        context.Features.Get<SourceLease>()?.SetAuthenticated();
        (context.Items[typeof(SourceLease)] as SourceLease)?.SetAuthenticated();
    }

    /// <summary>Sets the status and the headers of an answer.</summary>
    public static void Describe(HttpResponse response, RegistryAnswer answer)
    {
        response.StatusCode = answer.Code.ToHttpStatus();
        response.ContentType = "application/json";
        response.ContentLength = answer.Content.Length;
        response.Headers.CacheControl = "no-store";
        if (response.StatusCode == StatusCodes.Status401Unauthorized) response.Headers.WWWAuthenticate = "Bearer";
        if (response.StatusCode is StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable) response.Headers.RetryAfter = "1";
    }

    /// <summary>Serves a request if the limits allow it. Its connection is aborted when the client stops reading the answer.</summary>
    public async Task ServeAsync(HttpContext context, RequestDelegate serve)
    {
        var (body, connection) = (context.Features.Get<Microsoft.AspNetCore.Http.Features.IHttpResponseBodyFeature>()!, HttpConnectionState.Of(context));
        await using var guarded = new AnswerStream(new(body.Writer, Limits, context.Abort), body);
        context.Response.Body = guarded;

        // A request counts as a connection, unless its connection is counted already. Behind a proxy, the client's address is that of the request.
        var address = RequestOrigin.AddressOf(context);
        var lease = context.Features.Get<SourceLease>() is { } known && known.Use.Source.Equals(SourceLimits.NetworkOf(address)) ? known : null;
        SourceLease? own = null;
        var hasRoom = connection.BeginRequest() <= Limits.Options.InFlightMax
            && (lease is not null || Limits.Sources.TryConnect(address, out own, context.Abort))
            && (lease ??= own)!.TryBeginRequest();
        try
        {
            context.Items[typeof(SourceLease)] = own;
            if (!hasRoom) Describe(context.Response, ErrorContent.Overloaded);
            await (hasRoom ? serve(context) : guarded.WriteAsync(ErrorContent.Overloaded.Content).AsTask());
            await context.Response.BodyWriter.FlushAsync();
        }
        catch (OperationCanceledException) when (guarded.IsBroken || context.RequestAborted.IsCancellationRequested)
        {
            // The client has disconnected, or has stopped reading.
        }
        finally
        {
            context.Features.Set(body);
            if (hasRoom) lease!.EndRequest();
            own?.Dispose();
            connection.EndRequest();
        }
    }
}
