using Membership.State;
using Membership.Testing.Rules;

namespace Membership.Tests.Properties.Releases;

/// <summary>Recognizes the intended differences for a known machine that shows a join key.</summary>
internal static class KeyDifferences
{
    public static bool ReplacesTags(Difference d) =>
        NewKeyOfMember(d) is { } use && d.Fact == new Fact(Aspect.Tags, use.Network, use.Node) && Equals(d.New, Facts.Text(use.Key.Tags));

    public static bool ReplacesExpiry(Difference d)
    {
        if (NewKeyOfMember(d) is not { } use || d.Fact != new Fact(Aspect.MemberExpiry, use.Network, use.Node)) return false;
        return IsPlainMember(use) && NewExpiry(d) == After(d, use.Key.MemberLifetimeS);
    }

    public static bool ReplacesLease(Difference d)
    {
        if (NewKey(d) is not { } use || d.Fact.Node != use.Node || !IsPlainMember(use)) return false;
        if (d.Newest.After.Networks().Count(network => d.Newest.After.Member(network.Id, use.Node) is not null) > 1) return false;
        return d.Fact.Aspect switch
        {
            Aspect.Lifetime => Equals(d.New, use.Key.NodeLifetimeS),
            Aspect.NodeExpiry => NewExpiry(d) == Math.Min(After(d, use.Key.NodeLifetimeS), ImposedExpiries.OfNodeIn(d.Newest.Before, use.Node).Fixed),
            _ => false,
        };
    }

    public static bool SpendsUse(Difference d)
    {
        if (NewKeyOfMember(d) is not { Key.Uses: > 0 } use || d.Fact.Key != use.Key.Id) return false;
        var left = use.Key.Uses - use.Key.Used - 1;
        return left == 0 ? d.New is null : Equals(d.New, left);
    }

    public static bool ForgetsUnapplied(Difference d)
    {
        if (d is not { New: Code.JoinTokenInvalid, Mutation: EnrolNode request } || KeyUse.Of(d.Newest) is not null) return false;
        var node = d.Released.Outcomes[0].Results.Node;
        var uses = d.Newest.Earlier.Steps.Select(KeyUse.Of).OfType<KeyUse>()
            .Where(use => use.Key.Enrols && use.Network == request.Network && use.Node == node)
            .ToList();
        return uses.Count > 0 && !uses.Exists(use => use.IsSpent);
    }

    public static bool RefusesRemoved(Difference d) => d.New is Code.JoinTokenInvalid && KeyUse.Of(d.Newest)?.LastDeparture() is { IsRemoval: true };

    public static bool RefusesExpired(Difference d) =>
        d.New is Code.JoinTokenInvalid && KeyUse.Of(d.Newest)?.LastDeparture()?.Expiry <= d.Newest.After.ClusterTime;

    public static bool KeepsExpiry(Difference d)
    {
        if (KeyUse.Of(d.Newest) is not { } use || d.Fact != new Fact(Aspect.MemberExpiry, use.Network, use.Node)) return false;
        return NewExpiry(d) == use.LastDeparture()?.Expiry && NewExpiry(d) < After(d, use.Key.MemberLifetimeS);
    }

    /// <summary>Returns the enrolment of a node that the key has not admitted before.</summary>
    private static KeyUse? NewKey(Difference d)
    {
        if (!d.Newest.Had<EnrolNode>(Code.Ok) || KeyUse.Of(d.Newest) is not { } use) return null;
        return use.Admissions.Any(earlier => earlier.Node == use.Node) ? null : use;
    }

    private static KeyUse? NewKeyOfMember(Difference d) => NewKey(d) is { } use && d.Newest.Before.Member(use.Network, use.Node) is not null ? use : null;

    private static bool IsPlainMember(KeyUse use) => use.Step.After.Member(use.Network, use.Node)?.Role == Role.Member;

    private static long NewExpiry(Difference d) => d.New as long? ?? EndTables.Never;

    private static long After(Difference d, uint lifetimeS) => lifetimeS == 0 ? EndTables.Never : d.Newest.After.ClusterTime + (lifetimeS * 1000L);
}
