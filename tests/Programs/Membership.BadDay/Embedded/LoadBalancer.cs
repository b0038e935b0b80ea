using System.Net;
using System.Net.Http.Json;
using System.Text.RegularExpressions;
using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.BadDay.Embedded;

/// <summary>Sends each request to a random host. It retries only if the test took that host out of service during the request.</summary>
/// <param name="hosts">The hosts.</param>
/// <param name="isOpenLoop">True opens a connection for each request, as the manual's proxies do, so that no request waits in the load balancer.</param>
internal sealed class LoadBalancer(Hosts hosts, bool isOpenLoop) : IDisposable
{
    // Well above a failover, and below the 30 s for which a host retries a throttled call.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(20);
    private static readonly Regex ErrorCode = new("\"code\":\"(\\w+)\"");

    private readonly SocketsHttpHandler _sockets =
        new() { UseProxy = false, MaxConnectionsPerServer = isOpenLoop ? int.MaxValue : 500, MaxResponseDrainSize = 0 };

    /// <param name="path">The route.</param>
    /// <param name="source">The number of the sender, from which its IP address follows.</param>
    /// <param name="body">Creates the body for each attempt.</param>
    /// <param name="signer">Signs the request.</param>
    public Task<Response> PostAsync(string path, int source = 0, Func<object>? body = null, NodeKey? signer = null) =>
        ForwardAsync(HttpMethod.Post, path, source, body, signer);

    /// <summary>Opens a stream, and closes it as soon as its first event arrives.</summary>
    public Task<Response> ReadFirstEventAsync(string path, int source, NodeKey signer) => ForwardAsync(HttpMethod.Get, path, source, body: null, signer);

    public void Dispose() => _sockets.Dispose();

    private async Task<Response> ForwardAsync(HttpMethod method, string path, int source, Func<object>? body, NodeKey? signer)
    {
        while (true)
        {
            var host = hosts.All[Random.Shared.Next(hosts.All.Length)];
            if (host.Serving is not { } process)
            {
                await Task.Delay(20);
                continue;
            }

            using var request = new HttpRequestMessage(method, $"http://{host.Http}/{path}");
            request.Headers.Add("X-Forwarded-For", $"{new IPAddress([10, (byte)(source >> 16), (byte)(source >> 8), (byte)source])}");
            request.Headers.Add("X-Forwarded-Proto", "https");
            if (isOpenLoop) request.Headers.ConnectionClose = true;
            if (body is not null) request.Content = JsonContent.Create(body());
            var response = await SendAsync(request, signer);
            if (response.Error is null || host.Serving == process) return response;
        }
    }

    private async Task<Response> SendAsync(HttpRequestMessage request, NodeKey? signer)
    {
        HttpMessageHandler handler = signer is null ? _sockets : new NodeSigningHandler(signer, _sockets) { Time = hosts.Clock };
        using var http = new HttpClient(handler, disposeHandler: false) { Timeout = RequestTimeout };
        try
        {
            // A stream's headers are sent together with its first event.
            var isStream = request.Method == HttpMethod.Get;
            using var response = await http.SendAsync(request, isStream ? HttpCompletionOption.ResponseHeadersRead : HttpCompletionOption.ResponseContentRead);
            if (isStream && response.IsSuccessStatusCode) return new("", Error: null);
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
        catch (OperationCanceledException)
        {
            return new("", "timeout");
        }
    }
}

/// <summary>A response. The error is null for a success.</summary>
internal sealed record Response(string Body, string? Error)
{
    public TimeSpan RetryAfter { get; init; }
}
