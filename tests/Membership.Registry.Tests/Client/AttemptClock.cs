using Membership.Client;

namespace Membership.Registry.Tests.Client;

/// <summary>
/// A client's clock that stands still for a number of attempts. The time of the request then runs out in the pause after the last attempt, however fast the
/// machine is.
/// </summary>
internal sealed class AttemptClock(int attempts) : FakeTimeProvider(DateTimeOffset.UtcNow)
{
    private volatile TaskCompletionSource _lastPause = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _pausesLeft = attempts;

    /// <summary>All limits of the client are longer, so a timer up to this time is a pause.</summary>
    public TimeSpan Pause { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>Returns a client with this clock.</summary>
    public MembershipClient Connect(MembershipClientOptions options, ClientIdentity? identity = null) =>
        new(options with { TimeProvider = this, BackOffMin = Pause, BackOffMax = Pause }, identity ?? ClientIdentity.AdminToken("secret"));

    /// <summary>Waits for the attempts, lets the longest time of a change pass, and returns the outcome.</summary>
    public Task<T> RunOutAsync<T>(Task<T> request) => EndAsync(request, MembershipClientOptions.RepeatLimit);

    /// <summary>Sends a request, and lets its time limit pass after three attempts. The pauses of later requests end by themselves.</summary>
    public async Task<T> RunOutAsync<T>(MembershipClient client, Func<IMembership, Task<T>> send)
    {
        var limit = TimeSpan.FromSeconds(1);
        (_lastPause, _pausesLeft) = (new(TaskCreationOptions.RunContinuationsAsynchronously), 3);
        var outcome = await EndAsync(send(client.Within(limit)), limit);
        _pausesLeft = int.MaxValue;
        return outcome;
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (dueTime <= TimeSpan.Zero || dueTime > Pause) return base.CreateTimer(callback, state, dueTime, period);
        if (Interlocked.Decrement(ref _pausesLeft) > 0) return System.CreateTimer(callback, state, dueTime, period);
        _lastPause.TrySetResult();
        return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
    }

    private async Task<T> EndAsync<T>(Task<T> request, TimeSpan limit)
    {
        await Task.WhenAny(_lastPause.Task, request).WaitAsync(Wait.Limit);
        Advance(limit);
        return await request.WaitAsync(Wait.Limit);
    }
}
