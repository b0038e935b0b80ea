using System.Diagnostics.CodeAnalysis;
using System.Threading.RateLimiting;
using Membership.Replication.Overload;
using Membership.Replication.Telemetry;

namespace Membership.Registry.Admission;

/// <summary>Runs a limited number of requests of one kind, queues those that can start within seconds, and rejects the rest.</summary>
/// <param name="permits">The number of concurrent requests.</param>
/// <param name="retryMax">The longest delay that a rejected client is asked to wait.</param>
/// <param name="time">The clock.</param>
/// <param name="report">Logs a rejection.</param>
/// <remarks>See "Load shedding" in reference/limits.md. Thread-safe.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "Disposing the limiter would only reject the queued requests, which time out by themselves.")]
internal sealed class LoadShedder(int permits, TimeSpan retryMax, TimeProvider time, Action report)
{
    /// <summary>The longest time in the queue. It is below the default stall timeout, after which a full replica evicts the connection.</summary>
    public static readonly TimeSpan QueueTimeout = TimeSpan.FromSeconds(8);

    /// <summary>A client that closes its side this soon after its request may only have finished sending, and still gets its response.</summary>
    public static readonly TimeSpan HalfCloseMax = TimeSpan.FromMilliseconds(500);

    /// <summary>The longest expected wait at which a request is still queued.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(3);

    // The queue leaves a quarter of the available connections to admins and running machines.
    private const int QueuedPerFreeConnection = 3;

    // A short queue clears quickly after a cold start or a stall, although its pace so far is slow.
    private const int ShortQueuePerPermit = 4;

    private static readonly TimeSpan RetryMin = TimeSpan.FromSeconds(1);

    // Caps the measured time between two starts. A slower pace is due to an election or the JIT compiler, and does not last.
    private static readonly TimeSpan IntervalMax = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrencyLimiter _limiter = new(new() { PermitLimit = permits, QueueLimit = int.MaxValue });
    private readonly RetrySchedule _retries = new(retryMax - RetryMin, time);
    private readonly ResumeQueue _starts = new();
    private readonly Lock _sync = new();
    private int _queued;

    // The time since which the queue has not been empty, and the requests that have started from it since then.
    private long _busySince = time.GetTimestamp();
    private long _started;

    /// <summary>Raised by each request that finds a long queue or is rejected.</summary>
    public OverloadSignal Overload { get; init; } = OverloadSignal.Shared;

    /// <summary>Whether each request first holds its permit for as long as new connections have to wait, up to <see cref="WaitMax"/>.</summary>
    /// <remarks>
    /// An unread connection cannot be shed, and may carry a renewal. If these requests ran at full speed, they and the connections that follow from them would
    /// use all CPU time. A backlog would then stay in the connection queue for the whole storm, and never reach this one.
    /// </remarks>
    public bool YieldsToConnections { get; init; }

    public int Queued => Volatile.Read(ref _queued);

    public long Running => permits - _limiter.GetStatistics()!.CurrentAvailablePermits;

    /// <summary>Waits for a permit. Dispose it before waiting for anything other than the cluster.</summary>
    /// <param name="freeConnections">The number of further connections that the replica would accept.</param>
    /// <param name="connections">The limits under which new connections wait; null for none.</param>
    /// <param name="cancel">Drops the request from the queue. The result is then a rejection.</param>
    /// <param name="closed">The same, for the request's connection.</param>
    public async ValueTask<Permit> EnterAsync(int freeConnections, SourceLimits? connections, CancellationToken cancel, CancellationToken closed = default)
    {
        var permit = await AcquireAsync(freeConnections, cancel, closed).ConfigureAwait(false);
        if (permit.Refusal is not null || !YieldsToConnections) return permit;
        var backlog = connections?.Backlog ?? TimeSpan.Zero;
        await Task.Delay(backlog < WaitMax ? backlog : WaitMax, time, CancellationToken.None).ConfigureAwait(false);
        return permit;
    }

    private ValueTask<Permit> AcquireAsync(int freeConnections, CancellationToken cancel, CancellationToken closed)
    {
        var lease = _limiter.AttemptAcquire();
        if (lease.IsAcquired) return new(Hold(lease));
        return TryEnqueue(freeConnections) ? WaitAsync(cancel, closed) : new(Reject());
    }

    private static Permit Hold(RateLimitLease lease)
    {
        var permit = new Permit();
        permit.Ended += lease.Dispose;
        return permit;
    }

    private bool TryEnqueue(int freeConnections)
    {
        lock (_sync)
        {
            if (_queued == 0) (_busySince, _started) = (time.GetTimestamp(), 0);
            if (_queued / QueuedPerFreeConnection >= freeConnections) return false;
            var isLong = _queued >= ShortQueuePerPermit * permits;
            if (isLong && ExpectsLongWait()) return false;
            if (isLong) Overload.Raise();
            _queued++;
            return true;
        }
    }

    // The measured pace is trusted only after the queue has been busy for WaitMax.
    private bool ExpectsLongWait() => time.GetElapsedTime(_busySince) >= WaitMax && _queued * MeasureInterval() > WaitMax;

    private async ValueTask<Permit> WaitAsync(CancellationToken cancel, CancellationToken closed)
    {
        using var timeout = new CancellationTokenSource(QueueTimeout, time);
        using var any = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancel);
        var queuedAt = time.GetTimestamp();
        using var leaving = closed.Register(() =>
        {
            if (time.GetElapsedTime(queuedAt) > HalfCloseMax) any.Cancel();
        });
        var waiting = _limiter.AcquireAsync(1, any.Token).AsTask();
        await ((Task)waiting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_sync)
        {
            _queued--;
            if (waiting.IsCompletedSuccessfully) _started++;
        }

        // One log entry frees many permits, and a burst times out together. Heartbeats must not wait for all of these requests.
        await _starts;
        if (waiting.IsCompletedSuccessfully) return Hold(waiting.Result);
        return timeout.IsCancellationRequested ? Reject() : new() { Refusal = new(Code.Overloaded) };
    }

    private Permit Reject()
    {
        report();
        Overload.Raise();
        return new() { Refusal = new(Code.Overloaded) { RetryAfter = RetryMin + _retries.Add(default, MeasureInterval()) } };
    }

    // Returns the average time from one start to the next.
    private TimeSpan MeasureInterval()
    {
        lock (_sync)
        {
            if (_started == 0) return IntervalMax;
            return TimeSpan.FromTicks(Math.Min(time.GetElapsedTime(_busySince).Ticks / _started, IntervalMax.Ticks));
        }
    }
}
