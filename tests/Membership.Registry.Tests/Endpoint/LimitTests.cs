using Membership.Registry.Admission;
using Membership.Registry.Wire;

namespace Membership.Registry.Tests.Endpoint;

public sealed class LimitTests
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task An_idle_connection_is_closed_unless_it_waits_for_an_answer()
    {
        await using var server = await TestServer.StartAsync(Options with { IdleTimeout = TimeSpan.FromSeconds(1) }, _time);
        using var idle = await server.ConnectAsync();
        using var half = await server.ConnectAsync();
        using var waiting = await server.ConnectAsync();
        server.Handlers.Hold("rename_network");
        await half.SendAsync(RawClient.Frame(Json.Status(1)).AsMemory(0, 10));
        await waiting.SendAsync(Json.Rename(1));
        await Wait.UntilAsync(() => server.Handlers.Running == 1 && server.Server.ConnectionCount == 3, "the connections and the request");
        Assert.Null(await _time.RunUntilAsync(idle.ReceiveAsync(), Step));
        Assert.Null(await _time.RunUntilAsync(half.ReceiveAsync(), Step));
        server.Handlers.Release("rename_network");
        Assert.Equal(1u, (await waiting.AnswerAsync()).Revision);
        Assert.Null(await _time.RunUntilAsync(waiting.ReceiveAsync(), Step));
        await Wait.UntilAsync(() => server.Server is { ConnectionCount: 0, BufferedBytes: 0 }, "all to be gone");
    }

    [Fact]
    public async Task Ended_connections_do_not_stop_the_timeout_checks()
    {
        var options = Options with { IdleTimeout = TimeSpan.FromMilliseconds(800), StallTimeout = TimeSpan.FromMilliseconds(100) };
        await using var server = await TestServer.StartAsync(options, _time);
        for (var i = 0; i < 20; i++) await server.AssertServesAsync();
        using var first = await server.ConnectAsync();
        Assert.Null(await _time.RunUntilAsync(first.ReceiveAsync(), Step));
        using var second = await server.ConnectAsync();
        Assert.Null(await _time.RunUntilAsync(second.ReceiveAsync(), Step));
    }

    [Fact]
    public async Task A_client_that_does_not_read_is_disconnected_and_its_memory_released()
    {
        await using var server = await TestServer.StartAsync(
            Options with { StallTimeout = TimeSpan.FromMilliseconds(500), IdleTimeout = TimeSpan.FromDays(1) }, _time);
        using var good = await server.ConnectAsync();
        using var slow = await server.ConnectAsync(receiveBytes: 4096);
        server.Handlers.Padding = 2_000_000;
        for (var i = 0; i < 40; i++) await slow.SendAsync(Json.Status(i));
        await Wait.UntilAsync(() => server.Server.BufferedBytes > 2_000_000, "answers to be held");
        await _time.RunUntilAsync(() => server.Server.ConnectionCount == 1, Step, "the slow one to be cut off");
        await Wait.UntilAsync(() => server.Server.BufferedBytes == 0, "its memory to be free");
        Assert.InRange(await slow.DrainAsync(), 0, 39 * 2_000_000);
        server.Handlers.Padding = 0;
        Assert.Equal(5u, (await good.AskAsync(Json.Status(5))).Revision);
    }

    [Fact]
    public async Task A_client_that_reads_slowly_receives_a_large_answer()
    {
        await using var server = await TestServer.StartAsync(time: _time);
        using var client = await server.ConnectAsync(receiveBytes: 4096);
        server.Handlers.Padding = 4_000_000;
        Assert.Equal(4_000_000, (await client.AskAsync(Json.Status(1))).Text("padding")!.Length);
    }

    [Fact]
    public async Task A_connection_beyond_the_limit_receives_overloaded()
    {
        await using var server = await TestServer.StartAsync(Options with { ConnectionsMax = 2, StallTimeout = Wait.Limit });
        using (var first = await server.ConnectAsync())
        using (var second = await server.ConnectAsync())
        {
            Assert.Equal(1u, (await first.AskAsync(Json.Status(1))).Revision);
            Assert.Equal(2u, (await second.AskAsync(Json.Status(2))).Revision);
            using var third = await server.ConnectAsync();
            Assert.Equal(Code.Overloaded, (await third.AnswerAsync()).Code);
            Assert.Null(await third.ReceiveAsync());
            Assert.Equal(3u, (await first.AskAsync(Json.Status(3))).Revision);
        }

        await Wait.UntilAsync(() => server.Server.ConnectionCount == 0, "both to be gone");
        await server.AssertServesAsync();
    }

    [Fact]
    public async Task Unauthenticated_clients_cannot_use_the_memory_of_authenticated_ones()
    {
        await using var server = await TestServer.StartAsync(Options with { UnansweredBytesMax = 400_000 });
        using var known = await server.ConnectAsync();
        await known.AskAsync("""{"type":"status","admin_token":"t"}""");
        using var stranger = await server.ConnectAsync();
        var frame = RawClient.Frame(Json.Padded(150_000));
        await stranger.SendAsync(frame.AsMemory(0, 149_000));
        await Wait.UntilAsync(() => server.Server.BufferedBytes > 140_000, "a part of the frame");

        using var second = await server.ConnectAsync();
        await second.SendAsync(frame.AsMemory(0, 140_000));
        Assert.Equal(Code.Overloaded, (await second.AnswerAsync()).Code);
        Assert.Equal("status_ok", (await known.AskAsync(Json.Padded(150_000))).Type);
        await stranger.SendAsync(frame.AsMemory(149_000));
        Assert.Equal("status_ok", (await stranger.AnswerAsync()).Type);
        await Wait.UntilAsync(() => server.Server.BufferedBytes == 0, "the room to be free");
    }

    [Fact]
    public async Task A_frame_beyond_the_memory_limit_is_refused_and_the_connection_continues()
    {
        await using var server = await TestServer.StartAsync(Options with { UnansweredBytesMax = 2_000 });
        using var client = await server.ConnectAsync();
        server.Handlers.Hold("list_networks");
        await client.SendAsync(Json.ListNetworks(1));
        await Wait.UntilAsync(() => server.Handlers.Running == 1, "the query");
        await client.SendAsync(Json.Padded(990));
        await client.SendAsync(Json.Status(3));
        await Wait.UntilAsync(() => server.Handlers.Begun.Contains(Json.Status(3)), "the small one");
        server.Handlers.Release("list_networks");
        Assert.Equal(1u, (await client.AnswerAsync()).Revision);
        Assert.Equal(Code.Overloaded, (await client.AnswerAsync()).Code);
        Assert.Equal(3u, (await client.AnswerAsync()).Revision);
        Assert.Equal("status_ok", (await client.AskAsync(Json.Padded(990))).Type);
    }

    private static WireOptions Options => new() { EndPoint = TestServer.Loopback };
}
