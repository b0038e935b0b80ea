using System.Net;
using System.Net.Sockets;
using Membership.Cluster.Tests.Support;
using Membership.Replication.Transport;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Membership.Cluster.Tests.Transport;

/// <summary>The sockets between replicas: the addresses that they serve, and the end of connections to a machine that has disappeared.</summary>
public sealed class SocketTests
{
    private const int TcpLevel = 6;
    private const int TcpUserTimeout = 18;
    private static readonly TimeSpan Limit = Wait.Limit;

    [Fact]
    public async Task Both_ends_of_a_Raft_connection_notice_when_the_other_disappears()
    {
        await using var listener = await ListenAsync();
        using var ballot = new Ballot("b", () => 3, () => Limit, TimeProvider.System);
        await using var factory = NewFactory(ballot);
        await using var near = await factory.ConnectAsync(listener.EndPoint);
        await using var far = await listener.AcceptAsync();
        AssertEndsWhenSilent(near);
        AssertEndsWhenSilent(far!);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    public async Task A_vote_or_pre_vote_reaches_a_voter_that_has_restarted(byte type)
    {
        await using var listener = await ListenAsync();
        using var ballot = new Ballot("b", () => 3, () => Limit, TimeProvider.System);
        await using var factory = NewFactory(ballot);
        await using var near = await factory.ConnectAsync(listener.EndPoint);
        var (requests, answers) = (near.Transport.Output, near.Transport.Input);
        await (await listener.AcceptAsync())!.DisposeAsync();
        Assert.True(SocketOf(near).Poll(Limit, SelectMode.SelectRead));

        await requests.WriteAsync(new[] { type });
        await using var far = await listener.AcceptAsync().AsTask().WaitAsync(Limit);
        Assert.Equal(type, (await far!.Transport.Input.ReadAsync()).Buffer.FirstSpan[0]);
        await far.Transport.Output.WriteAsync(new byte[9]);
        Assert.Equal(9, (await answers.ReadAtLeastAsync(9)).Buffer.Length);
    }

    [Fact]
    public async Task The_end_of_a_connection_within_a_request_is_an_error()
    {
        await using var listener = await ListenAsync();
        using var ballot = new Ballot("b", () => 3, () => Limit, TimeProvider.System);
        await using var factory = NewFactory(ballot);
        await using var near = await factory.ConnectAsync(listener.EndPoint);
        await using var far = await listener.AcceptAsync();
        await near.Transport.Output.WriteAsync(new byte[] { 2 });
        var requests = far!.Transport.Input;
        requests.AdvanceTo((await requests.ReadAsync()).Buffer.End);
        SocketOf(near).Shutdown(SocketShutdown.Send);
        await Assert.ThrowsAsync<ConnectionResetException>(async () => await requests.ReadAsync());
    }

    [FactNeeding(Needs.IPv6)]
    public async Task A_peer_port_on_all_IPv6_addresses_also_serves_IPv4()
    {
        await using var pair = new PeerPair(endPoint: new(IPAddress.IPv6Any, 0));
        foreach (var address in new[] { IPAddress.Loopback, IPAddress.IPv6Loopback })
        {
            await using var client = new PeerClient(new("r1", new IPEndPoint(address, pair.Server.EndPoint.Port)), PeerPair.ClientIdentity);
            await client.GetClockAsync();
        }
    }

    [Fact]
    public async Task A_peer_that_needs_seconds_for_its_handshake_is_accepted()
    {
        var time = new FakeTimeProvider();
        await using var pair = new PeerPair(time: time);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(pair.Server.EndPoint);
        await Wait.UntilAsync(() => pair.Server.ConnectionCount == 1, "the connection");

        // By the end of another call, the server has begun to wait for the first connection's preamble.
        await pair.NewClient().GetClockAsync();
        time.Advance(TimeSpan.FromSeconds(9));
        await using var stream = new NetworkStream(socket);
        var answered = await Preamble.ConnectAsync(
            stream, PreambleProtocol.Peer, PeerPair.ClientIdentity, "r1", TimeSpan.FromSeconds(10), TimeProvider.System, CancellationToken.None);
        Assert.Equal(PeerPair.ServerIdentity, answered);
    }

    private static ValueTask<IConnectionListener> ListenAsync() =>
        new RaftListenerFactory(
            TcpNetwork.Instance, new(IPAddress.Loopback, 0), new(PeerPair.ServerIdentity, null, _ => null, TimeProvider.System), TimeProvider.System,
            NullLoggerFactory.Instance).BindAsync(new IPEndPoint(0, 0));

    private static RaftConnectionFactory NewFactory(Ballot ballot) =>
        new(TcpNetwork.Instance, new(PeerPair.ClientIdentity, null, _ => PeerPair.ServerIdentity.ReplicaId, TimeProvider.System), _ => false,
            () => Limit, ballot, TimeProvider.System, NullLoggerFactory.Instance);

    private static Socket SocketOf(ConnectionContext connection) => ((TcpConnection)((RaftConnection)connection).Connection).Socket;

    private static void AssertEndsWhenSilent(ConnectionContext connection)
    {
        var socket = SocketOf(connection);
        Assert.Equal(1, socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive));
        Assert.InRange((int)socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime)!, 1, 30);

        // Only Linux needs a second limit.
        if (!OperatingSystem.IsLinux()) return;
        var limit = new byte[4];
        socket.GetRawSocketOption(TcpLevel, TcpUserTimeout, limit);
        Assert.InRange(BitConverter.ToInt32(limit), 1, 60_000);
    }
}
