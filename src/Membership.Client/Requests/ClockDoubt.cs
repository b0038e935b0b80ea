namespace Membership.Client;

/// <summary>
/// Remembers that the cluster has refused the time of this client. A token must work with a wrong clock, too, so that an admin can still act. Mutations with
/// a token then omit their time for a while.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ClockDoubt(TimeProvider time)
{
    private static readonly TimeSpan Duration = TimeSpan.FromMinutes(1);
    private volatile object? _since;

    /// <summary>True while mutations with a token must omit their time.</summary>
    public bool IsActive => _since is long since && time.GetElapsedTime(since) < Duration;

    /// <summary>Begins the doubt, or renews it.</summary>
    public void Begin() => _since = time.GetTimestamp();
}
