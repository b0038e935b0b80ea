using System.Net;
using System.Net.Sockets;
using Membership.Replication.Storage;
using Membership.Replication.Transport;

namespace Membership.Cluster.Tests.Transport;

/// <summary>A peer that accepts one connection, sends its identity, reads everything and never answers.</summary>
internal sealed class SilentPeer : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _called = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public SilentPeer()
    {
        _listener.Start();
        Closed = RunAsync();
    }

    public PeerAddress Address => new(PeerPair.ServerIdentity.ReplicaId, _listener.LocalEndpoint);

    /// <summary>Whether the peer closes the connection as soon as it receives something.</summary>
    public bool BreaksWhenSentTo { get; init; }

    /// <summary>Whether the peer resets the connection instead of closing it.</summary>
    public bool Resets { get; init; }

    /// <summary>Completes when the first byte of a call has arrived.</summary>
    public Task Called => _called.Task;

    /// <summary>Completes when the client or this peer has closed the connection.</summary>
    public Task Closed { get; }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Closed.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        using var client = await _listener.AcceptTcpClientAsync(_stop.Token);
        await using var stream = client.GetStream();
        await Preamble.AcceptAsync(
            stream, [PreambleProtocol.Peer], PeerPair.ServerIdentity, _ => { }, Wait.Limit, TimeProvider.System, _stop.Token);
        if (BreaksWhenSentTo)
        {
            // No other connection is accepted after this one.
            _listener.Stop();
            await stream.ReadAtLeastAsync(new byte[1], 1, cancellationToken: _stop.Token);
            if (Resets) client.LingerState = new(true, 0);
            return;
        }

        if (await stream.ReadAsync(new byte[1], _stop.Token) > 0) _called.SetResult();
        await stream.CopyToAsync(Stream.Null, _stop.Token);
    }
}
