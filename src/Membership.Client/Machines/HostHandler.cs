using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text.Json;
using Membership.Protocol.Answers;
using Membership.Protocol.Signing;

namespace Membership.Client;

/// <summary>Sends a machine's requests to one host until that host fails, and signs them with the hosts' time. Thread-safe.</summary>
internal sealed class HostHandler : DelegatingHandler
{
    /// <summary>The size limit of a response that the client reads, and of an event.</summary>
    public const int ResponseBytesMax = 16 << 20;

    private static readonly ProductInfoHeaderValue Product = new("Membership", typeof(HostHandler).Assembly.GetName().Version!.ToString(3));

    private readonly HostPath[] _hosts;
    private readonly CorrectedClock _clock;
    private readonly MachineKeys _keys;
    private readonly NodeSigningHandler _signer;
    private readonly bool _ownsInner;
    private HostPath _current;

    public HostHandler(MachineKeys keys, MachineClientOptions options)
    {
        Uri[] urls = [.. options.Hosts.Select(host => new Uri(TextOf(host).TrimEnd('/') + '/')).Distinct()];
        BaseAddress = urls[0];

        // Each machine has its own order, so the machines of a failed host spread over all the others.
        _hosts = [.. urls.Shuffle().Select(url => new HostPath(url, options))];
        _current = Home;
        _clock = new(options.TimeProvider);
        _keys = keys;
        _signer = new(keys.Current) { Time = _clock };
        _ownsInner = options.Handler is null;

        // A load balancer's cookie would lead each new connection back to the host that has failed.
        InnerHandler = options.Handler ?? new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false };
    }

    /// <summary>The base address of the application's requests. It stands for the current host.</summary>
    public Uri BaseAddress { get; }

    /// <summary>The host that this machine prefers. It is random, so the fleet is balanced while each machine is there.</summary>
    public HostPath Home => _hosts[0];

    public HostPath Current => Volatile.Read(ref _current);

    /// <summary>The time by the hosts' clocks, as far as it is known.</summary>
    public DateTimeOffset Now => _clock.GetUtcNow();

    /// <summary>Returns a URL without its password and query.</summary>
    public static string TextOf(Uri url) => url.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped);

    /// <summary>Moves to the next host, unless another request has already left this one.</summary>
    public void Leave(HostPath host) => Interlocked.CompareExchange(ref _current, _hosts[(Array.IndexOf(_hosts, host) + 1) % _hosts.Length], host);

    public void ReturnHome() => Volatile.Write(ref _current, Home);

    /// <summary>Sends a request to a host, and corrects the clock if the host rejects its time.</summary>
    public async Task<HttpResponseMessage> SendToHostAsync(HostPath host, HttpRequestMessage request, NodeKey? signer, CancellationToken cancel)
    {
        if (request.Headers.UserAgent.Count == 0) request.Headers.UserAgent.Add(Product);
        if (signer is not null) await _signer.SignAsync(request, signer, cancel).ConfigureAwait(false);
        await host.DirectAsync(request, cancel).ConfigureAwait(false);
        var response = await TransmitAsync(request, cancel).ConfigureAwait(false);
        if (response is not { StatusCode: HttpStatusCode.Unauthorized, Headers.Date: { } date }) return response;
        try
        {
            var rejection = await ReadRejectionAsync(response, cancel).ConfigureAwait(false);
            if (rejection?.Code.Row().IsAboutClock is true) _clock.Set(date);
            return response;
        }
        catch
        {
            response.Dispose();
            throw;
        }
    }

    /// <summary>Returns the rejection in a response, whose body stays readable. A proxy's response has none.</summary>
    public static async Task<Rejection?> ReadRejectionAsync(HttpResponseMessage response, CancellationToken cancel) =>
        response.Content.Headers.ContentType?.MediaType is "application/json" or "application/problem+json"
            ? FindRejection(await ReadJsonAsync(response, cancel).ConfigureAwait(false))
            : null;

    /// <summary>Returns the rejection in problem details or in a stream's last event; null without a code.</summary>
    public static Rejection? FindRejection(JsonElement json)
    {
        if (json.ValueKind is not JsonValueKind.Object || FindText(AnswerNames.Code) is not { } name) return null;
        return new(CodeText.TryParse(name, out var code) ? code : null, name, FindText(AnswerNames.Field)) { Detail = FindText(AnswerNames.Detail) };

        string? FindText(string field) => json.TryGetProperty(field, out var text) && text.ValueKind is JsonValueKind.String ? text.GetString() : null;
    }

    /// <summary>Reads a body. One that is not JSON becomes a JSON string.</summary>
    /// <exception cref="HttpRequestException">The body exceeds <see cref="ResponseBytesMax"/>.</exception>
    public static async Task<JsonElement> ReadJsonAsync(HttpResponseMessage response, CancellationToken cancel)
    {
        await response.Content.LoadIntoBufferAsync(ResponseBytesMax, cancel).ConfigureAwait(false);
        var body = await response.Content.ReadAsStringAsync(cancel).ConfigureAwait(false);
        try
        {
            return JsonElement.Parse(body);
        }
        catch (JsonException)
        {
            return JsonSerializer.SerializeToElement(body, MachineJson.Default.String);
        }
    }

    /// <summary>Sends a request of the application. It is not retried, but the next one goes to another host if this one cannot serve.</summary>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var target = request.RequestUri!.AbsoluteUri;
        if (!target.StartsWith(BaseAddress.AbsoluteUri, StringComparison.Ordinal))
        {
            await _signer.SignAsync(request, _keys.Current, cancellationToken).ConfigureAwait(false);
            return await TransmitAsync(request, cancellationToken).ConfigureAwait(false);
        }

        var host = Current;
        request.RequestUri = new(host.Url.AbsoluteUri + target[BaseAddress.AbsoluteUri.Length..]);
        try
        {
            var response = await SendToHostAsync(host, request, _keys.Current, cancellationToken).ConfigureAwait(false);
            if (response.StatusCode is HttpStatusCode.BadGateway or HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout) Leave(host);
            return response;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            // A handler cannot tell the timeout of its HttpClient from a cancellation. So only MachineClient's own requests mark a connection as bad.
            Leave(host);
            throw;
        }
    }

    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken) =>
        throw new NotSupportedException($"{nameof(MachineClient)} signs only asynchronous requests. Call SendAsync.");

    // The base class disposes the inner handler.
    protected override void Dispose(bool disposing)
    {
        if (disposing) _signer.Dispose();
        base.Dispose(disposing && _ownsInner);
    }

    // SocketsHttpHandler does not wrap the error of a connection that is reset as soon as it is open, as by a host at its connection limit.
    private async Task<HttpResponseMessage> TransmitAsync(HttpRequestMessage request, CancellationToken cancel)
    {
        try
        {
            return await base.SendAsync(request, cancel).ConfigureAwait(false);
        }
        catch (SocketException e)
        {
            throw new HttpRequestException(HttpRequestError.ConnectionError, e.Message, e);
        }
    }

    // A machine without a battery-backed clock can be years off.
    private sealed class CorrectedClock(TimeProvider own) : TimeProvider
    {
        private long _offsetTicks;

        public override DateTimeOffset GetUtcNow() => own.GetUtcNow().AddTicks(Interlocked.Read(ref _offsetTicks));

        public void Set(DateTimeOffset now) => Interlocked.Exchange(ref _offsetTicks, (now - own.GetUtcNow()).Ticks);
    }
}
