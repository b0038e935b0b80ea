namespace Membership.Client;

/// <summary>A request that is ready to be sent.</summary>
internal abstract class PreparedRequest
{
    /// <summary>The request id; null for a query.</summary>
    public RequestId? Id { get; init; }

    /// <summary>The stamp under which the session tracks a mutation. With an idempotency key, it has another id than the request.</summary>
    public RequestStamp Stamp { get; set; }

    /// <summary>True until the call that has created a mutation ends. Only that call may replace the request.</summary>
    public bool IsReplaceable { get; set; }

    /// <summary>True for a signed request. Replicas of every release reject it when it is too old.</summary>
    public bool IsSigned { get; init; }

    /// <summary>The time when the request was made, as a timestamp of the client's clock.</summary>
    public long SealedAt { get; init; }

    /// <summary>The additional time for the transfer of a large request; zero for a small one.</summary>
    public abstract TimeSpan TransferTime { get; }

    /// <summary>Handles a replica's request to settle. Returns true if a replacement of this mutation would settle more than it does.</summary>
    public bool ReleaseOutcomes() => IsReplaceable && Stamp.Session.ReleaseOutcomes(Stamp).Settled > (Stamp.Settled ?? 0);

    /// <summary>Returns the time for the transfer of a request with this size.</summary>
    /// <remarks>
    /// A request is transferred four times: to the replica, from there to the leader, and from the leader to each of two followers. The time is sufficient if
    /// each transfer reaches 1 MB/s. Up to 64 KiB, the normal time limits include the transfer.
    /// </remarks>
    protected static TimeSpan TimeToTransfer(long bytes) => bytes > 64 << 10 ? TimeSpan.FromSeconds(bytes * 4e-6) : TimeSpan.Zero;
}
