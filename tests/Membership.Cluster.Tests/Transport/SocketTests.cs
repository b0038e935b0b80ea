using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Membership.Cluster.Tests.Support;
using Membership.Replication.Transport;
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

    private readonly Channel<RaftConnection> _accepted = Channel.CreateUnbounded<RaftConnection>();

    [Fact]
    public async Task Both_ends_of_a_Raft_connection_notice_when_the_other_disappears()
    {
        await using var listener = Listen();

        using var near = await TcpNetwork.Instance.ConnectAsync(listener.EndPoint, CancellationToken.None);
        await using var verified = await ClientHandshake().ConnectAsync(near, listener.EndPoint, CancellationToken.None);
        var far = await _accepted.Reader.ReadAsync();

        AssertEndsWhenSilent(near);
        AssertEndsWhenSilent(far.Connection);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    [InlineData(7)]
    public async Task A_request_reaches_a_voter_that_has_restarted(byte kind)
    {
        await using var listener = Listen();
        var network = new WatchedNetwork();
        await using var client = new RaftClient(listener.EndPoint, network, ClientHandshake(), () => Limit, TimeProvider.System, NullLogger.Instance);
        var request = new RaftRequest((RaftRequestKind)kind, default, 3, default);

        for (var start = 0; start < 2; start++)
        {
            var asking = client.CallAsync(request, CancellationToken.None, CancellationToken.None);
            await using (var far = await _accepted.Reader.ReadAsync().AsTask().WaitAsync(Limit))
            {
                var reader = new RaftReader(far.Stream);
                Assert.True(await reader.WaitAsync(CancellationToken.None));
                Assert.Equal(request, await reader.ReadAsync(CancellationToken.None));
                await far.AnswerAsync(request.Kind, new(3, RaftAnswer.Granted), CancellationToken.None);
                Assert.Equal(new(3, RaftAnswer.Granted), await asking);
            }

            await Wait.UntilAsync(() => network.Last!.IsClosed, "the end of the connection to arrive");
        }
    }

    [FactNeeding(Needs.IPv6)]
    public async Task A_peer_port_on_all_IPv6_addresses_also_serves_IPv4()
    {
        await using var pair = new PeerPair(endPoint: new(IPAddress.IPv6Any, 0));
        foreach (var address in new[] { IPAddress.Loopback, IPAddress.IPv6Loopback })
        {
            var endPoint = new IPEndPoint(address, pair.Server.EndPoint.Port);
            await using var client = new PeerClient(new("r1", endPoint), PeerPair.ClientIdentity, options: PeerPair.Patient);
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
            stream, PreambleProtocol.Peer, PeerPair.ClientIdentity, "r1", Limit, TimeProvider.System, CancellationToken.None);
        Assert.Equal(PeerPair.ServerIdentity, answered);
    }

    private RaftListener Listen() => new(
        new(PeerPair.ServerIdentity, null, PeerPair.Patient, _ => CallerRank.Member, TimeProvider.System, NullLogger.Instance),
        TcpNetwork.Instance.Listen(new(IPAddress.Loopback, 0)),
        new(PeerPair.ServerIdentity, null, _ => null, TimeProvider.System),
        (connection, stop) => _accepted.Writer.TryWrite(connection) ? Task.Delay(Timeout.Infinite, stop) : Task.CompletedTask,
        TimeProvider.System,
        NullLogger.Instance);

    private static RaftHandshake ClientHandshake() => new(PeerPair.ClientIdentity, null, _ => PeerPair.ServerIdentity.ReplicaId, TimeProvider.System);

    private static void AssertEndsWhenSilent(INetworkConnection connection)
    {
        var socket = ((TcpConnection)connection).Socket;
        Assert.NotEqual(0, (int)socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive)!);
        Assert.InRange((int)socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime)!, 1, 30);

        // Only Linux needs a second limit.
        if (!OperatingSystem.IsLinux()) return;
        var limit = new byte[4];
        socket.GetRawSocketOption(TcpLevel, TcpUserTimeout, limit);
        Assert.InRange(BitConverter.ToInt32(limit), 1, 60_000);
    }

    private sealed class WatchedNetwork : IReplicaNetwork
    {
        public INetworkConnection? Last { get; private set; }

        public INetworkListener Listen(IPEndPoint endPoint) => TcpNetwork.Instance.Listen(endPoint);

        public async ValueTask<INetworkConnection> ConnectAsync(EndPoint to, CancellationToken token) => Last = await TcpNetwork.Instance.ConnectAsync(to, token);
    }
}
