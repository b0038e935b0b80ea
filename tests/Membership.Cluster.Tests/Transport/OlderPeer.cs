using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Membership.Replication.Storage;
using Membership.Replication.Transport;
using PolyType;
using StreamJsonRpc;

namespace Membership.Cluster.Tests.Transport;

/// <summary>The peer channel before batches had groups.</summary>
[JsonRpcContract, GenerateShape(IncludeMethods = MethodShapeFlags.PublicInstance)]
internal partial interface IOlderPeerContract
{
    Task<byte[]> ForwardAsync(byte[] batch, int deadlineMs);
}

/// <summary>A peer of a former release. It accepts connections one after another and returns each proposal's first byte as its revision.</summary>
internal sealed class OlderPeer : IOlderPeerContract, IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    public OlderPeer()
    {
        _listener.Start();
        _running = RunAsync();
    }

    public PeerAddress Address => new(PeerPair.ServerIdentity.ReplicaId, _listener.LocalEndpoint);

    /// <summary>Fails with the exception that ended the peer.</summary>
    public Task Running => _running;

    /// <summary>The number of proposals in each batch.</summary>
    public ConcurrentQueue<int> Batches { get; } = [];

    public Task<byte[]> ForwardAsync(byte[] batch, int deadlineMs)
    {
        var proposals = ProposalBatch.Read(batch);
        Batches.Enqueue(proposals.Length);
        return Task.FromResult(ForwardResultFormat.Write(ScriptedService.Echo(proposals)));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        while (true)
        {
            using var client = await _listener.AcceptTcpClientAsync(_stop.Token);
            await using var stream = client.GetStream();
            await Preamble.AcceptAsync(
                stream, [PreambleProtocol.Peer], PeerPair.ServerIdentity, _ => { }, Wait.Limit, TimeProvider.System, _stop.Token);
            using var rpc = FormerRpc.Over(stream);
            rpc.AddLocalRpcTarget(RpcTargetMetadata.FromShape<IOlderPeerContract>(), this, options: null);
            rpc.StartListening();
            await rpc.Completion.WaitAsync(_stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
