using System.Net;
using System.Net.Sockets;

namespace Membership.Client;

/// <summary>The way to one host. After a connection has proved useless, requests take a new one, to the name's next address. Thread-safe.</summary>
/// <remarks>It only changes requests, so it works with any handler, whose connections the client can neither see nor close.</remarks>
internal sealed class HostPath(Uri url, MachineClientOptions options)
{
    // .NET closes an unused connection after a minute.
    private static readonly TimeSpan AvoidedFor = TimeSpan.FromMinutes(2);

    private const int OverloadsMax = 3;

    // The rest of a request's timeout must suffice to reach the host by its name.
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

            // With a chosen address, the handler has no other one to fall back on.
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

            // HTTP/2 would reuse the pooled connection.
            var avoidsPool = _distrustedAt is { } since && options.TimeProvider.GetElapsedTime(since) < AvoidedFor;
            if (avoidsPool && request.VersionPolicy == HttpVersionPolicy.RequestVersionOrLower)
                (request.Version, request.Headers.ConnectionClose) = (HttpVersion.Version11, true);
            if (_address is null) return;

            // TLS takes the name to verify from this header.
            request.Headers.Host ??= url.IsDefaultPort ? url.IdnHost : FormattableString.Invariant($"{url.IdnHost}:{url.Port}");
            request.RequestUri = new UriBuilder(request.RequestUri!) { Host = $"{_address}" }.Uri;
        }
    }

    // The name itself stands for the first address, which the handler tries first, for longer than a request waits.
    private void ChooseAddress(IPAddress[] addresses)
    {
        _needsAddress = false;
        _choices++;
        _address = addresses.Skip(1).FirstOrDefault(_tried.Add);
        if (_address is null) _tried.Clear();
    }

    // A name may be known only to a proxy, and the name servers may be out of reach.
    private async Task<IPAddress[]> ResolveAsync(CancellationToken cancel)
    {
        try
        {
            return await options.LookUp(url.IdnHost, cancel).WaitAsync(LookUpMax, options.TimeProvider, cancel).ConfigureAwait(false);
        }
        catch (Exception e) when (e is SocketException or TimeoutException)
        {
            return [];
        }
    }
}
