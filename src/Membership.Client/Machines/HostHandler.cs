using System.Net;
using Membership.Protocol.Signing;

namespace Membership.Client;

/// <summary>Sends a machine's requests to one host until that host fails, and signs them with the hosts' time. Thread-safe.</summary>
internal sealed class HostHandler : DelegatingHandler
{
    private readonly Uri[] _hosts;
    private readonly CorrectedClock _clock;
    private readonly NodeSigningHandler _signer;
    private readonly bool _ownsInner;
    private Uri _current;

    public HostHandler(NodeKey key, MachineClientOptions options)
    {
        _hosts = [.. options.Hosts.Select(host => new Uri(host.GetLeftPart(UriPartial.Path).TrimEnd('/') + '/')).Distinct()];
        _current = _hosts[Random.Shared.Next(_hosts.Length)];
        _clock = new(options.TimeProvider);
        _signer = new(key) { Time = _clock };
        _ownsInner = options.Handler is null;

        // The pings close an HTTP/2 connection that has silently broken. All further requests would otherwise use it, too.
        InnerHandler = options.Handler ?? new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            KeepAlivePingDelay = TimeSpan.FromSeconds(12),
            KeepAlivePingTimeout = TimeSpan.FromSeconds(10),
        };
    }

    /// <summary>The base address of the application's requests. It stands for the current host.</summary>
    public Uri BaseAddress => _hosts[0];

    public Uri Current => Volatile.Read(ref _current);

    /// <summary>The time by the hosts' clocks, as far as it is known.</summary>
    public DateTimeOffset Now => _clock.GetUtcNow();

    /// <summary>Moves to the next host, unless another request has already left this one.</summary>
    public void Leave(Uri host) => Interlocked.CompareExchange(ref _current, _hosts[(Array.IndexOf(_hosts, host) + 1) % _hosts.Length], host);

    /// <summary>Sends a request to the host that it names, and corrects the clock if the host rejects its time.</summary>
    public async Task<HttpResponseMessage> SendToHostAsync(HttpRequestMessage request, bool isSigned, CancellationToken cancel)
    {
        if (isSigned) await _signer.SignAsync(request, cancel).ConfigureAwait(false);
        var response = await base.SendAsync(request, cancel).ConfigureAwait(false);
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
            ? HostJson.FindRejection(HostJson.Parse(await response.Content.ReadAsStringAsync(cancel).ConfigureAwait(false)))
            : null;

    /// <summary>Sends a request of the application. It is not retried, but the next one goes to another host if this one cannot serve.</summary>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var target = request.RequestUri!.AbsoluteUri;
        if (!target.StartsWith(BaseAddress.AbsoluteUri, StringComparison.Ordinal))
        {
            await _signer.SignAsync(request, cancellationToken).ConfigureAwait(false);
            return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        }

        var host = Current;
        request.RequestUri = new(host.AbsoluteUri + target[BaseAddress.AbsoluteUri.Length..]);
        try
        {
            var response = await SendToHostAsync(request, isSigned: true, cancellationToken).ConfigureAwait(false);
            if (response.StatusCode is HttpStatusCode.BadGateway or HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout) Leave(host);
            return response;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            // A handler cannot tell the timeout of its HttpClient from a cancellation.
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

    // A machine without a battery-backed clock can be years off.
    private sealed class CorrectedClock(TimeProvider own) : TimeProvider
    {
        private long _offsetTicks;

        public override DateTimeOffset GetUtcNow() => own.GetUtcNow().AddTicks(Interlocked.Read(ref _offsetTicks));

        public void Set(DateTimeOffset now) => Interlocked.Exchange(ref _offsetTicks, (now - own.GetUtcNow()).Ticks);
    }
}
