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
        MoveTime(batch.Time);
        RemoveExpiredOffers(SweepLimit(state.Limits.SweepMax));
        if (Sweep.RemoveOldest(SweepLimit(state.Limits.ExpiredMax))) PublishEvents();
        var isBehind = Sweep.IsBehind;
        ReadOnlySpan<ReadOnlyMemory<byte>> mutations = batch.Mutations;
        ExactlyOnce.RemoveExpired(state, SweepLimit(ExpiredSessionsBase) + 2 * mutations.Length);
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
            state.TryGetHeldInvite(target, network, out var invite);
            state.RemoveInvite(target, network, invite);
            Publish(new InviteExpired(network, target), _context.ActorRole, requestId: null);
        }
    }

    // A change that the state machine makes without a request also gets a new revision.
    private void BeginSystemMutation()
    {
        state.Header.Revision++;
        _context.Begin(Actor.System);
    }

    // Applies one mutation: assigns its revision, performs the session checks of reference/retries.md, and then calls the mutation.
    private Outcome Run(in DecodedProposal proposal, int bytes, Outcome? rejection)
    {
        state.Header.Revision++;
        var header = proposal.Header;
        if (!proposal.HasHeader || header.Settled >= header.RequestId.Sequence) return new(Code.InvalidArgument, _context.Revision);

        _context.Begin(WithKeyVersion(header.Actor));
        var mutation = proposal.Mutation;
        var place = ExactlyOnce.PlaceOf(state, header, mutation);
        var refusal = ExactlyOnce.Admit(_context, header, mutation, place, out var session);
        var needsRoom = refusal is null && place is OutcomePlace.Session or OutcomePlace.Key;
        var (room, exemption) = needsRoom ? StateRoom.Check(_context, header, mutation, session) : default;
        if (refusal is not null || (room != Code.Ok && exemption == Exemption.None))
        {
            // Anyone who has recorded a node's request can repeat it, but only the holder of a token can send the token.
            if (header.Actor.Kind == ActorKind.NetworkAdmin) ReportWork(mutation, bytes, edits: default);
            return refusal ?? new(room, _context.Revision);
        }

        var saved = exemption == Exemption.Removal ? state.Save() : null;
        var outcome = rejection is { } known ? known with { Revision = _context.Revision } : Decide(proposal);
        var (edits, events, auditBytes) = (state.Edits, _events.Count, state.AuditBytes);
        var steps = mutation is RunTransaction all ? all.Steps.Length + all.Conditions.Length : 1;
        _effort += Math.Max(steps, Math.Max(edits.Added, edits.Removed));
        if (room != Code.Ok && (!outcome.IsOk || state.Tables.Bytes == saved?.Tables.Bytes))
        {
            if (saved is not null) state.RollBack(saved);
            outcome = new(room, _context.Revision);
        }
        else if (saved is not null)
        {
            state.Release(saved);
        }

        Leases.EndGraceIfRenewed(state);
        if (room == Code.Ok || (outcome.IsOk && exemption == Exemption.Removal)) ExactlyOnce.Store(_context, header, place, session, outcome);
        else if (outcome.IsOk) outcome = outcome with { Results = outcome.Results with { OutcomeNotStored = true } };
        if (outcome.IsOk) PublishEvents(ExactlyOnce.ShownId(_context, header.RequestId, mutation!), mutation);
        if (header.Actor.Kind is ActorKind.Node or ActorKind.NetworkAdmin)
            ReportWork(mutation, bytes, edits, _events.Count - events, state.AuditBytes - auditBytes);
        return outcome;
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
        foreach (var (happened, role) in _context.EventsInOrder()) Publish(happened, role, requestId, cause);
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

    private void Publish(Event e, string actorRole, RequestId? requestId, Mutation? cause = null)
    {
        var applied = new AppliedEvent(_context.Revision, _context.Now, _context.Actor, actorRole, requestId, e) { OnBehalfOf = cause?.OnBehalfOf };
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
