using System.Net;
using Membership.Registry.Admission;
using Membership.Registry.Handling;
using Membership.Replication.Overload;
using Membership.Replication.Telemetry;

namespace Membership.Registry.Tests.Limiting;

/// <summary>A queue with one permit, in virtual time.</summary>
public sealed class LoadShedderTests
{
    private static readonly TimeSpan RetryMax = TimeSpan.FromMinutes(1);

    private readonly FakeTimeProvider _time = new();
    private readonly LoadShedder _queue;
    private int _reports;

    public LoadShedderTests() => _queue = new(permits: 1, RetryMax, _time, () => Interlocked.Increment(ref _reports)) { Overload = new(_time) };

    [Fact]
    public async Task A_burst_that_takes_a_few_seconds_is_served_in_order()
    {
        foreach (var request in Enter(5_000)) await ServeAsync(request, TimeSpan.FromMilliseconds(1));

        Assert.Equal((0, 0, 0), (_reports, _queue.Queued, _queue.Running));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(30)]
    public async Task Under_lasting_overload_the_queue_holds_only_what_can_start_in_time(int serviceMs)
    {
        var service = TimeSpan.FromMilliseconds(serviceMs);
        var waiting = new Queue<Task<Permit>>(Enter(2));
        for (var passed = TimeSpan.Zero; passed < 2 * LoadShedder.QueueTimeout; passed += service)
        {
            await waiting.Peek();
            foreach (var request in Enter(2).Where(request => !request.IsCompleted)) waiting.Enqueue(request);
            await ServeAsync(waiting.Dequeue(), service);
        }

        Assert.InRange(_queue.Queued * service, 0.9 * LoadShedder.WaitMax, 1.1 * LoadShedder.WaitMax);
    }

    [Fact]
    public void A_stall_rejects_nothing_while_the_queue_is_short()
    {
        var queue = new LoadShedder(permits: 64, RetryMax, _time, () => _reports++);
        for (var i = 0; i < 300; i++)
        {
            _ = queue.EnterAsync(int.MaxValue, connections: null, default).AsTask();
            _time.Advance(TimeSpan.FromMilliseconds(20));
        }

        Assert.Equal((0, 300 - 64), (_reports, queue.Queued));
    }

    [Fact]
    public async Task A_client_that_closes_its_side_after_sending_keeps_its_place()
    {
        var running = await Enter(1)[0];
        var waiting = _queue.EnterAsync(100, connections: null, default, closed: new(canceled: true)).AsTask();

        running.Dispose();

        Assert.Null((await waiting).Refusal);
    }

    [Theory]
    [InlineData(true, 0, 0)]
    [InlineData(true, 1_500, 1_500)]
    [InlineData(false, 1_500, 1_500)]
    [InlineData(true, 11_000, 3_000)]
    public async Task An_enrolment_holds_its_permit_while_the_backlog_of_connections_drains(bool isWeb, int backlogMs, int heldMs)
    {
        var limits = NewLimits(total: 10, perSource: 10);
        var arrivals = isWeb ? limits.WebHandshakes : limits.TcpHandshakes;
        (arrivals.Time, arrivals.Schedule) = (_time, _ => { });
        arrivals.OnCompleted(() => { });
        _time.Advance(TimeSpan.FromMilliseconds(backlogMs));
        var enrolments = new LoadShedder(permits: 1, RetryMax, _time, () => _reports++) { YieldsToConnections = true };

        var (enrolment, other) = (enrolments.EnterAsync(100, limits, default).AsTask(), _queue.EnterAsync(100, limits, default).AsTask());
        _time.Advance(TimeSpan.FromMilliseconds(Math.Max(0, heldMs - 1)));

        Assert.Equal((true, heldMs == 0, 1), (other.IsCompleted, enrolment.IsCompleted, enrolments.Running));
        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Null((await enrolment.WaitAsync(Wait.Limit)).Refusal);
    }

    [Fact]
    public void Only_enrolments_yield_to_new_connections()
    {
        var load = new LoadShedders(_ => { });
        LoadShedder[] queues = [load.Enrolments, load.Streams, load.SignedWithBody, load.SignedWithoutBody];

        Assert.Equal([load.Enrolments], queues.Where(queue => queue.YieldsToConnections));
    }

    [Fact]
    public void A_long_queue_signals_overload_before_it_rejects_anything()
    {
        Enter(5);
        Assert.False(_queue.Overload.IsRaised);

        Enter(1);
        Assert.Equal((true, 0), (_queue.Overload.IsRaised, _reports));
    }

    [Fact]
    public void A_rejection_signals_overload_for_a_while()
    {
        Enter(2, freeConnections: 0);
        Assert.True(_queue.Overload.IsRaised);

        _time.Advance(OverloadSignal.Memory);
        Assert.False(_queue.Overload.IsRaised);
    }

    [Fact]
    public void The_queue_leaves_a_quarter_of_the_connections_free()
    {
        var limits = NewLimits(total: 10_000, perSource: 402);

        while (_reports == 0) Enter(1, Connect(limits, 0)!.FreeConnections);

        Assert.Equal(300, _queue.Queued);
    }

    [Theory]
    [InlineData(1, 4, 10_000)]
    [InlineData(4, 1, 10_000)]
    [InlineData(2, 2, 4)]
    public void A_short_burst_within_the_connection_limits_is_queued(int sources, int perSource, int total)
    {
        var limits = NewLimits(total, perSource);

        for (var i = 0; i < sources * perSource; i++) Enter(1, Connect(limits, i % sources)!.FreeConnections);

        Assert.Equal((0, (sources * perSource) - 1), (_reports, _queue.Queued));
    }

    [Theory]
    [InlineData(0, 3)]
    [InlineData(2, 0)]
    public void An_exceeded_connection_limit_restricts_its_own_sources_for_a_while(int excessSource, int freeForOther)
    {
        var limits = NewLimits(total: 3, perSource: 2);
        var (busy, other, _) = (Connect(limits, 0)!, Connect(limits, 1)!, Connect(limits, 0));

        Assert.Null(Connect(limits, excessSource));
        Assert.Equal((0, freeForOther), (busy.FreeConnections, other.FreeConnections));

        _time.Advance(OverloadSignal.Memory);
        Assert.Equal((3, 3), (busy.FreeConnections, other.FreeConnections));
    }

    [Fact]
    public async Task A_request_leaves_the_queue_when_it_is_cancelled_or_times_out()
    {
        using var running = await Enter(1)[0];
        using var leaves = new CancellationTokenSource();
        var (cancelled, patient) = (_queue.EnterAsync(100, connections: null, leaves.Token).AsTask(), Enter(1)[0]);

        await leaves.CancelAsync();
        Assert.Equal((Code.Overloaded, 1, 0), ((await cancelled).Refusal?.Code, _queue.Queued, _reports));
        _time.Advance(LoadShedder.QueueTimeout);
        Assert.Equal((Code.Overloaded, 0, 1), ((await patient).Refusal?.Code, _queue.Queued, _reports));
    }

    [Fact]
    public async Task Retry_delays_are_random_and_follow_the_number_of_waiting_clients()
    {
        using var running = await Enter(1)[0];

        var delays = (await Task.WhenAll(Enter(10_000, freeConnections: 0))).Select(permit => permit.Refusal!.RetryAfter!.Value).ToArray();

        Assert.InRange(delays[0].TotalSeconds, 1, 2);
        Assert.All(delays[^1000..], delay => Assert.InRange(delay, RetryMax / 2, RetryMax));
        Assert.InRange(delays[^1000..].DistinctBy(delay => delay.Seconds).Count(), 20, 31);
        _time.Advance(RetryMax);
        Assert.InRange((await Enter(1, freeConnections: 0)[0]).Refusal!.RetryAfter!.Value.TotalSeconds, 1, 2);
    }

    private static SourceLease? Connect(SourceLimits limits, int source) => limits.TryConnect(new([10, 0, 0, (byte)source]), out var lease) ? lease : null;

    private SourceLimits NewLimits(int total, int perSource) =>
        new(new() { EndPoint = new(IPAddress.Loopback, 0), ConnectionsMax = total, ConnectionsPerSourceMax = perSource }, _time) { Overload = _queue.Overload };

    private Task<Permit>[] Enter(int count, int freeConnections = int.MaxValue) =>
        [.. Enumerable.Range(0, count).Select(_ => _queue.EnterAsync(freeConnections, connections: null, default).AsTask())];

    private async Task ServeAsync(Task<Permit> request, TimeSpan service)
    {
        using var permit = await request.WaitAsync(Wait.Limit);
        Assert.Null(permit.Refusal);
        _time.Advance(service);
    }
}
