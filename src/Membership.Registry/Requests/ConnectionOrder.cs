using Membership.Protocol.Requests;
using Membership.Replication;

namespace Membership.Registry.Requests;

/// <summary>
/// Owns the order of the requests of one connection: when each one starts, when a mutation is proposed, which mutations a rejection extends to, and which
/// revision a read must see.
/// </summary>
/// <param name="inFlightMax">The largest number of unanswered requests.</param>
/// <remarks>Only the loop that reads the connection may start requests. All other members are thread-safe.</remarks>
internal sealed class ConnectionOrder(int inFlightMax) : RequestOrder
{
    private readonly PendingResponses _pending = new(inFlightMax);
    private StartRule _lastRule;
    private PipelineSlot _lastSlot = PipelineSlot.None;
    private ProposalLane? _lane;
    private volatile bool _isRejecting;
    private ulong _revision;

    /// <inheritdoc cref="PendingResponses.AreAllSent"/>
    public bool AreAllSent => _pending.AreAllSent;

    /// <summary>
    /// True after a request was rejected, for example because the replica is overloaded. Later mutations are rejected, too, until the client knows about this
    /// rejection. Otherwise they could be applied before the client retries the rejected mutation.
    /// </summary>
    public bool IsRejecting => _isRejecting;

    public override ulong Revision => Interlocked.Read(ref _revision);

    /// <summary>Waits until a request with this rule may start.</summary>
    /// <param name="rule">The rule of the request.</param>
    /// <param name="broken">Cancelled when the connection breaks. The earlier requests then end, and this one must not start.</param>
    public Task WaitToStartAsync(StartRule rule, CancellationToken broken)
    {
        if (rule == StartRule.Unordered) return Task.CompletedTask;
        if (rule is StartRule.Exclusive or StartRule.Waiting) return WaitForAllAsync(broken);
        return rule == _lastRule ? Task.CompletedTask : WaitForOrderedAsync(broken);
    }

    /// <summary>Waits for all earlier requests. A client matches a response without a call number to its oldest open request, so numbered ones count.</summary>
    public async Task WaitForAllAsync(CancellationToken broken)
    {
        await WaitForOrderedAsync(broken).ConfigureAwait(false);
        await _pending.WaitUntilUnorderedSentAsync().ConfigureAwait(false);
        broken.ThrowIfCancellationRequested();
    }

    /// <summary>Starts a request. Pass the result to <see cref="Complete"/> and then to <see cref="MarkSent"/>.</summary>
    public Ticket Start(StartRule rule)
    {
        if (rule == StartRule.Unordered)
        {
            _pending.AddUnordered();
            return new(Number: null, PipelineSlot.None);
        }

        _lastRule = rule;
        var number = _pending.Add();
        if (rule != StartRule.Pipelined) return new(number, PipelineSlot.None);
        _lastSlot = new(_pending, earlier: number, _lastSlot.Passed);
        return new(number, _lastSlot);
    }

    /// <summary>Starts and completes a request that the connection rejects unread. Its response has no call number, so it follows all numbered ones.</summary>
    public async Task<Ticket> AddRefusalAsync()
    {
        await _pending.WaitUntilUnorderedSentAsync().ConfigureAwait(false);
        var ticket = new Ticket(_pending.Add(), PipelineSlot.None);
        Complete(ticket);
        return ticket;
    }

    /// <summary>Reports that a request has its response, or was abandoned.</summary>
    public void Complete(Ticket ticket)
    {
        ticket.Slot.Pass();
        if (ticket.Number is { } number) _pending.Complete(number);
    }

    /// <summary>Reports that the response to a request was sent or abandoned.</summary>
    public void MarkSent(Ticket ticket)
    {
        if (ticket.Number is null) _pending.MarkUnorderedSent();
        else _pending.MarkSent();
    }

    /// <summary>Records that a request was rejected.</summary>
    public void StartRejecting() => _isRejecting = true;

    /// <summary>Reports that the client has paused before its next request. If all responses were sent by then, it knows about a rejection.</summary>
    public void NotePause()
    {
        if (!_isRejecting || !AreAllSent) return;
        _isRejecting = false;
        _lane?.Resume();
    }

    // A client that numbers its requests sends again at any time. So a rejection does not extend to such requests, or start with them.
    public override bool Rejects(Request mutation) => _isRejecting && mutation.Call is null;

    public override ProposalLane? LaneOf(PipelineSlot slot, MembershipReplica replica)
    {
        if (!slot.IsPipelined) return null;
        if (_lane is null) Interlocked.CompareExchange(ref _lane, replica.OpenClientLane(), null);
        return _lane;
    }

    public override void Record(Request mutation, PipelineSlot slot, in Outcome outcome)
    {
        RaiseRevision(outcome.Revision);
        var mustBeRepeated = outcome.Revision == 0 && outcome.Code.Row().Kind is CodeKind.Busy or CodeKind.Unknown;
        if (!mustBeRepeated) return;
        if (mutation.Call is null) StartRejecting();
        else if (slot.IsPipelined) _lane?.Resume();
    }

    private async Task WaitForOrderedAsync(CancellationToken broken)
    {
        await _pending.WaitUntilCompleteAsync(_pending.Position).ConfigureAwait(false);
        broken.ThrowIfCancellationRequested();
    }

    private void RaiseRevision(ulong revision)
    {
        var present = Revision;
        while (revision > present)
        {
            var found = Interlocked.CompareExchange(ref _revision, revision, present);
            if (found == present) return;
            present = found;
        }
    }
}

/// <summary>A started request in the order of its connection.</summary>
/// <param name="Number">The position of its response; null for a response that may overtake others.</param>
/// <param name="Slot">Its position among the pipelined mutations.</param>
internal readonly record struct Ticket(long? Number, PipelineSlot Slot);
