using System.Net;
using Membership.Registry.Requests;
using Membership.Registry.Wire;
using Membership.Replication;
using Membership.Replication.Overload;

namespace Membership.Registry.Admission;

/// <summary>
/// The limits that the TCP endpoint, the commands over HTTP and the dashboard share. Each of them asks this class, so that they decide alike.
/// </summary>
/// <param name="options">The limits.</param>
/// <param name="time">The clock.</param>
/// <param name="report">Logs that a client has reached a limit.</param>
/// <param name="shared">The budgets of the handlers; null for a port that needs its own.</param>
/// <param name="replica">The replica, whose entries are charged to the port's own budgets.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class ClientLimits(WireOptions options, TimeProvider time, LimitReached report, Budgets? shared, MembershipReplica? replica) : IDisposable
{
    private static readonly TimeSpan TimerMax = TimeSpan.FromDays(40);

    private readonly bool _sharesBudgets = shared is not null;
    private readonly LimitReached _report = report;

    public WireOptions Options => options;

    public TimeProvider Time => time;

    /// <summary>Limits the memory of all clients.</summary>
    public BufferedBytes Buffers { get; } = new(options.UnansweredBytesMax, report);

    /// <summary>The budgets from which <see cref="Gate"/> takes the costs of requests.</summary>
    public Budgets Budgets { get; } = shared ?? new(options, time, replica, report);

    /// <summary>The budgets, unless they are those of the handlers.</summary>
    public Budgets? OwnBudgets => _sharesBudgets ? null : Budgets;

    /// <summary>Limits the processors that parse large requests.</summary>
    public LargeRequests Large { get; } = new();

    /// <summary>Limits the connections, and each source address.</summary>
    public SourceLimits Sources { get; } = new(options, time, report)
    {
        WebHandshakes = { IsPaused = new ApplyLag(() => IndexesOf(replica), OverloadSignal.Shared, TimeProvider.System).NeedsPause },
    };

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

    /// <summary>Logs that a request was larger than <see cref="RequestBytesMax"/>.</summary>
    public void ReportTooLarge(bool isAuthenticated, IPAddress? address) =>
        _report(isAuthenticated ? nameof(options.FrameBytesMax) : nameof(options.AnonymousFrameBytesMax), address);

    public void Dispose() => OwnBudgets?.Dispose();

    private static (long Applied, long Committed) IndexesOf(MembershipReplica? replica) =>
        replica is { IsStarted: true, Engine.Log: var log } ? (log.LastAppliedIndex, log.LastCommittedEntryIndex) : default;
}
