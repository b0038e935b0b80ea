namespace Membership.Tests.Model;

// Section 5 of the specification: idempotency keys.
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

    /// <summary>The events of a request that creates a join key do not show its id (section 4).</summary>
    private RequestId ShownId(Proposal proposal)
    {
        var mutations = proposal.Mutation is RunTransaction transaction ? transaction.Steps.Select(step => step.Mutation) : [proposal.Mutation];
        return Version >= 9 && mutations.OfType<CreateJoinKey>().Any() ? new(0, Revision) : proposal.RequestId;
    }

    private Outcome? MakeRoomForKey(ModelSessionOwner owner)
    {
        RemoveEndedKeys();
        if (owner.Kind != ActorKind.Admin && Keys.Count(key => key.Owner.SharesBoundWith(owner)) >= BoundOf(owner))
            return Refused(Code.TooManySessions, "keys");
        return Keys.Count >= Limits.SessionsMax ? Refused(Code.Overloaded, "keys") : null;
    }

    private void Keep(ModelSessionOwner owner, Proposal proposal, Outcome outcome)
    {
        Keys.Add(new(owner, new(proposal.Fingerprint, outcome), SessionTime));
        if (proposal.IssuedAt is not null) (_lastSigned, _hasSigned) = ((Time, SessionTime), true);
    }

    private static int WeightOf(ModelKey key) => 1 + ((key.Stored.Outcome.Transaction?.Steps.Length ?? 0) / 10);

    private void RemoveEndedKeys()
    {
        while (Keys is [var oldest, ..])
        {
            var age = SessionTime - oldest.LastUse;
            if (age > Limits.IdempotencyKeyTtlMs) Hits.Add("session", "key gone by age");
            else if (age > CrowdedKeyLifeMs && Keys.Sum(WeightOf) > Limits.IdempotencyKeysKept) Hits.Add("session", "key crowded out");
            else return;
            Keys.RemoveAt(0);
        }
    }
}
