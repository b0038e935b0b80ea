using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Membership.Audit;
using Membership.Collections;
using Membership.Events;
using Membership.Legacy;
using Membership.Mutations;
using Membership.State;

namespace Membership.Entries;

/// <summary>Applies entries to a draft, in the order of the log.</summary>
/// <remarks>Source: reference/mutations.md. Only one thread at a time can use an instance.</remarks>
internal sealed class EntryRun(Draft state)
{
    // Each entry removes up to this number of expired sessions, and two more for each of its mutations. A mutation creates at most one session, so expired
    // sessions cannot accumulate.
    private const int ExpiredSessionsBase = 256;

    // A preview discards its work, so concurrent previews would all sweep the same records. A few are enough to free the capacity for one mutation.
    private const int PreviewSweepMax = 4;

    private readonly MutationContext _context = new(state);
    private readonly AuditChain _audit = new();
    private readonly Lookahead _lookahead = new(state);
    private readonly DecodedProposal[] _decoded = new DecodedProposal[Prefetch.KeysMax];
    private readonly ImmutableArray<AppliedEvent>.Builder _events = ImmutableArray.CreateBuilder<AppliedEvent>();
    private readonly ImmutableArray<CallerWork>.Builder _work = ImmutableArray.CreateBuilder<CallerWork>();
    private long _effort;

    private Sweep Sweep => field ??= new(_context);

    /// <summary>Applies one entry.</summary>
    public AppliedEntry Run(in EntryFrame entry, long term)
    {
        state.Term = term;
        if (entry.StateVersion > state.StateVersion) Migrations.Upgrade(state, entry.StateVersion.Value);
        if (entry.Settings is var (founding, limit))
        {
            if (state.Header.FoundingId == 0) state.Header.FoundingId = founding;
            state.SetLimit(limit);
        }

        if (entry.Reader is { } reader) state.ChangeReader(reader);
        if (entry.Batch is not { } batch) return new([], [], IsReadable: true) { Checkpoint = entry.Checkpoint };

        _effort = 0;
        var (timeBefore, wasHolding) = (state.Now, state.Header.Hold.IsActive && Sweep.IsBehind);
        MoveTime(batch.Time);
        RemoveExpiredOffers(SweepLimit(state.Limits.SweepMax));
        if (Sweep.RemoveOldest(SweepLimit(state.Limits.ExpiredMax))) PublishEvents();
        var isBehind = Sweep.IsBehind;
        ReadOnlySpan<ReadOnlyMemory<byte>> mutations = batch.Mutations;
        SessionLimits.RemoveExpired(state, SweepLimit(ExpiredSessionsBase) + 2 * mutations.Length);
        IdempotencyKeys.RemoveOld(state, SweepLimit(ExpiredSessionsBase));
        var outcomes = new Outcome[mutations.Length];
        _events.Capacity = Math.Max(_events.Count, outcomes.Length);
        for (var start = 0; start < outcomes.Length; start += _decoded.Length)
        {
            var count = Math.Min(_decoded.Length, outcomes.Length - start);
            for (var i = 0; i < count; i++) _decoded[i] = ProposalFormat.Read(mutations[start + i], state.StateVersion);
            _lookahead.FetchRecords(_decoded.AsSpan(0, count));
            for (var i = 0; i < count; i++)
            {
                var rejection = isBehind ? RemoveExpiredBefore(_decoded[i]) : null;
                outcomes[start + i] = Run(_decoded[i], mutations[start + i].Length, rejection);
                _context.ChangesBeforeRemoval = null;
            }
        }

        if (!state.IsPreview) state.RemoveMembersOfDeleted();
        if (!state.IsPreview) ReportHeldRecords(timeBefore, wasHolding);
        state.TrimTrails();
        var work = _work.ToImmutable();
        _work.Clear();
        return new(ImmutableCollectionsMarshal.AsImmutableArray(outcomes), _events.DrainToImmutable(), IsReadable: true)
        {
            Networks = state.TakeNetworkVersions(),
            Work = work,
            Effort = _effort,
        };
    }

    private int SweepLimit(int limit) => state.IsPreview ? Math.Min(limit, PreviewSweepMax) : limit;

    // Moves cluster time before anything else. Expired records that are not held must not become live again when time goes back.
    private void MoveTime(long leaderTime)
    {
        state.LeaderTime = leaderTime;
        ClusterClock.Advance(state, leaderTime);
        if (!ClusterClock.IsAhead(state.Header, leaderTime, state.Limits) || leaderTime < state.Header.TimeFloor) return;
        RemoveExpiredOffers(int.MaxValue);
        BeginSystemMutation();
        TimeCorrection.SetBack(_context);
        PublishEvents();
    }

    private void ReportHeldRecords(long timeBefore, bool wasHolding)
    {
        if (state.StateVersion < StateVersions.HeldRecordEvents) return;
        var haveReturned = wasHolding && state.Now < timeBefore;
        var haveExpired = state.Header.Hold.IsActive && state.Tables.Ends.FirstAfter(timeBefore) <= state.Now;
        if (!haveReturned && !haveExpired) return;
        BeginSystemMutation();
        Publish(new HeldRecordsChanged(), _context.Actor, _context.ActorRole, requestId: null);
    }

    // Removes expired invites, join keys and join requests.
    private void RemoveExpiredOffers(int max)
    {
        if (state.Header.Hold.IsActive) return;
        RemoveExpiredInvites(max);
        if (Sweep.RemoveKeysAndRequests(max)) PublishEvents();
    }

    // Removes the expired records that a mutation names. A request that fails must not remove held records, so it is first tried on a savepoint. Returns its
    // rejection in that case.
    private Outcome? RemoveExpiredBefore(in DecodedProposal proposal)
    {
        var (header, mutation) = (proposal.Header, proposal.Mutation);
        if (state.Header.Hold.IsActive)
        {
            if (mutation is null || !Sweep.NamesExpired(header.Actor, mutation)) return null;
            if (mutation is RunTransaction transaction && _context.StateVersion >= StateVersions.Guests)
                _context.ChangesBeforeRemoval = ConditionRules.FindLastChanges(state, transaction.Conditions);
            var saved = state.Save();
            Sweep.RemoveThoseOf(header.Actor, mutation);
            state.Header.Revision++;
            _context.Begin(WithKeyVersion(header.Actor));
            var code = ActorGate.IsCurrent(_context) ? ExactlyOnce.CheckFreshness(_context, header) : Code.StaleCredential;
            var tried = code == Code.Ok ? Decide(proposal) : new(code, 0);
            state.RollBack(saved);
            if (!tried.IsOk) return tried;
        }

        if (Sweep.RemoveThoseOf(header.Actor, mutation)) PublishEvents();
        return null;
    }

    // Removes expired invites, the oldest first. All these removals have the same revision.
    private void RemoveExpiredInvites(int max)
    {
        var removed = 0;
        while (removed < max && state.TryGetExpiredInvite(out var oldest))
        {
            if (removed++ == 0) BeginSystemMutation();
            var (_, network, target) = oldest;
            var invite = state.GetHeldInvite(target, network);
            state.RemoveInvite(target, network, invite);
            Publish(new InviteExpired(network, target), _context.Actor, _context.ActorRole, requestId: null);
        }
    }

    // A change that the state machine makes without a request also gets a new revision.
    private void BeginSystemMutation()
    {
        state.Header.Revision++;
        _context.Begin(Actor.System);
    }

    // Every proposal takes a revision, even a duplicate or a malformed one.
    private Outcome Run(in DecodedProposal proposal, int bytes, in Outcome? knownRejection)
    {
        state.Header.Revision++;
        var (header, mutation) = (proposal.Header, proposal.Mutation);
        if (!proposal.HasHeader || header.Settled >= header.RequestId.Sequence) return Rejected(Code.InvalidArgument);
        _context.Begin(WithKeyVersion(header.Actor));

        // 1. Deduplicate.
        if (ExactlyOnce.Deduplicate(_context, header, mutation, out var slot) is { } decided) return Skip(mutation, bytes, decided);

        // 2. Check capacity.
        var capacity = Capacity.Check(_context, header, mutation, slot);
        if (capacity.IsDenied) return Skip(mutation, bytes, Rejected(capacity.Code));

        // 3. Apply. The caller pays for the mutation's own edits, but not for the bookkeeping that follows.
        var outcome = capacity.Exemption switch
        {
            Exemption.Renewal => ApplyExemptRenewal(proposal, knownRejection, capacity.Code),
            Exemption.Removal => ApplyExemptRemoval(proposal, knownRejection, capacity.Code),
            _ => Apply(proposal, knownRejection),
        };
        SuspendedEnrolment.Renew(_context, mutation, outcome);
        var edits = state.Edits;
        Leases.EndGraceIfRenewed(state);

        // 4. Record.
        if (capacity.CanStore(outcome)) ExactlyOnce.Store(_context, header, slot, outcome);
        RecordEventsAndWork(proposal, outcome, bytes, edits);
        return outcome;
    }

    private Outcome Rejected(Code code) => new(code, _context.Revision);

    // A node does not pay for a request that never runs, because anyone could have replayed it. A token can only be sent by its holder.
    private Outcome Skip(Mutation? mutation, int bytes, in Outcome outcome)
    {
        if (_context.Actor.Kind == ActorKind.NetworkAdmin) ReportWork(mutation, bytes, edits: default);
        return outcome;
    }

    private Outcome Apply(in DecodedProposal proposal, in Outcome? knownRejection) =>
        knownRejection is { } known ? known with { Revision = _context.Revision } : Decide(proposal);

    private Outcome ApplyExemptRenewal(in DecodedProposal proposal, in Outcome? knownRejection, Code otherwise)
    {
        var outcome = Apply(proposal, knownRejection);
        if (!outcome.IsOk) return Rejected(otherwise);
        return outcome with { Results = outcome.Results with { OutcomeNotStored = true } };
    }

    private Outcome ApplyExemptRemoval(in DecodedProposal proposal, in Outcome? knownRejection, Code otherwise)
    {
        var saved = state.Save();
        var outcome = Apply(proposal, knownRejection);
        var hasRemoved = outcome.IsOk && state.Tables.Bytes != saved.Tables.Bytes;
        if (!hasRemoved)
        {
            state.RollBack(saved);
            return Rejected(otherwise);
        }

        state.Release(saved);
        return outcome;
    }

    private void RecordEventsAndWork(in DecodedProposal proposal, in Outcome outcome, int bytes, in EditCount edits)
    {
        var mutation = proposal.Mutation;
        var (eventsBefore, auditBytesBefore) = (_events.Count, state.AuditBytes);
        if (outcome.IsOk) PublishEvents(ExactlyOnce.ShownId(_context, proposal.Header.RequestId, mutation!), mutation);

        var steps = mutation is RunTransaction transaction ? transaction.Steps.Length + transaction.Conditions.Length : 1;
        _effort += Math.Max(steps, Math.Max(edits.Added, edits.Removed));
        if (_context.Actor.Kind is ActorKind.Node or ActorKind.NetworkAdmin)
            ReportWork(mutation, bytes, edits, _events.Count - eventsBefore, state.AuditBytes - auditBytesBefore);
    }

    // Most mutations of nodes are small. Their number has a limit of its own.
    private void ReportWork(Mutation? mutation, int bytes, in EditCount edits, int events = 0, long auditBytes = 0)
    {
        var units = CallerWork.UnitsOf(mutation, bytes, edits);
        var records = Math.Max(events, (double)auditBytes * state.Limits.AuditRecordsMax / Math.Max(1, state.Limits.AuditBytesKept));
        if (units == 1 && _context.Actor.Kind == ActorKind.Node) units = 0;
        if (units > 0 || records > 0) _work.Add(new(_context.Actor, units, state.LeaderTime) { TrailRecords = records });
    }

    // All events of a transaction have its last revision, so no page of a watch ends between them.
    private void PublishEvents(RequestId? requestId = null, Mutation? cause = null)
    {
        var start = _events.Count;
        foreach (var (happened, actor, role) in _context.EventsInOrder()) Publish(happened, actor, role, requestId, cause);
        LaterAdmissions.Mark(_events, start, _events.Count);
    }

    private Outcome Decide(in DecodedProposal proposal)
    {
        state.Edits = default;
        if (proposal.Mutation is not { } mutation) return new(proposal.Fault, _context.Revision);
        if (Proposal.CheckShape(mutation) is { } fault) return fault.ToOutcome(_context.Revision);
        _context.IsAudited = mutation.IsAnnotated && state.StateVersion >= StateVersions.People;
        var code = SuspensionGate.Apply(_context, mutation);
        if (code == Code.Ok && _context is { IsAudited: true, HasEvents: false, Results.Node: var node })
            _context.Emit(new RequestRecorded(mutation.Kind.ToText(), new(mutation.Subject.Network, node.IsNobody ? null : node)));
        return new(code, _context.Revision, code == Code.Ok ? _context.Results : _context.Refusal) { Transaction = _context.Transaction };
    }

    // The key version 0 stands for the node's current key.
    private Actor WithKeyVersion(Actor actor) =>
        actor is { Kind: ActorKind.Node, Version: 0 } && state.StateVersion >= StateVersions.Transactions && state.TryGetNode(actor.Node, out var node)
            ? Actor.ForNode(actor.Node, node.KeyVersion)
            : actor;

    private void Publish(Event e, Actor actor, string actorRole, RequestId? requestId, Mutation? cause = null)
    {
        var applied = new AppliedEvent(_context.Revision, _context.Now, actor, actorRole, requestId, e) { OnBehalfOf = cause?.OnBehalfOf };
        _events.Add(applied);
        if (e is ValueEvent && !_context.IsAudited)
        {
            var next = state.NextValueEventNumber;
            state.TryAppendValueEvent(next, applied.Revision, _audit.EncodeValueEvent(next, state.Header.LastAuditNumber, applied));
            return;
        }

        var number = ++state.Header.LastAuditNumber;
        state.AppendAudit(applied.Revision, _audit.Append(number, ref state.Header.AuditHead, applied, cause?.AuditReason));
    }
}
