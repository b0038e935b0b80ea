using Membership.Events;
using Membership.Testing.Rules;

namespace Membership.Tests.Properties.Releases;

/// <summary>Recognizes the intended differences for a registered node that enrols with a join key.</summary>
internal static class KeyDifferences
{
    public static bool ReplacesTags(Difference d) =>
        Enrolment(d) is { } use && IsOfMember(d, use, Aspect.Tags) && MayReplaceTags(use) && Equals(d.New, Facts.Text(use.Key.Tags));

    public static bool ReplacesExpiry(Difference d) =>
        Enrolment(d) is { } use && IsOfMember(d, use, Aspect.MemberExpiry) && MayReplaceExpiry(use) && d.NewExpiry == d.EndIn(use.Key.MemberLifetimeS);

    public static bool ReplacesLease(Difference d) => Enrolment(d) is { } use && MayReplaceLease(use) && HasLifetime(d, use, use.Key.NodeLifetimeS);

    public static bool SpendsUse(Difference d)
    {
        if (Enrolment(d) is not { IsOfMember: true, Key.Uses: > 0 } use || d.Fact.Key != use.Key.Id) return false;
        if (use.Admissions.Any(earlier => earlier.Node == use.Node) || HasNoEffect(use)) return false;
        var left = use.Key.Uses - use.Key.Used - 1;
        return left == 0 ? d.New is null : Equals(d.New, left);
    }

    public static bool KeepsSetting(Difference d)
    {
        // A key of version 11 has imposed the lifetime that the node had chosen itself.
        if (d.Old is Code.NotAuthorized)
            return NodeExpiryDifferences.ExceedsImposedLease(d, d.Released.Before) && !NodeExpiryDifferences.ExceedsImposedLease(d, d.Newest.Before);
        if (Enrolment(d) is not { } use || !KeyUse.Of(d.Released)!.IsSpent) return false;

        // A key that has admitted the machine before takes no second use, and no longer replaces another key.
        var isKnown = use.IsOfMember && use.Admissions.Any();
        if (IsOfMember(d, use, Aspect.Tags)) return d.IsKept && (isKnown || !MayReplaceTags(use));
        if (IsOfMember(d, use, Aspect.MemberExpiry)) return d.IsKept && (isKnown || !MayReplaceExpiry(use));
        if (d.Fact.Key == use.Key.Id) return d.IsKept && (isKnown || HasNoEffect(use));
        return d.Newest.Before.AsAdmin().GetNode(use.Node).Answer is { } node && HasLifetime(d, use, node.LifetimeS) && (isKnown || !MayReplaceLease(use));
    }

    public static bool AppliesSomeTerms(Difference d) =>
        KeyUse.Of(d.Released) is { IsSpent: false } && (ReplacesTags(d) || ReplacesExpiry(d) || ReplacesLease(d) || SpendsUse(d));

    private static KeyUse? Enrolment(Difference d) => d.Fact.Aspect != Aspect.Outcome && d.Mutation is EnrolNode ? KeyUse.Of(d.Newest) : null;

    private static bool IsOfMember(Difference d, KeyUse use, Aspect aspect) => use.IsOfMember && d.Fact == new Fact(aspect, use.Network, use.Node);

    private static bool HasNoEffect(KeyUse use) => !use.Step.Outcomes[0].Results.Network.IsBackbone
        && !use.Step.Emitted<Event>().Any(one => one is MemberTagsChanged or MemberExpirySet or NodeEphemeralSet);

    private static bool HasLifetime(Difference d, KeyUse use, uint lifetimeS) => d.Fact.Node == use.Node && d.Fact.Aspect switch
    {
        Aspect.Lifetime => Equals(d.New, lifetimeS),
        Aspect.NodeExpiry => d.NewExpiry == Math.Min(d.EndIn(lifetimeS), ImposedExpiries.OfNodeIn(d.Newest.Before, use.Node).Fixed),
        _ => false,
    };

    // A record from before state version 12 does not show who has set it, so it stays.
    private static bool MayReplaceTags(KeyUse use)
    {
        if (DecisionsOf(use) is not { HasSetTags: false, Admission.After.Version: >= StateVersions.Guests }) return false;
        return use.Key.MemberLifetimeS == 0 || MayReplaceExpiry(use);
    }

    private static bool MayReplaceExpiry(KeyUse use)
    {
        if (!IsPlainMember(use)) return false;
        if (DecisionsOf(use) is not { HasSetExpiry: false, Admission: { After.Version: >= StateVersions.Guests } admission }) return false;
        return KeyUse.Of(admission) is not null && admission.After.Member(use.Network, use.Node)!.ExpirySetBy is null or { Kind: SetterKind.JoinKey };
    }

    private static bool MayReplaceLease(KeyUse use)
    {
        var registration = use.Step.Earlier.Steps.Find(step => step.Emitted<NodeRegistered>().Any(registered => registered.Node == use.Node));
        if (registration is not { After.Version: >= StateVersions.Guests } || DecisionsOf(use).HasSetLifetime || !IsPlainMember(use)) return false;
        return use.Step.After.Networks().Count(network => use.Step.After.Member(network.Id, use.Node) is not null) == 1;
    }

    private static bool IsPlainMember(KeyUse use) => use.Step.After.Member(use.Network, use.Node)?.Role == Role.Member;

    private static Decisions DecisionsOf(KeyUse use) => new(use.Step.Earlier, use.Network, use.Node);
}
