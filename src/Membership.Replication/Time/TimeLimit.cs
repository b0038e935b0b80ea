namespace Membership.Replication;

/// <summary>Cancels its token after a time on the given clock, or with other tokens. The linked sources of .NET always use the system clock.</summary>
internal sealed class TimeLimit : CancellationTokenSource
{
    private readonly CancellationTokenRegistration _first;
    private readonly CancellationTokenRegistration _second;

    public TimeLimit(TimeSpan limit, TimeProvider time, CancellationToken first, CancellationToken second = default)
        : base(limit, time)
    {
        _first = Follow(first);
        _second = Follow(second);
    }

    /// <summary>Replaces the limit. The new one is measured from now.</summary>
#pragma warning disable RS0030 // The timer comes from the clock that the constructor received.
    public void Restart(TimeSpan limit) => CancelAfter(limit);
#pragma warning restore RS0030

    protected override void Dispose(bool disposing)
    {
        _first.Dispose();
        _second.Dispose();
        base.Dispose(disposing);
    }

    private CancellationTokenRegistration Follow(CancellationToken token) => token.UnsafeRegister(static self => ((TimeLimit)self!).Cancel(), this);
}
