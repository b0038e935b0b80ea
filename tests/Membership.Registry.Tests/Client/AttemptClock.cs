using Membership.Client;

namespace Membership.Registry.Tests.Client;

/// <summary>
/// A client's clock that stands still for a number of attempts. The time of the request then runs out in the pause after the last attempt, however fast the
/// machine is.
/// </summary>
internal sealed class AttemptClock(int attempts) : FakeTimeProvider(DateTimeOffset.UtcNow)
{
    private readonly TaskCompletionSource _lastPause = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _pauses;

    // All limits of the client are longer, so a timer up to this time is a pause.
    private static TimeSpan Pause => TimeSpan.FromMilliseconds(20);

    /// <summary>Returns a client with this clock.</summary>
    public MembershipClient Connect(MembershipClientOptions options, ClientIdentity? identity = null) =>
        new(options with { TimeProvider = this, BackOffMin = Pause, BackOffMax = Pause }, identity ?? ClientIdentity.AdminToken("secret"));

    /// <summary>Waits for the attempts, lets the longest time of a change pass, and returns the outcome.</summary>
    public async Task<T> RunOutAsync<T>(Task<T> request)
    {
        await Task.WhenAny(_lastPause.Task, request).WaitAsync(Wait.Limit);
        Advance(MembershipClientOptions.RepeatLimit);
        return await request.WaitAsync(Wait.Limit);
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (dueTime <= TimeSpan.Zero || dueTime > Pause) return base.CreateTimer(callback, state, dueTime, period);
        if (Interlocked.Increment(ref _pauses) < attempts) return System.CreateTimer(callback, state, dueTime, period);
        _lastPause.TrySetResult();
        return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
    }
}
