using System.Globalization;
using System.Net;
using Membership.Registry;
using Membership.Registry.Admission;
using Membership.Registry.Handling;
using Membership.Registry.Requests;
using Membership.Registry.Telemetry;
using Membership.Registry.Wire;
using Membership.Replication;
using Membership.Replication.Telemetry;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Membership.Web.Http;

/// <summary>Applies the limits of the TCP endpoint to HTTP requests for commands and for the dashboard.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class HttpAdmission
{
    private readonly Lazy<ClientLimits> _limits;
    private readonly Lazy<Gate> _gate;

    /// <param name="services">The application's services. Without a registry among them, the default limits apply.</param>
    public HttpAdmission(IServiceProvider services)
    {
        _limits = new(() => LimitsOf(services));
        _gate = new(() => GateOf(services, Limits));
    }

    public ClientLimits Limits => _limits.Value;

    public Gate Gate => _gate.Value;

    /// <summary>Returns the limits of the registry's endpoint, or new default limits.</summary>
    public static ClientLimits LimitsOf(IServiceProvider services)
    {
        if (services.GetService<RegistryServer>() is { } server) return server.Services.Limits;
        var defaults = new WireOptions { EndPoint = new(IPAddress.Loopback, 0) };
        var shared = services.GetService<RegistryHandlers>()?.Gate.Budgets.Value;
        return new(defaults, TimeOf(services), LogOf(services).Report, shared, replica: null);
    }

    /// <inheritdoc cref="SourceLease.SetAuthenticated"/>
    public static void SetAuthenticated(HttpContext context, Payer? caller)
    {
        context.Features.Get<ConnectionLease>()?.Current?.SetAuthenticated(caller);
        (context.Items[typeof(SourceLease)] as SourceLease)?.SetAuthenticated(caller);
    }

    /// <summary>
    /// Stops counting a request as in flight once it has become a stream. Otherwise the streams from a proxy's address would block all its requests.
    /// </summary>
    public static void BeginStream(HttpContext context) =>
        (context.Items[typeof(RequestPlace)] as RequestPlace)?.BeginStream(context.Features.Get<IConnectionHeartbeatFeature>() as StreamHeartbeat);

    /// <summary>Sets the status and the headers of a response.</summary>
    public static void Describe(HttpResponse response, RegistryAnswer answer)
    {
        response.StatusCode = answer.Code.ToHttpStatus();
        response.ContentType = "application/json";
        response.ContentLength = answer.Content.Length;
        response.Headers.CacheControl = "no-store";
        if (response.StatusCode == StatusCodes.Status401Unauthorized) response.Headers.WWWAuthenticate = "Bearer";
        SetRetryAfter(response, response.StatusCode, answer.RetryAfter);
        CloseIfUnavailable(response.HttpContext, answer.Code);
    }

    /// <summary>
    /// Closes the connection after a response that says that this host cannot serve. Otherwise the client would retry here for as long as the fault lasts,
    /// because a TCP load balancer chooses a host only for a new connection. Other requests on an HTTP/2 connection still complete.
    /// </summary>
    /// <remarks>An ordinary election closes no connections, because requests wait for it instead of failing.</remarks>
    public static void CloseIfUnavailable(HttpContext context, Code? code)
    {
        if (code is not (Code.Unavailable or Code.OutcomeUnknown)) return;
        if (!ClosingPace.Shared.MayClose(HttpConnectionState.Of(context).SeenAt)) return;
        if (HasOwnConnection(context)) context.Response.Headers.Connection = "close";
        else context.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
    }

    /// <summary>Says how long to wait, if the status invites another attempt. Without a known time, the wait is a second.</summary>
    public static void SetRetryAfter(HttpResponse response, int status, TimeSpan? wait)
    {
        if (status is StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable)
            response.Headers.RetryAfter = Math.Ceiling(wait?.TotalSeconds ?? 1).ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>Returns the lease of the request or of its connection, whichever is closer to its limit. Behind an HTTP/2 proxy, there are both.</summary>
    public static SourceLease? LeaseOf(HttpContext context)
    {
        var ofConnection = context.Features.Get<ConnectionLease>()?.Current;
        if (context.Items[typeof(SourceLease)] is not SourceLease own) return ofConnection;
        return ofConnection?.FreeConnections < own.FreeConnections ? ofConnection : own;
    }

    /// <summary>Waits for a permit to check a request. The result is a rejection if the replica is overloaded, or the client leaves.</summary>
    public async ValueTask<Permit> QueueAsync(HttpContext context, LoadShedder queue)
    {
        var connection = ChargeClient(context);
        var lease = LeaseOf(context);
        if (connection is not null && lease is null) return new() { Refusal = new(Code.Overloaded) };

        // The queue also limits the memory of requests that do not count as connections.
        var free = lease?.FreeConnections ?? Limits.Options.ConnectionsMax - queue.Queued;
        var permit = await queue.EnterAsync(free, connection?.Current?.Limits ?? Limits.Sources, context.RequestAborted);

        // The idle connections of a waiting fleet would keep other clients out.
        if (permit.Refusal is not null && HasOwnConnection(context)) context.Response.Headers.Connection = "close";
        return permit;
    }

    /// <summary>Serves a request if the limits allow it. Its connection is aborted when the client stops reading the response.</summary>
    /// <param name="context">The request.</param>
    /// <param name="serve">Answers the request.</param>
    /// <param name="isHealthCheck">True when the request may use the <see cref="HealthReserve"/>.</param>
    public async Task ServeAsync(HttpContext context, RequestDelegate serve, bool isHealthCheck = false)
    {
        var body = context.Features.Get<Microsoft.AspNetCore.Http.Features.IHttpResponseBodyFeature>()!;
        await using var guarded = new AnswerStream(new(body.Writer, Limits, context.Abort), body);
        context.Response.Body = guarded;

        // An idle connection must not occupy the reserve.
        var ofConnection = ChargeClient(context)?.Current;
        if (ofConnection is { IsInReserve: true }) context.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();

        // A request counts as a connection, unless its connection is already counted against its client.
        var address = RequestOrigin.AddressOf(context);
        SourceLease? own = null;
        var isCounted = Covers(ofConnection, address, isHealthCheck);
        using var eviction = new RequestEviction(context);
        if (!isCounted) Limits.Sources.TryConnect(address, out own, eviction.Abort, mayUseReserve: isHealthCheck);
        var lease = isCounted ? ofConnection : own;
        var hasRoom = TryBegin(lease, isHealthCheck);
        using var place = new RequestPlace(hasRoom ? lease : null);
        try
        {
            context.Items[typeof(SourceLease)] = own;
            context.Items[typeof(RequestPlace)] = place;
            if (hasRoom) await serve(context);
            else await RefuseAsync(context.Response);
            await context.Response.BodyWriter.FlushAsync();
        }
        catch (OperationCanceledException) when (guarded.IsBroken || context.RequestAborted.IsCancellationRequested)
        {
            // The client has disconnected, or has stopped reading.
        }
        finally
        {
            context.Features.Set(body);
            own?.Dispose();
        }
    }

    // An HTTP/2 connection can be shared with other requests and, behind a proxy, with other clients.
    private static bool HasOwnConnection(HttpContext context) =>
        HttpProtocol.IsHttp11(context.Request.Protocol) || HttpProtocol.IsHttp10(context.Request.Protocol);

    // The request's address differs from the connection's only if the host has trusted a proxy's forwarding header.
    private static ConnectionLease? ChargeClient(HttpContext context)
    {
        var connection = context.Features.Get<ConnectionLease>();
        if (connection is null || !HasOwnConnection(context)) return connection;
        connection.MoveTo(RequestOrigin.AddressOf(context));
        if (connection.Current is null) context.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        return connection;
    }

    private static bool Covers(SourceLease? ofConnection, IPAddress address, bool isHealthCheck)
    {
        if (ofConnection is null || ofConnection.Use.Source != Payer.Of(address)) return false;
        return isHealthCheck || !ofConnection.IsInReserve;
    }

    private static bool TryBegin(SourceLease? lease, bool isHealthCheck)
    {
        if (lease is null) return false;
        return isHealthCheck ? lease.TryBeginHealthCheck() : lease.TryBeginRequest();
    }

    private static ValueTask RefuseAsync(HttpResponse response)
    {
        Describe(response, ErrorContent.Overloaded);
        return response.Body.WriteAsync(ErrorContent.Overloaded.Content);
    }

    // A host that only checks signatures has a replica without handlers.
    private static Gate GateOf(IServiceProvider services, ClientLimits limits)
    {
        if (services.GetService<RegistryHandlers>() is { } handlers) return handlers.Gate;
        var gate = new Gate(services.GetRequiredService<MembershipReplica>(), new(), limits.Time, LogOf(services));
        gate.Budgets.TryUse(limits.Options);
        return gate;
    }

    private static TimeProvider TimeOf(IServiceProvider services) => services.GetService<TimeProvider>() ?? TimeProvider.System;

    private static LimitLog LogOf(IServiceProvider services) =>
        new(GuardedLoggers.Guard(services.GetService<ILogger<RegistryServer>>()), TimeOf(services));

    // Counts a request as in flight for its source, until it completes or becomes a stream. The web server limits the requests of one connection.
    private sealed class RequestPlace(SourceLease? lease) : IDisposable
    {
        private bool _isFree;
        private StreamHeartbeat? _heartbeat;

        public void BeginStream(StreamHeartbeat? heartbeat)
        {
            Dispose();
            (_heartbeat = heartbeat)?.BeginStream();
        }

        public void Dispose()
        {
            Interlocked.Exchange(ref _heartbeat, null)?.EndStream();
            if (Interlocked.Exchange(ref _isFree, true)) return;
            lease?.EndRequest();
        }
    }
}
