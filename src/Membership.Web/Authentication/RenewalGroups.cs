namespace Membership.Web.Authentication;

/// <summary>Holds frequent renewals until the next whole second, so that they share a confirmed read and a log entry, also with those at other hosts.</summary>
/// <remarks>A renewal on its own costs the cluster milliseconds of CPU time, mostly for its three flushes. Thread-safe.</remarks>
internal sealed class RenewalGroups(TimeProvider time)
{
    private const int PeriodMs = 1000;

    // With fewer renewals in the previous period, one would probably wait alone.
    private const int CompanyMin = 2;

    // A larger group saves no more, and would reach the load shedder as a burst.
    private const int GroupMax = 64;

    private readonly Lock _sync = new();
    private long _period;
    private int _present;
    private int _previous;
    private int _waiting;
    private TaskCompletionSource? _group;

    /// <summary>The metadata of a route for renewals.</summary>
    public static object Route { get; } = new();

    /// <summary>The clock that bounds a wait. Tests replace it.</summary>
    public TimeProvider Backstop { get; init; } = TimeProvider.System;

    /// <summary>Returns when a renewal may proceed.</summary>
    public Task WaitAsync()
    {
        var (period, elapsedMs) = Math.DivRem(time.GetUtcNow().ToUnixTimeMilliseconds(), PeriodMs);
        lock (_sync)
        {
            if (period != _period) (_previous, _present, _period) = (period == _period + 1 ? _present : 0, 0, period);
            _present++;
            if (_previous < CompanyMin) return Task.CompletedTask;

            if (_group is not { Task.IsCompleted: false }) (_group, _waiting) = (Begin(TimeSpan.FromMilliseconds(PeriodMs - elapsedMs)), 0);
            if (++_waiting == GroupMax) _group.TrySetResult();
            return _group.Task;
        }
    }

    // A test's stopped clock must not hold a renewal for ever, so the system's timer ends the wait too.
    private TaskCompletionSource Begin(TimeSpan wait)
    {
        var group = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using (ExecutionContext.SuppressFlow()) _ = EndAsync();
        return group;

        async Task EndAsync()
        {
            await Task.Delay(wait, time).WaitAsync(TimeSpan.FromMilliseconds(PeriodMs), Backstop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            group.TrySetResult();
        }
    }
}
