using Membership.Protocol.Requests;
using Membership.Registry.Throttling;
using Membership.Replication;

namespace Membership.Registry.Wire;

/// <summary>The limits that the TCP endpoint, the commands over HTTP and the page share. Each of them asks this class, so that they decide alike.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ClientLimits(WireOptions options, TimeProvider time, MembershipReplica? replica = null) : IDisposable
{
    // A connection may always have one request and answer up to this size. So clients that fill the memory cannot keep an admin from showing a token.
    private const int SmallBytes = 4096;

    private static readonly TimeSpan TimerMax = TimeSpan.FromDays(40);

    public WireOptions Options => options;

    public TimeProvider Time => time;

    /// <summary>Limits the memory of all clients.</summary>
    public BufferedBytes Buffers { get; } = new(options.UnansweredBytesMax);

    /// <summary>The budgets from which the gate takes the costs of requests.</summary>
    public Budgets Budgets { get; } = new(options, time, replica);

    /// <summary>Limits the processors that parse large requests.</summary>
    public LargeRequests Large { get; } = new();

    /// <summary>Limits the connections, and each source address.</summary>
    public SourceLimits Sources { get; } = new(options, time);

    /// <summary>The option, within the range of a timer.</summary>
    public TimeSpan StallTimeout => options.StallTimeout < TimerMax ? options.StallTimeout : TimerMax;

    /// <summary>The option, within the range of a timer.</summary>
    public TimeSpan IdleTimeout => options.IdleTimeout < TimerMax ? options.IdleTimeout : TimerMax;

    /// <summary>The error for a request that is empty or too large. The connection is closed, because the start of the next frame is unknown.</summary>
    public RegistryAnswer TooLarge { get; } = ErrorContent.Of(
        new(Code.InvalidFrame)
        {
            Detail = $"a request has at most {options.FrameBytesMax} bytes. More than {options.AnonymousFrameBytesMax} bytes need a valid credential first: "
                + "in an earlier request of the connection, or in the HTTP header Authorization",
        },
        closeAfter: true);

    /// <summary>Returns the size of the largest request.</summary>
    public int RequestBytesMax(bool isAuthenticated) => isAuthenticated ? options.FrameBytesMax : options.AnonymousFrameBytesMax;

    /// <summary>Counts further bytes of a request. Returns false, and does not count them, when there is no room.</summary>
    /// <param name="held">The bytes of the request that are counted already.</param>
    /// <param name="received">The bytes of the request that have arrived.</param>
    /// <param name="caller">The caller of the connection; null until it has shown a valid credential.</param>
    /// <param name="isOnly">True when the connection has no other request.</param>
    public bool TryHoldRequest(long held, long received, Payer? caller, bool isOnly)
    {
        if (!isOnly || received > SmallBytes) return Buffers.TryAdd(received - held, caller);
        Buffers.Add(received - held);
        return true;
    }

    /// <summary>
    /// Counts an answer, and returns it. A large answer to a query is replaced by <see cref="Code.Overloaded"/> while the memory is used up. The caller must
    /// release the bytes of the result.
    /// </summary>
    public RegistryAnswer HoldAnswer(in ReadRequest request, RegistryAnswer answer, Payer? caller)
    {
        if (request.Request?.Command is Query && answer.Content.Length > SmallBytes)
        {
            if (Buffers.TryAddAnswer(answer.Content.Length, caller)) return answer;
            answer = ErrorContent.Of(new(Code.Overloaded), call: request.Call);
        }

        Buffers.Add(answer.Content.Length);
        return answer;
    }

    /// <summary>Counts a page of a watch until the result is disposed.</summary>
    /// <exception cref="ReplicaUnavailableException">The memory is used up. The watcher continues later, or at another replica.</exception>
    public HeldBytes HoldPage(ReadOnlyMemory<byte> page, Payer? caller)
    {
        if (page.Length <= SmallBytes) Buffers.Add(page.Length);
        else if (!Buffers.TryAddAnswer(page.Length, caller)) throw new ReplicaUnavailableException("The memory for answers is used up.");
        return new(Buffers, page.Length);
    }

    public void Dispose() => Budgets.Dispose();
}
