using System.Net.Security;
using System.Security.Cryptography;
using Membership.Client;
using Membership.Protocol.Signing;
using Microsoft.Extensions.Logging;

namespace Membership.Benchmarks.Connected;

/// <summary>A <see cref="MachineClient"/> with its default settings, which publishes its endpoint.</summary>
internal sealed class ConnectedMachine(int index) : ConnectedClient(index, certificate: null)
{
    public async Task RunAsync(int[] ports, string joinKey, ILogger failures)
    {
        using var key = NodeKey.FromSeed(RandomNumberGenerator.GetBytes(NodeKey.SeedBytes));
        using var sockets = new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false, ConnectCallback = ConnectAsync };
        using var handler = new StreamObserver(this) { InnerHandler = sockets };
        await using var client = new MachineClient(key, new()
        {
            Hosts = [.. ports.Select(port => new Uri($"https://127.0.0.1:{port}"))],
            JoinKey = joinKey,
            Cluster = Replicas.ReplicaPlan.ClusterId,
            Handler = handler,
            Logger = failures,
        });
        _ = MoveAsync();
        await foreach (var state in client.ReadChangesAsync()) Report(state.IsCurrent, state.Peers.Count);

        async Task MoveAsync()
        {
            while (true)
            {
                client.Publish("me/values/endpoint", NewEndpoint());
                await WaitForMoveAsync();
            }
        }
    }

    private ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext to, CancellationToken cancel) => ConnectAsync(
        to.DnsEndPoint.Port, to.InitialRequestMessage.Version.Major == 2 ? SslApplicationProtocol.Http2 : SslApplicationProtocol.Http11, cancel);

    // Renewals can go to another host than the stream.
    private sealed class StreamObserver(ConnectedMachine machine) : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Method == HttpMethod.Get) machine.Port = request.RequestUri!.Port;
            return base.SendAsync(request, cancellationToken);
        }
    }
}
