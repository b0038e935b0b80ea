using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using Membership.Client;
using Membership.Protocol.Machines;

namespace Membership.Registry.Tests.Machines;

/// <summary>Stands for all hosts of one machine, on virtual time and without a network.</summary>
internal sealed class ScriptedHost : HttpMessageHandler
{
    private Pipe _stream = new();
    private int _pages;

    public PauseClock Time { get; } = new();

    public ConcurrentQueue<(Uri Uri, DateTimeOffset At, string? Cursor, string Headers)> Requests { get; } = [];

    public string Cluster { get; set; } = "";

    public int? Lifetime { get; set; }

    public Func<HttpRequestMessage, HttpResponseMessage?> Reject { get; set; } = _ => null;

    /// <summary>Chooses the requests that never get a response.</summary>
    public Func<HttpRequestMessage, bool> IsSilent { get; set; } = _ => false;

    /// <summary>The name or address at which the machine has last opened a stream.</summary>
    public string? StreamHost { get; private set; }

    public static HttpResponseMessage Coded(HttpStatusCode status, string? code) => new(status) { Content = JsonContent.Create(new { code }) };

    public MachineClientOptions Options(params string[] hosts) => new()
    {
        Hosts = [.. hosts.Select(host => new Uri(host))],
        JoinKey = "key",
        Handler = this,
        TimeProvider = Time,
        LookUp = (_, _) => Task.FromResult<IPAddress[]>([]),
    };

    public int Count(string path) => Requests.Count(request => request.Uri.AbsolutePath == path);

    public async Task<string> SendPageAsync()
    {
        var (cursor, lease) = ($"{Interlocked.Increment(ref _pages)}", Lifetime is null ? "" : $",\"lifetime_s\":{Lifetime}");
        var own = ""","machine":{"node":7,"networks":[{"network":1,"name":"fleet","role":"member","tags":[],"values":{}}]}""";
        await SendAsync($$"""{"peers":[{"node":1}],"removed":[],"cursor":"{{cursor}}"{{lease}}{{own}}}""");
        return cursor;
    }

    /// <summary>Closes the stream, as a proxy may.</summary>
    public async Task CloseAsync() => await _stream.Writer.CompleteAsync();

    public async Task SendAsync(string page) => await _stream.Writer.WriteAsync(Encoding.UTF8.GetBytes($"data: {page}\n\n"));

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var cursor = request.Headers.TryGetValues("Last-Event-ID", out var ids) ? ids.Single() : null;
        Requests.Enqueue((request.RequestUri!, Time.GetUtcNow(), cursor, $"{request.Headers}"));
        if (IsSilent(request)) await Task.Delay(Timeout.Infinite, cancellationToken);
        if (Reject(request) is { } rejection) return rejection;
        if (request.Method != HttpMethod.Get) return Confirm();
        _stream = new();
        await SendPageAsync();
        StreamHost = request.RequestUri!.Host;
        return new() { Content = new StreamContent(_stream.Reader.AsStream()) { Headers = { ContentType = new("text/event-stream") } } };
    }

    private HttpResponseMessage Confirm()
    {
        var response = new HttpResponseMessage { Content = new StringContent("welcome"), Headers = { { MachineHeaders.Cluster, Cluster } } };
        response.Headers.Add(MachineHeaders.Node, "7");
        response.Headers.Add(MachineHeaders.Network, "1");
        return response;
    }
}
