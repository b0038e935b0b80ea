using System.Net;
using System.Net.Sockets;

namespace Membership.Client;

/// <summary>Routes requests to one host. After a connection has failed, they use a new one, to the next IP address of the host's name. Thread-safe.</summary>
/// <remarks>It only changes requests, so it works with any handler, whose connections the client can neither see nor close.</remarks>
internal sealed class HostPath(Uri url, MachineClientOptions options)
{
    // How long requests avoid a bad pooled connection. That is enough for .NET to close it, which it does after an idle minute.
    private static readonly TimeSpan AvoidedFor = TimeSpan.FromMinutes(2);

    private const int OverloadsMax = 3;

    // The DNS lookup must leave enough of the request's timeout to fall back on connecting by name.
    private static readonly TimeSpan LookUpMax = TimeSpan.FromSeconds(5);
    private static readonly HttpRequestOptionsKey<int> Choice = new("Membership.AddressChoice");

    private readonly Lock _sync = new();
    private readonly HashSet<IPAddress> _tried = [];
    private long? _distrustedAt;
    private bool _needsAddress;
    private int _choices;
    private int _overloads;

    // Null lets the handler resolve the name.
    private IPAddress? _address;

    /// <summary>The base URL, which ends with a slash.</summary>
    public Uri Url => url;

    /// <summary>Counts a rejection for overload, and returns false for each third. The machine then moves to another host.</summary>
    public bool ToleratesOverload() => Interlocked.Increment(ref _overloads) % OverloadsMax != 0;

    /// <summary>Records the failure of one of the client's own requests.</summary>
    public void Failed(HttpRequestMessage request, Exception failure)
    {
        lock (_sync)
        {
            if (failure.Means(Meaning.BadConnection)) _distrustedAt = options.TimeProvider.GetTimestamp();

            // A request that was still waiting for a former address says nothing about the present one.
            if (!request.Options.TryGetValue(Choice, out var choice) || choice != _choices) return;

            // When the URL has an IP address, the handler cannot fall back on another one, so even a failure to connect counts against it.
            var blamesAddress = _address is null ? failure.Means(Meaning.BadAddress) : !failure.Means(Meaning.Routine);
            _needsAddress |= url.HostNameType is UriHostNameType.Dns && blamesAddress;
        }
    }

    /// <summary>Directs a signed request along this path.</summary>
    public async Task DirectAsync(HttpRequestMessage request, CancellationToken cancel)
    {
        var addresses = Volatile.Read(ref _needsAddress) ? await ResolveAsync(cancel).ConfigureAwait(false) : null;
        lock (_sync)
        {
            if (addresses is not null && _needsAddress) ChooseAddress(addresses);
            request.Options.Set(Choice, _choices);

            // Use HTTP/1.1 for a while, because HTTP/2 would reuse the bad pooled connection.
            var avoidsPool = _distrustedAt is { } since && options.TimeProvider.GetElapsedTime(since) < AvoidedFor;
            if (avoidsPool && request.VersionPolicy == HttpVersionPolicy.RequestVersionOrLower)
                (request.Version, request.Headers.ConnectionClose) = (HttpVersion.Version11, true);
            if (_address is null) return;

            // TLS takes the name to verify from this header.
            request.Headers.Host ??= url.IsDefaultPort ? url.IdnHost : FormattableString.Invariant($"{url.IdnHost}:{url.Port}");
            request.RequestUri = new UriBuilder(request.RequestUri!) { Host = $"{_address}" }.Uri;
        }
    }

    private static IWebProxy? ProxyOf(HttpMessageHandler? handler) => handler switch
    {
        DelegatingHandler outer => ProxyOf(outer.InnerHandler),
        SocketsHttpHandler { UseProxy: false } or HttpClientHandler { UseProxy: false } => null,
        SocketsHttpHandler { Proxy: { } own } => own,
        HttpClientHandler { Proxy: { } own } => own,
        null or SocketsHttpHandler or HttpClientHandler => HttpClient.DefaultProxy,
        _ => null,
    };

    private static bool IsProxied(IWebProxy? proxy, Uri target) => proxy?.IsBypassed(target) is false && proxy.GetProxy(target) is { } via && via != target;

    // Skips the first address, because connecting by name (a null address) covers it. The handler tries that address first, and if it is unreachable, the
    // request times out before the handler tries the next.
    private void ChooseAddress(IPAddress[] addresses)
    {
        _needsAddress = false;
        _choices++;
        _address = addresses.Skip(1).FirstOrDefault(_tried.Add);
        if (_address is null) _tried.Clear();
    }

    // A failed lookup is not an error: only a proxy may be able to resolve the name, or the DNS servers may be unreachable.
    private async Task<IPAddress[]> ResolveAsync(CancellationToken cancel)
    {
        // A forward proxy chooses the address itself. Its rules and NO_PROXY go by name, so an IP address in the URL must not reach it.
        var proxy = ProxyOf(options.Handler);
        if (IsProxied(proxy, url)) return [];
        try
        {
            var addresses = await options.LookUp(url.IdnHost, cancel).WaitAsync(LookUpMax, options.TimeProvider, cancel).ConfigureAwait(false);
            return Array.FindAll(addresses, address => !IsProxied(proxy, new UriBuilder(url) { Host = $"{address}" }.Uri));
        }
        catch (Exception e) when (e is SocketException or TimeoutException)
        {
            return [];
        }
    }
}
