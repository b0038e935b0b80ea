using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Membership.Client;

namespace Membership.Kubernetes.Tests;

/// <summary>Creates networks all the time: with the .NET client, and over HTTPS through the Service. The requests over HTTPS are never repeated.</summary>
internal sealed class ServiceLoad : IAsyncDisposable
{
    private readonly MembershipClient _client;
    private readonly HttpClient _https;
    private readonly Task _running;
    private volatile bool _isStopped;

    /// <param name="manifest">Names the Service and the pods.</param>
    /// <param name="secret">The folder with the token and the authority.</param>
    /// <param name="pickPod">Returns the address of a ready pod, as the Service does for each new connection.</param>
    public ServiceLoad(Manifest manifest, string secret, Func<IPAddress> pickPod)
    {
        var token = File.ReadAllText(Path.Combine(secret, "tokens")).Trim();
        var authority = X509Certificate2.CreateFromPem(File.ReadAllText(Path.Combine(secret, "ca.pem")));
        ReplicaEndPoint[] pods = [.. manifest.PodNames.Select(pod => new ReplicaEndPoint(manifest.HostOf(pod), manifest.PortOf("clients")))];
        _client = new(
            new() { Cluster = "ops", Replicas = pods, Tls = new() { Authorities = [authority] }, RequestLimit = Wait.Limit }, ClientIdentity.AdminToken(token));

        // Each request has a new connection, so that all pods receive requests.
        var handler = new SocketsHttpHandler { UseProxy = false, PooledConnectionLifetime = TimeSpan.Zero, ConnectCallback = ConnectAsync };
        handler.SslOptions.CertificateChainPolicy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { authority },
            RevocationMode = X509RevocationMode.NoCheck,
        };
        _https = new(handler) { BaseAddress = new($"https://{manifest.ClientHost}/v1/"), DefaultRequestHeaders = { Authorization = new("Bearer", token) } };
        _running = RunAsync();

        async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancel)
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(pickPod(), manifest.PortOf("https"), cancel);
            return new NetworkStream(socket, ownsSocket: true);
        }
    }

    /// <summary>The names of the acknowledged networks.</summary>
    public ConcurrentQueue<string> Created { get; } = [];

    /// <summary>Waits for this many further requests of each kind. Throws if a request has failed.</summary>
    public async Task WaitForRequestsAsync(int count)
    {
        var before = Created.Count;
        await Wait.UntilAsync(
            () => _running.IsCompleted || Created.Skip(before).CountBy(name => name.Split('-')[0]).Count(kind => kind.Value >= count) == 2, "more requests");
        if (_running.IsCompleted) await _running;
    }

    /// <summary>Ends the load. Throws if a request has failed.</summary>
    public async ValueTask DisposeAsync()
    {
        _isStopped = true;
        using (_https) await using (_client) await _running;
    }

    private async Task RunAsync()
    {
        var owner = (await _client.RegisterNodeAsync(new(Convert.FromBase64String("jatIj3WJBo+9fQ33+rVj6kUTmH+xiq+FXpsGjQcxyh4=")))).Require().Node;
        await Task.WhenAll(
            RepeatAsync("tcp", async name => await _client.CreateNetworkAsync(
                new() { Creator = owner, Name = name, JoinRule = JoinRule.Open }) is { Code: not Code.Ok } refused ? $"{refused}" : null),
            RepeatAsync("https", async name =>
            {
                using var answer = await _https.PostAsJsonAsync("create_network", new { node_id = owner.Value, name, join_rule = "open" });
                return answer.IsSuccessStatusCode ? null : await answer.Content.ReadAsStringAsync();
            }));
    }

    private async Task RepeatAsync(string prefix, Func<string, Task<string?>> create)
    {
        for (var number = 0; !_isStopped; number++)
        {
            if (await create($"{prefix}-{number}") is { } failure)
            {
                _isStopped = true;
                throw new InvalidOperationException($"The request {prefix}-{number} failed: {failure}");
            }

            Created.Enqueue($"{prefix}-{number}");
            await Task.Delay(TimeSpan.FromMilliseconds(10));
        }
    }
}
