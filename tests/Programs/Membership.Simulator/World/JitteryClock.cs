namespace Membership.Simulator.World;

/// <summary>The clock of the network. It ends each delay a little late, so that the messages of different connections overtake each other.</summary>
internal sealed class JitteryClock(VirtualTime time, Func<TimeSpan> jitter) : TimeProvider
{
    public override long TimestampFrequency => time.TimestampFrequency;

    public override long GetTimestamp() => time.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        time.CreateTimer(callback, state, dueTime + jitter(), period);
}
