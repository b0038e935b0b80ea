using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using System.Runtime.CompilerServices;
using Membership.Client;
using Membership.Registry.Admission;
using Membership.Registry.Tests.Handlers;
using Microsoft.AspNetCore.Connections;

namespace Membership.Registry.Tests.Limiting;

/// <summary>New connections begin one at a time, so that a crowd of them never fills the queue of the thread pool.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class HandshakeQueueTests(SharedReplica shared)
{
    private static readonly TimeSpan LongWait = TimeSpan.FromSeconds(1.1);

    private readonly FakeTimeProvider _time = new();
    private readonly ConcurrentQueue<IThreadPoolWorkItem> _pool = [];

    public static TheoryData<string> Entrances => LimitTableTests.Entrances;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_crowd_has_one_place_in_the_queue_of_the_pool_and_passes_in_order(bool areHandshakes)
    {
        const int Crowd = 5_000;
        INotifyCompletion queue = areHandshakes ? Control(NewLimits(), Entrance.Api) : new ResumeQueue { Schedule = _pool.Enqueue };
        var passed = new List<int>();
        foreach (var number in Enumerable.Range(0, Crowd)) queue.OnCompleted(() => passed.Add(number));

        for (var turn = 0; turn < Crowd; turn++)
        {
            Assert.Equal((turn, 1), (passed.Count, _pool.Count));
            RunTurn();
        }

        Assert.Equal(Enumerable.Range(0, Crowd), passed);
        Assert.Empty(_pool);
    }

    // After a burst, as many arrive as can pass. If the newest went first, the burst would never get its turn.
    [Theory]
    [InlineData(0.5)]
    [InlineData(2)]
    [InlineData(8)]
    public void A_backlog_of_a_few_seconds_delays_callers_but_none_gives_up(double seconds)
    {
        var (queue, turn) = (Control(NewLimits(), Entrance.Api), TimeSpan.FromMilliseconds(50));
        var (backlog, waits) = (TimeSpan.FromSeconds(seconds), new List<TimeSpan>());
        for (var caller = 0; caller < backlog / turn; caller++) Arrive();
        for (var i = 0; i < 1_000; i++)
        {
            _time.Advance(turn);
            RunTurn();
            Arrive();
        }

        Assert.Equal(backlog, waits.Max());

        void Arrive()
        {
            var arrivedAt = _time.GetTimestamp();
            queue.OnCompleted(() => waits.Add(_time.GetElapsedTime(arrivedAt)));
        }
    }

    // Twice as many arrive as can pass. In order, each would soon start with no time left, and the host would serve nobody.
    [Theory]
    [InlineData(Entrance.Tcp)]
    [InlineData(Entrance.Api)]
    public void Under_lasting_overload_callers_either_start_within_half_of_their_timeout_or_give_up(string name)
    {
        var (queue, turn) = (Control(NewLimits(), name), TimeSpan.FromMilliseconds(50));
        var timeout = name == Entrance.Tcp ? new MembershipClientOptions { Cluster = "any", Replicas = [] }.ConnectLimit : HostRoutes.ResponseMax;
        var waits = new List<TimeSpan>();
        for (var i = 0; i < 1_000; i++)
        {
            var arrivedAt = _time.GetTimestamp();
            for (var caller = 0; caller < 2; caller++) queue.OnCompleted(() => waits.Add(_time.GetElapsedTime(arrivedAt)));
            _time.Advance(turn);

            // Giving up takes no time.
            do RunTurn();
            while (waits[^1] >= queue.WaitMax);
        }

        Assert.Equal(1_000, waits.Count(wait => wait <= timeout / 2));
        Assert.InRange(waits.Max(), queue.WaitMax, queue.WaitMax + turn);
    }

    [Fact]
    public void No_more_handshakes_run_than_the_limit_but_later_steps_pass()
    {
        var queue = new HandshakeQueue(inOrderMax: TimeSpan.MaxValue) { Schedule = _pool.Enqueue, Time = _time, RunningMax = 1 };
        var steps = new List<string>();
        queue.OnCompleted(() =>
        {
            Assert.Empty(_pool);
            queue.Ahead.OnCompleted(() => steps.Add("a later step"));
            RunTurn();
            Assert.Empty(_pool);
            steps.Add("the first");
        });
        queue.OnCompleted(() => steps.Add("the second"));

        RunTurn();
        RunTurn();

        Assert.Equal(["a later step", "the first", "the second"], steps);
    }

    [Fact]
    public async Task Handshakes_that_block_give_up_their_places()
    {
        const int Blocked = 3;
        var queue = new HandshakeQueue(inOrderMax: TimeSpan.MaxValue) { Time = _time, RunningMax = 1 };
        var release = new TaskCompletionSource();
        var starts = new ConcurrentQueue<DateTimeOffset>();
        for (var caller = 0; caller < Blocked; caller++) queue.OnCompleted(Block);

        await _time.RunUntilAsync(() => starts.Count == Blocked, TimeSpan.FromMilliseconds(50), "each handshake to begin");
        release.SetResult();

        Assert.True(starts.Last() - _time.Start >= TimeSpan.FromMilliseconds(500));

        void Block()
        {
            starts.Enqueue(_time.GetUtcNow());
            release.Task.Wait(2 * Wait.Limit);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_caller_passes_while_the_one_before_it_still_runs(bool arrivesEarly)
    {
        var queue = new HandshakeQueue(inOrderMax: TimeSpan.MaxValue) { Schedule = _pool.Enqueue, RunningMax = 2 };
        var steps = new List<string>();
        queue.OnCompleted(() =>
        {
            if (!arrivesEarly) Arrive();
            RunTurn();
            steps.Add("the first has ended");
        });
        if (arrivesEarly) Arrive();

        RunTurn();

        Assert.Equal(["the second has passed", "the first has ended"], steps);

        void Arrive() => queue.OnCompleted(() => steps.Add("the second has passed"));
    }

    [Theory]
    [MemberData(nameof(Entrances))]
    public async Task A_new_connection_waits_for_its_turn_at_every_entrance(string name)
    {
        await using var entrance = await Entrance.StartAsync(name, shared.Host, new() { EndPoint = new(IPAddress.Loopback, 0) });
        var arrivals = ArrivalsOf(entrance.Server.Services.Limits.Sources, name);
        arrivals.Schedule = _pool.Enqueue;
        using var client = await entrance.ConnectAsync();
        var answer = client.AskAsync(entrance.Small());
        await Wait.UntilAsync(() => answer.IsCompleted || !_pool.IsEmpty, "a turn or an answer");
        Assert.False(answer.IsCompleted);

        // The request may arrive after the first turn, and then needs another.
        arrivals.Schedule = turn => ThreadPool.UnsafeQueueUserWorkItem(turn, preferLocal: false);
        await Task.Run(RunTurn);

        Assert.Equal(Code.Ok, await answer);
    }

    [Theory]
    [InlineData(Entrance.Tcp)]
    [InlineData(Entrance.Api)]
    public async Task A_connection_that_has_waited_too_long_is_closed_unread(string name)
    {
        await using var entrance = await Entrance.StartAsync(name, shared.Host, new() { EndPoint = new(IPAddress.Loopback, 0) });
        var sources = entrance.Server.Services.Limits.Sources;
        ArrivalsOf(sources, name).WaitMax = TimeSpan.Zero;
        using var late = await entrance.ConnectAsync();
        Assert.Null(await late.AskAsync(entrance.Small()));
        await Wait.UntilAsync(() => sources.Connections == 0, "its place to be free");

        ArrivalsOf(sources, name).WaitMax = Wait.Limit;
        using var prompt = await entrance.ConnectAsync();
        Assert.Equal(Code.Ok, await prompt.AskAsync(entrance.Small()));
    }

    // The client shuts down its side after its request, and so could still see a response. The port measures the wait in real time.
    [Theory]
    [InlineData(Entrance.Tcp)]
    [InlineData(Entrance.Api)]
    public async Task A_connection_whose_client_has_left_during_a_long_wait_is_aborted(string name)
    {
        await using var entrance = await Entrance.StartAsync(name, shared.Host, new() { EndPoint = new(IPAddress.Loopback, 0) });
        var sources = entrance.Server.Services.Limits.Sources;
        var arrivals = ArrivalsOf(sources, name);
        (arrivals.Schedule, arrivals.WaitMax) = (_pool.Enqueue, Wait.Limit);
        using var client = await entrance.ConnectAsync();
        await client.SendAsync(entrance.Small());
        client.EndSending();
        await Wait.UntilAsync(() => !_pool.IsEmpty, "the wait");
        await Task.Delay(LongWait);

        await Task.Run(RunTurn);

        Assert.Null(await client.ReceiveAsync());
        await Wait.UntilAsync(() => sources.Connections == 0, "its place to be free");
    }

    [Fact]
    public async Task After_a_long_wait_only_a_client_that_is_still_there_gets_its_turn()
    {
        var sources = NewLimits();
        var admission = new ConnectionAdmission(sources, Control(sources, Entrance.Api));

        // Abort uses these contexts later, in the pool, so they are not disposed.
        DefaultConnectionContext gone = new() { ConnectionClosed = new(canceled: true) }, patient = new();
        patient.Transport = new ClosedTransport();
        Task<bool>[] turns = [admission.WaitToStartAsync(gone).AsTask(), admission.WaitToStartAsync(patient).AsTask()];
        _time.Advance(LongWait);

        RunTurn();
        RunTurn();

        var admitted = await Task.WhenAll(turns);
        Assert.Equal([false, true], admitted);
        Assert.True(sources.Overload.IsRaised);
    }

    private static HandshakeQueue ArrivalsOf(SourceLimits sources, string entrance) => entrance == Entrance.Tcp ? sources.TcpHandshakes : sources.WebHandshakes;

    private SourceLimits NewLimits() => new(new() { EndPoint = new(IPAddress.Loopback, 0) }) { Overload = new(_time) };

    private HandshakeQueue Control(SourceLimits sources, string entrance)
    {
        var arrivals = ArrivalsOf(sources, entrance);
        (arrivals.Schedule, arrivals.Time) = (_pool.Enqueue, _time);
        return arrivals;
    }

    private void RunTurn()
    {
        Assert.True(_pool.TryDequeue(out var turn));
        turn.Execute();
    }

    private sealed class ClosedTransport : IDuplexPipe
    {
        public PipeReader Input { get; } = PipeReader.Create(Stream.Null);

        public PipeWriter Output { get; } = PipeWriter.Create(Stream.Null);
    }
}
