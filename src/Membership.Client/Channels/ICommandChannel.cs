using Membership.Protocol.Commands;

namespace Membership.Client;

/// <summary>Carries calls to a registry, and repeats each one until it has a final answer or its time limit has passed. Thread-safe.</summary>
internal interface ICommandChannel : IDisposable
{
    /// <summary>The number of attempts after the first one, for all requests together.</summary>
    long RetryCount { get; }

    /// <summary>Returns the request that all attempts of a mutation send.</summary>
    /// <exception cref="ArgumentException">The request is too large.</exception>
    PreparedRequest Prepare(in Outgoing mutation, RequestStamp stamp);

    /// <summary>Sends a mutation.</summary>
    /// <param name="mutation">A request from <see cref="Prepare"/>.</param>
    /// <param name="mayHaveHappened">Whether the mutation was sent earlier and may have taken effect.</param>
    /// <param name="limit">The time for all attempts together.</param>
    /// <param name="cancel">Ends the wait with an <see cref="OperationCanceledException"/>.</param>
    ValueTask<SendResult> SendAsync(PreparedRequest mutation, bool mayHaveHappened, TimeSpan limit, CancellationToken cancel);

    /// <summary>Sends a request that has no id: a query, a dry run, or a change of the cluster.</summary>
    ValueTask<SendResult> AskAsync(Outgoing query, TimeSpan limit, CancellationToken cancel);

    /// <summary>Returns a channel for requests that take long, and that would delay others on a shared connection. The caller disposes it.</summary>
    ICommandChannel OpenAnother(TimeSpan answerLimit);

    /// <summary>Lets the next request go to another replica.</summary>
    void MoveOn();
}

/// <summary>A call with everything that its client adds.</summary>
internal readonly record struct Outgoing(Call Call, ClientIdentity Identity)
{
    public QueryOptions? Options { get; init; }

    public string? AuditReason { get; init; }

    /// <summary>The cluster that a request without a signature names; null for none.</summary>
    public string? Cluster { get; init; }

    /// <summary>The node in whose name a query asks, because the connection remembers that node.</summary>
    public NodeId? RememberedSigner { get; init; }

    /// <summary>The id of the connection that should remember the signer.</summary>
    public string? RememberOn { get; init; }

    public bool WantsEndPoints { get; init; }
}

/// <summary>A request that is ready to be sent.</summary>
internal abstract class PreparedRequest
{
    /// <summary>The request id; null for a query.</summary>
    public RequestId? Id { get; init; }

    /// <summary>True for a signed request. Replicas of every release reject it when it is too old.</summary>
    public bool IsSigned { get; init; }

    /// <summary>The time when the request was made, as a timestamp of the client's clock.</summary>
    public long SealedAt { get; init; }

    /// <summary>The additional time for the transfer of a large request; zero for a small one.</summary>
    public abstract TimeSpan TransferTime { get; }

    /// <summary>Returns the time for the transfer of a request with this size.</summary>
    /// <remarks>
    /// A request is transferred four times: to the replica, from there to the leader, and from the leader to each of two followers. The time is sufficient if
    /// each transfer reaches 1 MB/s. Up to 64 KiB, the normal time limits include the transfer.
    /// </remarks>
    protected static TimeSpan TimeToTransfer(long bytes) => bytes > 64 << 10 ? TimeSpan.FromSeconds(bytes * 4e-6) : TimeSpan.Zero;
}
