using System.Runtime.CompilerServices;
using Membership.Registry.Throttling;
using Membership.Replication;

namespace Membership.Registry.Requests;

/// <summary>Records the facts about earlier requests of a connection that affect its later requests.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ConnectionHistory
{
    private volatile StrongBox<Payer>? _caller;
    private volatile string? _validToken;
    private volatile bool _isRejecting;
    private ulong _revision;
    private ProposalLane? _orderedLane;

    /// <summary>The timestamp of the system clock at which the connection was accepted.</summary>
    public long AcceptedAt { get; } = TimeProvider.System.GetTimestamp();

    /// <summary>True when the connection must be closed after the next answer, because it may hold old requests.</summary>
    public bool IsStale { get; set; }

    /// <summary>True when the connection has shown a valid credential.</summary>
    public bool IsAuthenticated => _caller is not null;

    /// <summary>The last caller that has shown a valid credential; null for none.</summary>
    public Payer? Caller => _caller?.Value;

    /// <summary>The last valid admin token of the connection; null for none.</summary>
    public string? ValidToken
    {
        get => _validToken;
        set => _validToken = value;
    }

    /// <summary>Held while one token of the connection waits for its check, so that a connection waits for one check at a time.</summary>
    public SemaphoreSlim TokenCheck { get; } = new(1, 1);

    /// <summary>The revision of the connection's latest change. Later reads return a state that is at least as new.</summary>
    public ulong Revision => Interlocked.Read(ref _revision);

    /// <summary>
    /// True after a request was rejected, for example because the replica is overloaded. Later mutations are rejected, too, until the client knows about this
    /// rejection. Otherwise they could be applied before the client repeats the rejected mutation.
    /// </summary>
    public bool IsRejecting => _isRejecting;

    /// <summary>Records that the connection has shown a valid credential.</summary>
    public void SetAuthenticated(Actor? caller)
    {
        if (Payer.Of(caller) is var payer && payer != Caller) _caller = new(payer);
    }

    /// <summary>Records the revision of a change.</summary>
    public void RecordChange(ulong revision)
    {
        var present = Revision;
        while (revision > present)
        {
            var found = Interlocked.CompareExchange(ref _revision, revision, present);
            if (found == present) return;
            present = found;
        }
    }

    /// <summary>Records that a request was rejected.</summary>
    public void StartRejecting() => _isRejecting = true;

    /// <summary>Accepts mutations again, because the client knows about the rejection.</summary>
    public void StopRejecting()
    {
        _isRejecting = false;
        _orderedLane?.Resume();
    }

    /// <summary>Returns the lane that proposes the connection's mutations in order.</summary>
    public ProposalLane OrderedLane(MembershipReplica replica) =>
        _orderedLane ?? Interlocked.CompareExchange(ref _orderedLane, replica.OpenClientLane(), null) ?? _orderedLane;
}
