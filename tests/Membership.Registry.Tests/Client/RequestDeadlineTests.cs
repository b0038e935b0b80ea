using Membership.Client;

namespace Membership.Registry.Tests.Client;

/// <summary>Deadlines end requests exactly in time, and without a timer for each request.</summary>
public sealed class RequestDeadlineTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly CountingTime _time = new();
    private readonly DeadlineQueue _queue;

    public RequestDeadlineTests() => _queue = new(Limit, _time);

    [Fact]
    public void Each_request_has_its_own_deadline()
    {
        var all = new List<RequestDeadline>();
        for (var i = 0; i < 5; i++)
        {
            all.Add(RequestDeadline.Start(Limit, _queue, default));
            _time.Advance(Second);
        }

        // Answered requests leave the queue from any position.
        all[0].Dispose();
        all[2].Dispose();
        all[4].Dispose();
        _time.Advance(Limit - 4 * Second - TimeSpan.FromMilliseconds(1));
        Assert.Equal((false, false), (all[1].IsOver, all[3].IsOver));
        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal((true, false), (all[1].IsOver, all[3].IsOver));
        _time.Advance(2 * Second - TimeSpan.FromMilliseconds(1));
        Assert.False(all[3].IsOver);
        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.True(all[3].IsOver);
        Assert.True(all[3].Token.IsCancellationRequested);
    }

    [Fact]
    public void Answered_requests_do_not_change_the_timer()
    {
        for (var i = 0; i < 1_000; i++)
        {
            RequestDeadline.Start(Limit, _queue, default).Dispose();
            _time.Advance(TimeSpan.FromMilliseconds(1));
        }

        Assert.Equal(1, _time.TimersSet);
        _time.Advance(2 * Limit);
        Assert.Equal(1, _time.TimersSet);
        using var late = RequestDeadline.Start(Limit, _queue, default);
        _time.Advance(Limit);
        Assert.True(late.IsOver);
    }

    [Fact]
    public async Task Deadline_and_cancellation_end_the_wait_for_an_answer()
    {
        using var caller = new CancellationTokenSource();
        using var timed = RequestDeadline.Start(Limit, _queue, default);
        using var called = RequestDeadline.Start(Limit, _queue, caller.Token);
        using var unusual = RequestDeadline.Start(Second, _queue, default);
        var pending = new[] { timed, called, unusual }.Select(deadline =>
        {
            var answer = new PendingAnswer("join_network", 1);
            deadline.WaitFor(answer);
            return answer;
        }).ToList();
        Assert.All(pending, answer => Assert.False(answer.Task.IsCompleted));
        await caller.CancelAsync();
        Assert.Equal(Attempt.Lost, await pending[1].Task.WaitAsync(Wait.Limit));
        _time.Advance(Second);
        Assert.Equal(Attempt.Lost, await pending[2].Task.WaitAsync(Wait.Limit));
        Assert.False(pending[0].Task.IsCompleted);
        _time.Advance(Limit);
        Assert.Equal(Attempt.Lost, await pending[0].Task.WaitAsync(Wait.Limit));

        // A request that is sent after the deadline is abandoned immediately.
        var late = new PendingAnswer("join_network", 1);
        timed.WaitFor(late);
        Assert.Equal(Attempt.Lost, await late.Task.WaitAsync(Wait.Limit));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(10)]
    public void Cancelled_token_means_the_deadline_has_passed(int seconds)
    {
        using var deadline = RequestDeadline.Start(TimeSpan.FromSeconds(seconds), _queue, default);
        bool? isOver = null;
        using var registration = deadline.Token.Register(() => isOver = deadline.IsOver);
        _time.Advance(Limit);
        Assert.True(SpinWait.SpinUntil(() => isOver is not null, Wait.Limit));
        Assert.True(isOver);
    }

    [Fact]
    public void Watchdog_expires_after_one_slow_answer_but_not_after_many_fast_ones()
    {
        var (gate, timeouts) = (new Lock(), 0);
        using var watchdog = new Watchdog(Limit, _time, gate, () => timeouts++);
        for (var i = 0; i < 10; i++)
        {
            lock (gate) watchdog.Start();
            _time.Advance(Limit - Second);
        }

        lock (gate) watchdog.Stop();
        _time.Advance(3 * Limit);
        Assert.Equal(0, timeouts);
        lock (gate) watchdog.Start();
        _time.Advance(Limit - TimeSpan.FromMilliseconds(1));
        Assert.Equal(0, timeouts);
        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal(1, timeouts);
    }

    [Fact]
    public void Watchdog_extends_the_time_for_one_answer_only()
    {
        var (gate, timeouts) = (new Lock(), 0);
        using var watchdog = new Watchdog(Limit, _time, gate, () => timeouts++);
        lock (gate) watchdog.Start(more: 3 * Limit);
        _time.Advance(2 * Limit);
        Assert.Equal(0, timeouts);
        lock (gate) watchdog.Start();
        _time.Advance(Limit - TimeSpan.FromMilliseconds(1));
        Assert.Equal(0, timeouts);
        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal(1, timeouts);
    }

    // Counts how often a timer is set.
    private sealed class CountingTime : FakeTimeProvider
    {
        public int TimersSet { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = new CountedTimer(this, base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period));
            timer.Change(dueTime, period);
            return timer;
        }

        private sealed class CountedTimer(CountingTime time, ITimer timer) : ITimer
        {
            public bool Change(TimeSpan dueTime, TimeSpan period)
            {
                if (dueTime != Timeout.InfiniteTimeSpan) time.TimersSet++;
                return timer.Change(dueTime, period);
            }

            public void Dispose() => timer.Dispose();

            public ValueTask DisposeAsync() => timer.DisposeAsync();
        }
    }
}
