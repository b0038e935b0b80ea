using System.Net;
using System.Net.Sockets;
using Membership.Replication.Transport;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Membership.Cluster.Tests.Support;

/// <summary>The network in memory behaves as TCP does, and has the faults that a test asks for.</summary>
public sealed class MemoryNetworkTests
{
    private static readonly IPEndPoint AnyPort = new(IPAddress.Loopback, 0);
    private readonly MemoryNetwork _memory = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Bytes_arrive_in_order_before_the_end_of_the_stream(bool isTcp)
    {
        using var listener = NetworkOf("b", isTcp).Listen(AnyPort);
        using var near = await NetworkOf("a", isTcp).ConnectAsync(listener.EndPoint, default);
        using var far = await listener.AcceptAsync(default);
        var (sent, received) = (new byte[2 << 20], new byte[(2 << 20) + 1]);
        new Random(1).NextBytes(sent);
        await using var input = far.OpenStream();
        var reading = input.ReadAtLeastAsync(received, received.Length, throwOnEndOfStream: false);
        await using (var stream = near.OpenStream()) await stream.WriteAsync(sent);
        Assert.Equal(sent.Length, await reading);
        Assert.True(sent.AsSpan().SequenceEqual(received.AsSpan(0, sent.Length)));
        Assert.True(far.IsClosed);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_port_has_one_listener_and_a_port_without_one_refuses(bool isTcp)
    {
        var network = NetworkOf("a", isTcp);
        using var listener = network.Listen(AnyPort);
        Assert.Equal(SocketError.AddressAlreadyInUse, Assert.Throws<SocketException>(() => network.Listen(listener.EndPoint)).SocketErrorCode);
        using var closed = new ClosedPort();
        var refused = await Assert.ThrowsAsync<SocketException>(() => network.ConnectAsync(closed.EndPoint, default).AsTask());
        Assert.Equal(SocketError.ConnectionRefused, refused.SocketErrorCode);
    }

    [Fact]
    public async Task A_cut_holds_one_direction_back_until_it_is_mended()
    {
        var (near, far) = MemoryConnection.Pair(new("a", "b", Traffic.Raft), _memory.Links);
        _memory.Links.Cut("a", "b");
        _memory.Links.Isolate("a", Traffic.Peers);
        await near.WriteAsync(new byte[1]);
        await far.WriteAsync(new byte[1]);
        var held = far.ReadAsync(new byte[1]);
        Assert.Equal(1, await near.ReadAsync(new byte[1]));
        Assert.False(held.IsCompleted);
        _memory.Links.Mend();
        Assert.Equal(1, await held);
    }

    [Fact]
    public async Task Delay_and_rate_add_up()
    {
        var links = new LinkFaults(new LeapingClock());
        var (near, far) = MemoryConnection.Pair(new("a", "b", Traffic.Raft), links);
        links.Delay(TimeSpan.FromMilliseconds(100));
        links.Throttle("b", bytesPerSecond: 1_000_000);
        var began = links.Time.GetTimestamp();
        await near.WriteAsync(new byte[100_000]);
        await far.ReadExactlyAsync(new byte[100_000]);

        // A rate skips a last wait of up to 4 ms.
        Assert.InRange(links.Time.GetElapsedTime(began).TotalMilliseconds, 196, 200);
    }

    private IReplicaNetwork NetworkOf(string replica, bool isTcp) => isTcp ? TcpNetwork.Instance : _memory.For(replica);

    /// <summary>Moves to the end of each timer at once. So the clock shows the sum of all waits.</summary>
    private sealed class LeapingClock : FakeTimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            Advance(dueTime);
            return timer;
        }
    }
}
