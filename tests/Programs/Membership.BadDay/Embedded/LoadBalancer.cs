using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.BadDay.Embedded;

/// <summary>Sends each request to the proxy or a random host. It retries only if the test took that host out of service during the request.</summary>
/// <param name="hosts">The hosts.</param>
/// <param name="isOpenLoop">True opens a connection for each request, as the manual's proxies do, so that no request waits in the load balancer.</param>
internal sealed class LoadBalancer(Hosts hosts, bool isOpenLoop) : IDisposable
{
    // Well above a failover, and below the 30 s for which a host retries a throttled call.
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(25);
    private static readonly Uri SharedAddress = new("http://localhost/");
    private static readonly HttpRequestOptionsKey<IPAddress> SourceOption = new("source");
    private static readonly Regex ErrorCode = new("\"code\":\"(\\w+)\"");

    private readonly SocketsHttpHandler _sockets =
        new() { UseProxy = false, MaxConnectionsPerServer = isOpenLoop ? int.MaxValue : 500, MaxResponseDrainSize = 0, ConnectCallback = ConnectAsync };

    private readonly ConcurrentDictionary<int, SocketsHttpHandler> _socketsOfSource = [];

    /// <summary>The base address of the proxy that chooses the hosts; null for none.</summary>
    public Uri? Proxy { get; init; }

    /// <summary>Whether each sender connects from its own loopback address, instead of naming one in a forwarding header.</summary>
    public bool BindsSources { get; init; }

    /// <summary>Whether each sender keeps its own connections. Like a TCP load balancer, this class then chooses a host only for a new connection.</summary>
    public bool KeepsConnections { get; init; }

    /// <param name="path">The route.</param>
    /// <param name="source">The number of the sender, from which its IP address follows.</param>
    /// <param name="body">Creates the body for each attempt.</param>
    /// <param name="signer">Signs the request.</param>
    public Task<Response> PostAsync(string path, int source = 0, Func<object>? body = null, NodeKey? signer = null) =>
        ForwardAsync(new(HttpMethod.Post, path, source, signer) { Body = body });

    /// <summary>Opens a stream, and closes it as soon as its first event arrives.</summary>
    public Task<Response> ReadFirstEventAsync(string path, int source, NodeKey signer) => ForwardAsync(new(HttpMethod.Get, path, source, signer));

    /// <summary>Reads a stream until it closes, stays silent for too long, or is stopped. The result is a success if the stream was opened.</summary>
    public Task<Response> FollowAsync(string path, int source, NodeKey signer, Action onOpen, CancellationToken stop) =>
        ForwardAsync(new(HttpMethod.Get, path, source, signer) { Read = content => DrainAsync(content, onOpen, stop) });

    public void Dispose()
    {
        foreach (var sockets in _socketsOfSource.Values.Append(_sockets)) sockets.Dispose();
    }

    /// <summary>Returns the loopback address of a sender.</summary>
    public static IPAddress AddressOf(int source) => new([127, (byte)(1 + (source >> 16)), (byte)(source >> 8), (byte)source]);

    public static async ValueTask<Stream> ConnectAsync(IPAddress? source, int port, CancellationToken cancel)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            if (source is not null) socket.Bind(new IPEndPoint(source, 0));
            await socket.ConnectAsync(IPAddress.Loopback, port, cancel);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancel) =>
        ConnectAsync(SourceOf(context), context.DnsEndPoint.Port, cancel);

    private static IPAddress? SourceOf(SocketsHttpConnectionContext context) =>
        context.InitialRequestMessage.Options.TryGetValue(SourceOption, out var source) ? source : null;

    private static async Task DrainAsync(HttpContent content, Action onOpen, CancellationToken stop)
    {
        onOpen();
        using var silence = CancellationTokenSource.CreateLinkedTokenSource(stop);
        try
        {
            var stream = await content.ReadAsStreamAsync(stop);
            var buffer = new byte[1024];
            do silence.CancelAfter(SilenceMax);
            while (await stream.ReadAsync(buffer, silence.Token) > 0);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The machine opens a new stream.
        }
    }

    private async Task<Response> ForwardAsync(Call call)
    {
        if (Proxy is not null) return await SendAsync(Proxy, call);
        if (KeepsConnections) return await SendAsync(SharedAddress, call);
        while (true)
        {
            var (host, process) = await ChooseHostAsync();
            var response = await SendAsync(new($"http://{host.Http}/"), call);
            if (response.Error is null || host.Serving == process) return response;
        }
    }

    private async Task<(HostProcess Host, ChildProcess Process)> ChooseHostAsync()
    {
        while (true)
        {
            var host = hosts.All[Random.Shared.Next(hosts.All.Length)];
            if (host.Serving is { } process) return (host, process);
            await Task.Delay(20);
        }
    }

    private SocketsHttpHandler SocketsOf(int source) => !KeepsConnections ? _sockets : _socketsOfSource.GetOrAdd(source, _ => new()
    {
        UseProxy = false,
        MaxResponseDrainSize = 0,
        ConnectCallback = async (context, cancel) => await ConnectAsync(SourceOf(context), (await ChooseHostAsync()).Host.Http.Port, cancel),
    });

    private HttpRequestMessage CreateRequest(Uri server, Call call)
    {
        var request = new HttpRequestMessage(call.Method, $"{server}{call.Path}");
        if (isOpenLoop && !KeepsConnections) request.Headers.ConnectionClose = true;
        if (call.Body is not null) request.Content = JsonContent.Create(call.Body());
        if (BindsSources)
        {
            request.Options.Set(SourceOption, AddressOf(call.Source));
            return request;
        }

        request.Headers.Add("X-Forwarded-For", $"{new IPAddress([10, (byte)(call.Source >> 16), (byte)(call.Source >> 8), (byte)call.Source])}");
        request.Headers.Add("X-Forwarded-Proto", "https");
        return request;
    }

    private async Task<Response> SendAsync(Uri server, Call call)
    {
        using var request = CreateRequest(server, call);
        var sockets = SocketsOf(call.Source);
        HttpMessageHandler handler = call.Signer is null ? sockets : new NodeSigningHandler(call.Signer, sockets) { Time = hosts.Clock };
        using var http = new HttpClient(handler, disposeHandler: false) { Timeout = RequestTimeout };
        try
        {
            // A stream's headers are sent together with its first event.
            var isStream = request.Method == HttpMethod.Get;
            using var response = await http.SendAsync(request, isStream ? HttpCompletionOption.ResponseHeadersRead : HttpCompletionOption.ResponseContentRead);
            if (isStream && response.IsSuccessStatusCode)
            {
                if (call.Read is not null) await call.Read(response.Content);
                return new("", Error: null);
            }

            var text = await response.Content.ReadAsStringAsync();
            return new(text, response.IsSuccessStatusCode ? null : $"{(int)response.StatusCode} {ErrorCode.Match(text).Groups[1]}")
            {
                RetryAfter = response.Headers.RetryAfter?.Delta ?? TimeSpan.Zero,
            };
        }
        catch (HttpRequestException e)
        {
            return new("", $"{e.HttpRequestError}");
        }
        catch (SocketException)
        {
            // The handler does not wrap the error of a connection that is reset as soon as it is open.
            return new("", $"{HttpRequestError.ConnectionError}");
        }
        catch (OperationCanceledException)
        {
            return new("", "timeout");
        }
    }

    private sealed record Call(HttpMethod Method, string Path, int Source, NodeKey? Signer)
    {
        public Func<object>? Body { get; init; }

        public Func<HttpContent, Task>? Read { get; init; }
    }
}

/// <summary>A response. The error is null for a success.</summary>
internal sealed record Response(string Body, string? Error)
{
    public TimeSpan RetryAfter { get; init; }
}
