using Membership.Registry.Throttling;
using Membership.Replication;

namespace Membership.Registry.Wire;

/// <summary>The limits that the TCP endpoint, the commands over HTTP and the page share. Each of them asks this class, so that they decide alike.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ClientLimits(WireOptions options, TimeProvider time, MembershipReplica? replica = null) : IDisposable
{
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

    public void Dispose() => Budgets.Dispose();
}
