namespace Membership.Registry.Tests.Machines;

/// <summary>A machine's clock in a <see cref="MachineWorld"/>: the registry's date, and timers that only the test moves.</summary>
internal sealed class MachineTime(MachineWorld world) : TimeProvider
{
    public TimeSpan Error { get; set; }

    public override long TimestampFrequency => world.Timers.TimestampFrequency;

    public override DateTimeOffset GetUtcNow() => world.Clock.GetUtcNow() + Error;

    public override long GetTimestamp() => world.Timers.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        world.Timers.CreateTimer(callback, state, dueTime, period);
}
