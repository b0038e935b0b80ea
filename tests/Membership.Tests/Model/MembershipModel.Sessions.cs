namespace Membership.Tests.Model;

// Steps (1) to (4) of reference/retries.md: each request is applied once.
internal sealed partial class MembershipModel
{
    private readonly SortedDictionary<uint, ModelRenewal> _renewals = [];

    /// <summary>The latest renewal of each registered node. The id of a removed node is never used again.</summary>
    public IEnumerable<KeyValuePair<uint, ModelRenewal>> Renewals => _renewals.Where(renewal => Node(new(renewal.Key)) is not null);

    private Outcome Mutate(Proposal proposal)
    {
        // `settled` must be lower than the sequence of the request.
        if (proposal.Settled >= proposal.RequestId.Sequence) return Refused(Code.InvalidArgument);
        proposal = proposal with { Actor = WithKeyVersion(proposal.Actor) };
        var owner = ModelSessionOwner.Of(proposal.Actor, proposal.RequestId.Client);
        var session = Sessions.Find(held => held.Owner == owner);

        // (1) the session
        if (session is not null && session.Outcomes.TryGetValue(proposal.RequestId.Sequence, out var stored))
        {
            if (stored.Content != proposal.Fingerprint) return Refused(Code.RequestIdReused);
            Hits.Add("session", stored.Outcome.IsOk ? "repeated success" : "repeated rejection");
            return stored.Outcome with { Repeated = true };
        }

        if (session?.Floor >= proposal.RequestId.Sequence) return Refused(Code.RequestSettled);
        var latest = LiveRenewalOf(proposal.Actor);
        var own = latest?.Id.Client == proposal.RequestId.Client ? latest : null;
        if (own?.Floor >= proposal.RequestId.Sequence) return Refused(Code.RequestSettled);
        if (own?.Id == proposal.RequestId) return own.Stored.Content == proposal.Fingerprint ? Repeat(own) : Refused(Code.RequestIdReused);
        if (HasKey(proposal) && Keys.Find(held => held.Owner == owner) is { } key) return Repeat(key, proposal);

        // (2) the age of a signed request
        if (FaultOfAge(proposal) is var (fault, variant)) return Refused(fault, variant);
        if (session?.HighestExpired >= proposal.RequestId.Sequence) return Refused(Code.RequestSettled);

        // (3) the version of the key or token, including the join token
        if (IsStale(proposal.Actor)) return Refused(Code.StaleCredential, proposal.Actor.Kind.ToString());
        if (HasStaleProof(proposal.Mutation)) return Refused(Code.StaleCredential, "proof");

        // A node's own renewal needs no room.
        if (IsOwnRenewal(proposal) && latest == own)
        {
            if (own is null || proposal.RequestId.Sequence > own.Id.Sequence) return RenewWithoutSession(proposal, session, own);
            if (proposal.IssuedAt <= own.IssuedAt) return Repeat(own);
        }

        // (4) the limits
        if (HasKey(proposal))
        {
            if (MakeRoomForKey(owner) is { } refusal) return refusal;
        }
        else if (HoldsItsShare(owner, proposal.Settled))
        {
            return Refused(Code.TooManyUnsettled);
        }
        else if (session is null)
        {
            if (!EndsStandstill(proposal) && MakeRoom(owner) is { } refusal) return refusal;
        }
        else
        {
            var unsettled = session.Outcomes.Keys.Count(sequence => proposal.Settled is not { } floor || sequence > floor);
            if (unsettled >= Limits.OutcomesMax) return Refused(Code.TooManyUnsettled);
        }

        // (5) the command
        var eventsBefore = Events.Count;
        var outcome = Decide(proposal);
        if (HasKey(proposal)) Keep(owner, proposal, outcome);
        else Record(owner, session, proposal, outcome);
        Hits.AddDecided(proposal.Mutation, outcome, Events.Skip(eventsBefore), Version == Limits.KnownStateVersion);
        return outcome;
    }

    private bool IsOwnRenewal(Proposal proposal) => Version >= 12 && !HasKey(proposal)
        && proposal is { Mutation: RenewNode { AuditReason: null, OnBehalfOf: null } renewal, Actor.Kind: ActorKind.Node, IssuedAt: not null }
        && renewal.Node == proposal.Actor.Node;

    private ModelRenewal? LiveRenewalOf(Actor actor) =>
        actor.Kind == ActorKind.Node ? Renewals.FirstOrDefault(held => held.Key == actor.Id && held.Value.Stored.Until >= SessionTime).Value : null;

    private Outcome RenewWithoutSession(Proposal proposal, ModelSession? session, ModelRenewal? earlier)
    {
        var outcome = Decide(proposal);
        Hits.AddDecided(proposal.Mutation, outcome, [], Version == Limits.KnownStateVersion);
        var stored = new ModelOutcome(proposal.Fingerprint, outcome) { Until = new[] { UntilOf(proposal), earlier?.Stored.Until }.Max() };
        var floor = new[] { proposal.Settled, earlier?.Floor }.Max();
        _renewals[proposal.Actor.Id] = new(proposal.RequestId, stored, floor, Math.Max(proposal.IssuedAt!.Value, earlier?.IssuedAt ?? 0));
        if (session is not null) Settle(session, proposal);
        (_lastSigned, _hasSigned) = ((Time, SessionTime), true);
        return outcome;
    }

    private Outcome Repeat(ModelRenewal renewal)
    {
        Hits.Add("session", "repeated success");
        return renewal.Stored.Outcome with { Repeated = true };
    }

    private long? UntilOf(Proposal proposal) =>
        Version >= 12 && proposal.IssuedAt * 1000 is { } issuedAt ? SessionTime + Math.Max(0, issuedAt - Time) + Limits.SessionTtlMs : null;

    private static void Settle(ModelSession session, Proposal proposal)
    {
        if (proposal.Settled is not { } settled || session.Floor >= settled) return;
        session.Floor = settled;
        foreach (var sequence in session.Outcomes.Keys.Where(sequence => sequence <= settled).ToList()) session.Outcomes.Remove(sequence);
    }

    private (Code Code, string? Variant)? FaultOfAge(Proposal proposal)
    {
        if (proposal.IssuedAt * 1000 is not { } issuedAt) return null;
        if (Time - issuedAt > Limits.FreshnessBehindMs) return (Code.RequestExpired, "behind");
        if (issuedAt - Time > Limits.FreshnessAheadMs) return (Code.RequestFromFuture, null);
        return SessionTime - (Time - issuedAt) <= SessionFloorTime ? (Code.RequestExpired, "floor time") : null;
    }

    /// <summary>Since state version 5, the key version 0 stands for the node's current key.</summary>
    private Actor WithKeyVersion(Actor actor)
    {
        if (Version < 5 || actor is not { Kind: ActorKind.Node, Version: 0 } || Node(actor.Node) is not { } node) return actor;
        Hits.Add("session", node.KeyVersion == 1 ? "current key" : "current key, rotated");
        return Actor.ForNode(actor.Node, node.KeyVersion);
    }

    private bool IsStale(Actor actor) => actor.Kind switch
    {
        ActorKind.Node => Node(actor.Node)?.KeyVersion != actor.Version,
        ActorKind.NetworkAdmin => Network(actor.Network)?.AdminToken?.Version != actor.Version,
        _ => false,
    };

    private bool HasStaleProof(Mutation mutation) => mutation switch
    {
        JoinNetwork { Proof: { } proof } join => Network(join.Network)?.JoinToken is { } token && token.Version != proof.Version,
        CreateJoinKey key when DecodingNow(key) == Code.Ok => Network(key.Network)?.Keys.ContainsKey(key.KeyId) is true,
        RunTransaction transaction when DecodingNow(transaction) == Code.Ok => transaction.Steps.Any(step =>
            step is { NetworkFrom: null, Mutation: JoinNetwork { Proof.Version: not TokenProof.OfEarlierStep } } && HasStaleProof(step.Mutation)),
        _ => false,
    };

    /// <summary>The correction of cluster time works without a free session, because sessions do not expire until then.</summary>
    private bool EndsStandstill(Proposal proposal) =>
        IsAhead && proposal is { Mutation: CorrectClusterTime, Actor.IsAdmin: true } && DecodingNow(proposal.Mutation) == Code.Ok;

    /// <summary>
    /// Makes room for a new session. The limit of the actor rejects the request; the total limit evicts the least recently used session.
    /// </summary>
    private Outcome? MakeRoom(ModelSessionOwner owner)
    {
        if (Sessions.Count(held => held.Owner.SharesBoundWith(owner)) >= BoundOf(owner))
            return Refused(Code.TooManySessions, owner.Kind.ToString());
        if (Sessions.Count < Limits.SessionsMax) return null;

        var longestUnused = Sessions.MinBy(held => held.LastUseRevision)!;
        if (longestUnused.GreatestIssuedAt is { } issuedAt)
        {
            if (issuedAt > SessionTime - Limits.SessionFloorLagMs) return Refused(Code.Overloaded);
            SessionFloorTime = Math.Max(SessionFloorTime, issuedAt);
        }

        Sessions.Remove(longestUnused);
        Hits.Add("session", longestUnused.GreatestIssuedAt is null ? "pushed out, unsigned" : "pushed out, signed");
        return null;
    }

    private bool HoldsItsShare(ModelSessionOwner owner, ulong? settled) => Version >= 9 && owner.Kind is ActorKind.Node or ActorKind.NetworkAdmin
        && Sessions.Where(held => held.Owner.SharesBoundWith(owner))
            .SelectMany(held => held.Outcomes.Where(pair => held.Owner != owner || !(pair.Key <= settled)))
            .Sum(pair => WeightOf(pair.Value)) >= Limits.ActorOutcomesMax;

    private int BoundOf(ModelSessionOwner owner) => owner.Kind switch
    {
        ActorKind.Admin => Limits.AdminSessionsMax,
        ActorKind.Key => Limits.KeySessionsMax,
        _ => Limits.ActorSessionsMax,
    };

    private void Record(ModelSessionOwner owner, ModelSession? session, Proposal proposal, Outcome outcome)
    {
        if (session is null) Sessions.Add(session = new ModelSession { Owner = owner });
        Settle(session, proposal);
        session.Outcomes.Add(proposal.RequestId.Sequence, new(proposal.Fingerprint, outcome) { Until = UntilOf(proposal) });
        foreach (var (sequence, _) in session.Outcomes.TakeWhile(held => held.Value.Until < SessionTime).ToList())
        {
            session.Outcomes.Remove(sequence);
            session.HighestExpired = sequence;
        }

        session.LastUse = SessionTime;
        session.LastUseRevision = Revision;
        if (proposal.IssuedAt * 1000 is not { } issuedAt) return;
        var aged = SessionTime - (Time - issuedAt);
        if (!(session.GreatestIssuedAt >= aged)) session.GreatestIssuedAt = aged;
        (_lastSigned, _hasSigned) = ((Time, SessionTime), true);
    }

    private bool IsExpired(ModelSession session)
    {
        var expired = SessionTime - session.LastUse > Limits.SessionTtlMs
            && !(SessionTime - session.GreatestIssuedAt <= Limits.SessionTtlMs);
        if (expired) Hits.Add("session", "gone by age");
        return expired;
    }

    private Outcome Refused(Code code, string? variant = null)
    {
        Hits.Add("session", variant is null ? code.ToName() : $"{code.ToName()} ({variant})");
        return new(code, Revision);
    }
}
