using System.Globalization;
using System.Net.Sockets;
using Membership.Protocol.Answers;
using Membership.Protocol.Machines;
using Membership.Registry;
using Membership.Registry.Admission;
using Membership.Registry.Requests;
using Membership.Registry.Wire;
using Membership.Web.Http;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Membership.Web.Api;

/// <summary>Answers commands over HTTP, with the handlers and the limits of the registry's own endpoint.</summary>
/// <param name="services">The application's services. They contain the registry.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class CommandEndpoint(IServiceProvider services)
{
    /// <summary>The route parameter with the name of the command.</summary>
    public const string Command = "command";

    // A reconnect takes about 2 ms of CPU time, and at least two hosts share the machines of a failed one. The figure has a margin, because the spread is
    // computed when a stream opens, so a machine that connected early got one for fewer connections than the host has now.
    private const int ReconnectCostMs = 3;
    private const int SpreadMaxMs = 30_000;

    // TCP_NOTSENT_LOWAT of Linux.
    private const int NotSentLowWaterOption = 25;
    private const int UnsentBytesMax = 16 << 10;

    private readonly Lazy<RegistryHandlers> _handlers = new(services.GetRequiredService<RegistryHandlers>);
    private readonly HttpAdmission _admission = new(services);
    private readonly CancellationToken _stopping = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;

    private ClientLimits Limits => _admission.Limits;

    /// <summary>Returns true for the commands that wait for changes. They can have several responses.</summary>
    public static bool IsWatch(string command) => command is "watch" or "watch_peers";

    public Task AnswerAsync(HttpContext context)
    {
        var command = (string)context.GetRouteValue(Command)!;
        return _admission.ServeAsync(context, _ => ServeAsync(context, command, route: null), HealthReserve.Serves(command));
    }

    /// <summary>Answers a request that a node has signed for a host's route.</summary>
    public Task FollowPeersAsync(HttpContext context, PeerRoute route)
    {
        context.Response.Headers[MachineHeaders.Cluster] = _handlers.Value.Replica.ClusterId;
        var spreadMs = Math.Min(SpreadMaxMs, Limits.Sources.Connections * ReconnectCostMs / Environment.ProcessorCount);
        context.Response.Headers[MachineHeaders.Spread] = spreadMs.ToString(CultureInfo.InvariantCulture);
        LimitUnsentBytes(context.Features.Get<IConnectionSocketFeature>()?.Socket);
        return _admission.ServeAsync(context, _ => ServeAsync(context, PeerRoute.Command, route));
    }

    /// <summary>Answers with the JWKS. The read is stale, so that peers get the keys while the cluster has no leader.</summary>
    public Task PublishKeysAsync(HttpContext context) => _admission.ServeAsync(context, async _ =>
    {
        var source = RequestOrigin.SourceOf(context);
        var request = """{"type":"get_certificate_keys","consistency":"stale"}"""u8.ToArray();
        await WriteAsync(context, await _handlers.Value.HandleAsync(request, source, context.RequestAborted));
    });

    // On a slow link, a kick waits behind everything that the kernel has accepted, which is otherwise up to 4 MiB.
    private static void LimitUnsentBytes(Socket? socket)
    {
        if (!OperatingSystem.IsLinux() || socket is not { ProtocolType: ProtocolType.Tcp }) return;
        try
        {
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, NotSentLowWaterOption, BitConverter.GetBytes(UnsentBytesMax));
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The connection has closed, or the kernel lacks the option.
        }
    }

    private async Task ServeAsync(HttpContext context, string command, PeerRoute? route)
    {
        // A watch waits for a long time, so it must end when the application stops.
        using var ends = IsWatch(command) ? CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, _stopping) : null;
        var token = ends?.Token ?? context.RequestAborted;
        var connection = HttpConnectionState.Of(context);
        var history = new ConnectionHistory { ValidToken = connection.ValidToken };
        var source = RequestOrigin.SourceOf(context) with
        {
            History = history,
            Lease = HttpAdmission.LeaseOf(context),
            Rendering = route?.Rendering,
            Conditions = MemberChecks.PassedBy(context),
            OnStream = () =>
            {
                HttpAdmission.SetAuthenticated(context, history.Caller);
                HttpAdmission.BeginStream(context);
            },
        };
        try
        {
            using var buffers = new BufferedBytes.Account(Limits.Buffers, source.Address);
            using var body = new RequestBody(context.Request, Limits, buffers);
            var shown = RequestBody.ReadToken(context);
            var refusal = route is null ? await body.ReadAsync(() => ProveAsync(context, shown, source, token), token) : null;
            var request = route?.Read(context) ?? (refusal is null ? await body.ParseAsync(command, shown, _handlers.Value.Parser.Strict) : default);
            if (!EventIds.TryResume(context.Request, request.Request)) refusal = ErrorContent.Of(new(Code.InvalidArgument) { Field = MachineHeaders.Cursor });
            var answer = refusal ?? await _handlers.Value.HandleAsync(
                request, source with { SendPage = page => SendPageAsync(context, page, history, buffers) }, PipelineSlot.None, command, token);
            Payer? caller = answer.HasShownCredential ? Payer.Of(answer.Caller) : null;
            HttpAdmission.SetAuthenticated(context, caller);
            connection.ValidToken = history.ValidToken ?? connection.ValidToken;
            answer = buffers.HoldAnswer(request, answer, caller);
            using (new HeldBytes(buffers, answer.Content.Length)) await WriteAsync(context, answer, body.IsUnsupported);
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested && !context.RequestAborted.IsCancellationRequested)
        {
            if (!context.Response.HasStarted) await WriteAsync(context, ErrorContent.Of(new(Code.Unavailable)));
        }
    }

    // A large body is accepted only with a valid credential, like a large frame at the registry's own endpoint. So a small request checks the token first.
    private async ValueTask<Payer?> ProveAsync(HttpContext context, string? shown, RequestSource source, CancellationToken token)
    {
        if (shown is null) return null;
        var status = ReadRequest.Of(RequestBody.ComposeStatus(shown), _handlers.Value.Parser);
        var answer = await _handlers.Value.HandleAsync(status, source, PipelineSlot.None, token);
        if (!answer.HasShownCredential) return null;
        HttpAdmission.SetAuthenticated(context, Payer.Of(answer.Caller));
        return Payer.Of(answer.Caller);
    }

    private static ValueTask WriteAsync(HttpContext context, RegistryAnswer answer, bool isUnsupported = false)
    {
        if (context.Response.HasStarted) return WriteEventAsync(context, answer.Content);
        HttpAdmission.Describe(context.Response, answer);
        if (isUnsupported)
        {
            context.Response.StatusCode = StatusCodes.Status415UnsupportedMediaType;
            (context.Response.Headers.Accept, context.Response.Headers.AcceptEncoding) = ("application/json", "identity");
        }

        return context.Response.Body.WriteAsync(answer.Content, context.RequestAborted);
    }

    private static async ValueTask SendPageAsync(HttpContext context, ReadOnlyMemory<byte> page, ConnectionHistory history, BufferedBytes.Account buffers)
    {
        HttpAdmission.SetAuthenticated(context, history.Caller);
        using var held = buffers.HoldPage(page, history.Caller);
        if (!context.Response.HasStarted)
        {
            context.Response.ContentType = "text/event-stream";
            context.Response.Headers.CacheControl = "no-store";
            context.Response.Headers["X-Accel-Buffering"] = "no"; // Without this header, a proxy such as nginx delays events.
        }

        await WriteEventAsync(context, page);
    }

    // Sends a page as one server-sent event. Its data is one line, although a JSON value of a peer may have line breaks as white space.
    private static ValueTask WriteEventAsync(HttpContext context, ReadOnlyMemory<byte> page)
    {
        byte[] sent = [.. EventIds.LineOf(page.Span), .. "data: "u8, .. page.Span, .. "\n\n"u8];
        var data = sent.AsSpan(^(page.Length + 2)..^2);
        data.Replace((byte)'\n', (byte)' ');
        data.Replace((byte)'\r', (byte)' ');
        return context.Response.Body.WriteAsync(sent, context.RequestAborted);
    }
}
