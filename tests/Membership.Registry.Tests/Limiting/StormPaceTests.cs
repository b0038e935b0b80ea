using System.IO.Pipelines;
using Membership.Registry.Admission;
using Membership.Web.Http;
using Microsoft.AspNetCore.Connections.Features;

namespace Membership.Registry.Tests.Limiting;

/// <summary>The rules that bound the work which a large fleet causes for a host.</summary>
public sealed class StormPaceTests
{
    [Fact]
    public async Task Begun_handshakes_take_one_place_in_the_pool_and_finish_before_new_ones_begin()
    {
        var (pool, order) = (new Queue<IThreadPoolWorkItem>(), new List<string>());
        var queue = new HandshakeQueue(inOrderMax: TimeSpan.MaxValue) { Schedule = pool.Enqueue };
        Pipe[] sockets = [.. Enumerable.Range(0, 100).Select(_ => new Pipe(new(readerScheduler: PipeScheduler.Inline, useSynchronizationContext: false)))];
        foreach (var socket in sockets) await socket.Writer.WriteAsync("hello"u8.ToArray());
        Task[] handshakes = [.. sockets.Select(socket => ShakeHandsAsync(new(new Transport(socket.Reader, socket.Writer), queue)))];
        queue.OnCompleted(() => order.Add("new"));

        // Without the test's synchronization context, each step runs within the write or turn that causes it.
        await Task.Run(async () =>
        {
            foreach (var socket in sockets) await socket.Writer.WriteAsync("finished"u8.ToArray());
            Assert.Equal((0, 1), (order.Count, pool.Count));
            while (pool.TryDequeue(out var turn)) turn.Execute();
        });

        await Task.WhenAll(handshakes);
        Assert.Equal([.. sockets.Select(_ => "finished"), "new"], order);

        async Task ShakeHandsAsync(HandshakePipe pipe)
        {
            pipe.AdvanceTo((await pipe.ReadAsync().ConfigureAwait(false)).Buffer.End);
            await pipe.ReadAsync().ConfigureAwait(false);
            order.Add("finished");
        }
    }

    [Fact]
    public void A_connection_is_woken_every_ten_seconds_only_while_it_carries_a_stream()
    {
        var (server, wakeUps) = (new Heartbeat(), 0);
        var heartbeat = new StreamHeartbeat(server);
        heartbeat.OnHeartbeat(_ => wakeUps++, this);
        Assert.Equal(30, WakeUpsIn(30));
        heartbeat.BeginStream();
        Assert.Equal(3, WakeUpsIn(30));
        heartbeat.EndStream();
        Assert.Equal(30, WakeUpsIn(30));

        int WakeUpsIn(int seconds)
        {
            wakeUps = 0;
            for (var second = 0; second < seconds; second++) server.Beat!();
            return wakeUps;
        }
    }

    [Fact]
    public void A_host_that_cannot_serve_closes_all_old_connections_but_few_new_ones_per_second()
    {
        var time = new FakeTimeProvider();
        var (pace, old) = (new ClosingPace(time), time.GetTimestamp());
        time.Advance(ClosingPace.KeptMax);
        var recent = time.GetTimestamp();

        Assert.Equal([ClosingPace.NewPerSecond, 5_000], [Close(recent), Close(old)]);
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(ClosingPace.NewPerSecond, Close(recent));

        int Close(long openedAt) => Enumerable.Range(0, 5_000).Count(_ => pace.MayClose(openedAt));
    }

    private sealed record Transport(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    private sealed class Heartbeat : IConnectionHeartbeatFeature
    {
        public Action? Beat { get; private set; }

        public void OnHeartbeat(Action<object> action, object state) => Beat = () => action(state);
    }
}
