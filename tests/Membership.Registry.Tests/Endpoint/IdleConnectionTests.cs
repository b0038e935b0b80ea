using Membership.Registry.Wire;

namespace Membership.Registry.Tests.Endpoint;

/// <summary>
/// Opens 4000 idle connections, one for each node of a large cluster. They come from one address in another process. The limits for one address have their
/// defaults.
/// </summary>
/// <remarks>The memory is measured for the whole process, so no other test runs at the same time.</remarks>
[Collection(nameof(IdleConnectionTests))]
[CollectionDefinition(nameof(IdleConnectionTests), DisableParallelization = true)]
[Trait("Category", "Extended")]
public sealed class IdleConnectionTests
{
    private const int Many = 4_000;
    private const long BytesEachMax = 32 * 1024;

    private readonly FakeTimeProvider _time = new();

    [Trait("Category", "Slow")]
    [Fact]
    public async Task Idle_connections_use_little_memory_and_do_not_disturb_others()
    {
        await using var server = await TestServer.StartAsync(new() { EndPoint = TestServer.Loopback, ConnectionsMax = Many + 1 }, _time);
        await server.AssertServesAsync();
        var before = SettledMemory();
        using var idle = await IdleClients.StartAsync(server.Server.EndPoint, Many);
        await Wait.UntilAsync(() => server.Server.ConnectionCount == Many, "all connections");
        Assert.True(SettledMemory() - before <= Many * BytesEachMax, "an idle connection costs too much");

        using var client = await server.ConnectAsync();
        for (var i = 0u; i < 100; i++) Assert.Equal(i, (await client.AskAsync(Json.Status((int)i))).Revision);
        using (var beyond = await server.ConnectAsync()) Assert.Equal(Code.Overloaded, (await beyond.AnswerAsync()).Code);

        await idle.KillAsync();
        await Wait.UntilAsync(() => server.Server is { ConnectionCount: 1, BufferedBytes: 0 }, "those of the process to be gone");
        using var again = await IdleClients.StartAsync(server.Server.EndPoint, Many);
        await Wait.UntilAsync(() => server.Server.ConnectionCount == Many + 1, "all connections of another process");
        Assert.Equal(7u, (await client.AskAsync(Json.Status(7))).Revision);
    }

    [Fact]
    public async Task Idle_connections_are_ended_by_the_server()
    {
        await using var server = await TestServer.StartAsync(
            new() { EndPoint = TestServer.Loopback, ConnectionsMax = Many, IdleTimeout = TimeSpan.FromSeconds(3) }, _time);
        using var idle = await IdleClients.StartAsync(server.Server.EndPoint, Many);
        await Wait.UntilAsync(() => server.Server.ConnectionCount == Many, "all connections");
        var ended = idle.WaitForEndAsync();
        await _time.RunUntilEndedAsync(ended, step: TimeSpan.FromSeconds(1));
        await ended;
        await Wait.UntilAsync(() => server.Server is { ConnectionCount: 0, BufferedBytes: 0 }, "all to be gone");
        await server.AssertServesAsync();
    }

    // Waits until finalizers have released the objects of earlier tests, which would distort the measurement.
    private static long SettledMemory()
    {
        var memory = long.MaxValue;
        for (var now = GC.GetTotalMemory(forceFullCollection: true); now < memory - Many; now = GC.GetTotalMemory(forceFullCollection: true))
        {
            memory = now;
            GC.WaitForPendingFinalizers();
        }

        return memory;
    }
}
