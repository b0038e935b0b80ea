namespace Membership.Simulator.World;

/// <summary>The speed of one kind of write on a machine.</summary>
/// <param name="usual">Returns the time of a write without a fault.</param>
internal sealed class WriteSpeed(Func<TimeSpan> usual)
{
    /// <summary>The time that each write takes in addition.</summary>
    public TimeSpan Delay { get; set; }

    /// <summary>True while no write ends.</summary>
    public bool Hangs { get; set; }

    /// <summary>Returns a further time for the write that begins now; null for none.</summary>
    public Func<TimeSpan>? Spike { get; set; }

    public TimeSpan Draw() => Delay + usual() + (Spike?.Invoke() ?? TimeSpan.Zero);
}
