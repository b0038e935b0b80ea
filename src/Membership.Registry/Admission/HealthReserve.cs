namespace Membership.Registry.Admission;

/// <summary>
/// A few connections and requests beyond the limits, which serve only the commands of <c>membership health</c>. An admin needs them most when a limit is
/// reached, and can share an address with the clients that have reached it.
/// </summary>
/// <remarks>Not thread-safe: <see cref="SourceLimits"/> calls it under its lock.</remarks>
internal sealed class HealthReserve(TimeProvider time)
{
    /// <summary>The number of further connections of one source, and of its further requests.</summary>
    public const int PerSource = 8;

    private const int ConnectionsMax = 32;

    // A connection may be evicted after this time, within which even a replica without a leader responds.
    private static readonly TimeSpan KeptFor = TimeSpan.FromSeconds(3);

    private readonly List<SourceLease> _leases = [];

    /// <summary>Returns true for the commands that may use the reserve.</summary>
    public static bool Serves(string? command) => command is "status" or "cluster_status" or "get_audit";

    /// <summary>Returns true when a source can have a further connection.</summary>
    /// <param name="use">The source.</param>
    /// <param name="victim">The connection that must be evicted first; null for none.</param>
    public bool HasRoom(SourceUse use, out SourceLease? victim)
    {
        victim = null;
        var isSourceFull = use.InReserve >= PerSource;
        if (!isSourceFull && _leases.Count < ConnectionsMax) return true;
        victim = FindVictim(isSourceFull ? use : null);
        return victim is not null;
    }

    public void Add(SourceLease lease)
    {
        _leases.Add(lease);
        lease.Use.InReserve++;
    }

    public void Remove(SourceLease lease)
    {
        _leases.Remove(lease);
        lease.Use.InReserve--;
    }

    private SourceLease? FindVictim(SourceUse? among)
    {
        foreach (var lease in _leases)
        {
            if (among is not null && lease.Use != among) continue;
            if (lease.WasRefused || time.GetElapsedTime(lease.OpenedAt) >= KeptFor) return lease;
        }

        return null;
    }
}
