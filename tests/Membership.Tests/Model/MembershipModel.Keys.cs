namespace Membership.Tests.Model;

// Source: reference/retries.md, idempotency keys.
internal sealed partial class MembershipModel
{
    private const long CrowdedKeyLifeMs = 4 * 60_000;

    /// <summary>The key that has been unused the longest comes first.</summary>
    public List<ModelKey> Keys { get; } = [];

    private bool HasKey(Proposal proposal) => Version >= 5 && proposal.RequestId.Sequence == ulong.MaxValue;

    private Outcome Repeat(ModelKey key, Proposal proposal)
    {
        if (key.Stored.Content != proposal.Fingerprint) return Refused(Code.RequestIdReused, "key");
        Hits.Add("session", "repeated with a key");
        var repeated = key.Stored.Outcome with { Repeated = true };
        if (Version >= 9 && (FaultOfAge(proposal) is not null || IsStale(proposal.Actor)))
        {
            Hits.Add("session", "key not renewed");
            return repeated;
        }

        Keys.Remove(key);
        Keep(key.Owner, proposal, key.Stored.Outcome);
        return repeated;
    }

    /// <summary>The events of a request that creates a join key do not show its id (reference/events.md).</summary>
    private RequestId ShownId(Proposal proposal)
    {
        var mutations = proposal.Mutation is RunTransaction transaction ? transaction.Steps.Select(step => step.Mutation) : [proposal.Mutation];
        return Version >= 9 && mutations.OfType<CreateJoinKey>().Any() ? new(0, Revision) : proposal.RequestId;
    }

    private Outcome? MakeRoomForKey(ModelSessionOwner owner)
    {
        RemoveEndedKeys(max: 2);
        if (Version >= 9) return MakeRoomInShare(owner);
        if (owner.Kind != ActorKind.Admin && Keys.Count(key => key.Owner.SharesBoundWith(owner)) >= BoundOf(owner))
            return Refused(Code.TooManySessions, "keys");
        return Keys.Count >= Limits.SessionsMax ? Refused(Code.Overloaded, "keys") : null;
    }

    private void Keep(ModelSessionOwner owner, Proposal proposal, Outcome outcome)
    {
        Keys.Add(new(owner, new(proposal.Fingerprint, outcome), SessionTime));
        if (proposal.IssuedAt is not null) (_lastSigned, _hasSigned) = ((Time, SessionTime), true);
    }

    private Outcome? MakeRoomInShare(ModelSessionOwner owner)
    {
        var isAdmin = owner.Kind == ActorKind.Admin;
        while (!isAdmin && Keys.FindAll(key => key.Owner.SharesBoundWith(owner)) is var own && own.Sum(WeightOf) >= BoundOf(owner))
        {
            if (!MayEndEarly(own[0])) return Refused(Code.TooManySessions, "keys");
            Keys.Remove(own[0]);
        }

        return Keys.Count(key => key.Owner.Kind == ActorKind.Admin == isAdmin) >= Limits.SessionsMax ? Refused(Code.Overloaded, "keys") : null;
    }

    private static int WeightOf(ModelKey key) => WeightOf(key.Stored);

    private static int WeightOf(ModelOutcome stored) => 1 + ((stored.Outcome.Transaction?.Steps.Length ?? 0) / 10);

    private bool MayEndEarly(ModelKey key) => SessionTime - key.LastUse > CrowdedKeyLifeMs;

    private void RemoveEndedKeys(int max = int.MaxValue)
    {
        while (max-- > 0 && Keys is [var oldest, ..])
        {
            var isAged = SessionTime - oldest.LastUse > Limits.IdempotencyKeyTtlMs;
            if ((isAged ? oldest : Surplus().FirstOrDefault(MayEndEarly)) is not { } ended) return;
            Hits.Add("session", isAged ? "key gone by age" : "key crowded out");
            Keys.Remove(ended);
        }
    }

    /// <summary>The keys that end early once they are old enough, in this order.</summary>
    private IEnumerable<ModelKey> Surplus()
    {
        var kept = Limits.IdempotencyKeysKept;
        if (Version < 9) return Keys.Sum(WeightOf) > kept ? Keys.Take(1) : [];
        var (ofAdmins, ofOthers) = (Keys.FindAll(key => key.Owner.Kind == ActorKind.Admin), Keys.FindAll(key => key.Owner.Kind != ActorKind.Admin));
        var callers = ofOthers.GroupBy(key => (key.Owner.Kind, key.Owner.Id)).OrderByDescending(own => own.Sum(WeightOf)).ThenBy(own => own.Key).ToList();
        var heaviest = callers.Take(16).Where(own => own.Sum(WeightOf) * callers.Count > kept).Select(own => own.First());
        return [.. ofAdmins.Sum(WeightOf) > kept ? ofAdmins.Take(1) : [], .. ofOthers.Sum(WeightOf) > kept ? heaviest : []];
    }
}
