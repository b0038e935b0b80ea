using Membership.Registry.Requests;
using Membership.Replication.Overload;
using Membership.Replication.Telemetry;

namespace Membership.Registry.Admission;

/// <summary>The share of one connection in the limits of its source. It must be disposed when the connection ends.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class SourceLease(SourceLimits limits, SourceUse use, long openedAt, Action? evict) : IDisposable
{
    public SourceLimits Limits => limits;

    public SourceUse Use => use;

    /// <summary>The number of further connections that this source could open.</summary>
    /// <remarks>Open connections count only under overload or against a recently exceeded limit, so that a bounded pool can use all of them.</remarks>
    public int FreeConnections => limits.CountFree(use);

    public long OpenedAt => openedAt;

    /// <summary>Aborts the connection to evict it.</summary>
    public Action? Evict => evict;

    /// <summary>True for a connection in the <see cref="HealthReserve"/>.</summary>
    public bool IsInReserve { get; init; }

    /// <summary>True when a connection in the reserve has sent another request than a health check. It can then be evicted at any time.</summary>
    public bool WasRefused { get; set; }

    /// <summary>Its nodes in the global and the per-source list of evictable connections. Only <see cref="SourceLimits"/> changes it, under its lock.</summary>
    public LinkedListNode<SourceLease>[]? Places { get; set; }

    /// <summary>The caller in whose share the connection counts; null for none. Only <see cref="SourceLimits"/> uses it, under its lock.</summary>
    public Payer? Holder { get; set; }

    /// <summary>True when the connection no longer counts. Only <see cref="SourceLimits"/> uses it, under its lock.</summary>
    public bool HasEnded { get; set; }

    /// <summary>Records the caller that has shown a valid credential, if any. Within its share, the connection is never evicted.</summary>
    public void SetAuthenticated(Payer? caller)
    {
        if (Places is not null && caller is { } known) limits.Keep(this, known);
    }

    /// <summary>Counts a request. Returns false when the source has too many. After true, call <see cref="EndRequest"/> when the response is sent.</summary>
    public bool TryBeginRequest()
    {
        if (IsInReserve) return false;
        if (use.TryBeginRequest(limits.RequestsMax)) return true;
        limits.ReportRequests(use);
        return false;
    }

    /// <summary>Counts a request that may use the <see cref="HealthReserve"/>. Otherwise the method works as <see cref="TryBeginRequest"/>.</summary>
    public bool TryBeginHealthCheck() => use.TryBeginRequest((long)limits.RequestsMax + HealthReserve.PerSource);

    /// <summary>Counts the end of a request.</summary>
    public void EndRequest() => use.EndRequest();

    public void Dispose() => limits.Disconnect(this);
}

/// <summary>The present use of one source.</summary>
/// <param name="source">The source.</param>
/// <remarks>Any thread can count requests. Only <see cref="SourceLimits"/> counts connections, under its lock.</remarks>
internal sealed class SourceUse(Payer source)
{
    private int _requests;

    /// <summary>The source.</summary>
    public Payer Source => source;

    /// <summary>The number of connections.</summary>
    public int Connections { get; set; }

    /// <summary>True once the source has forwarded a request as a trusted proxy. Any thread can set it.</summary>
    /// <remarks>Its connections belong to many clients, even while they wait unread, so only the total limit applies to them.</remarks>
    public bool IsProxy { get; set; }

    /// <summary>Raised when the source tries to exceed its connection limit; null until then.</summary>
    public OverloadSignal? Exceeded { get; set; }

    /// <summary>The number of further connections in the <see cref="HealthReserve"/>.</summary>
    public int InReserve { get; set; }

    /// <summary>The connections that can be evicted, oldest first.</summary>
    public LinkedList<SourceLease> Spare { get; } = [];

    /// <summary>Counts a request, unless there are already too many.</summary>
    public bool TryBeginRequest(long max)
    {
        if (Interlocked.Increment(ref _requests) <= max) return true;
        EndRequest();
        return false;
    }

    /// <summary>Counts the end of a request.</summary>
    public void EndRequest() => Interlocked.Decrement(ref _requests);
}
