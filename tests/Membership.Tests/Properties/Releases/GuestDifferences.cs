using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;

namespace Membership.Tests.Properties.Releases;

/// <summary>Recognizes the intended differences that keep a guest from giving access beyond its expiry.</summary>
internal static class GuestDifferences
{
    public static bool CannotExtend(Difference d) => d.Mutation is SetMemberExpiry or SetNetworkAdminToken && !d.Caller.IsNobody && IsRefused(d);

    public static bool TokenCannotExtend(Difference d) => d.Mutation is SetMemberExpiry && d.Caller.IsNobody && IsRefused(d);

    public static bool CannotOpen(Difference d) => d.Mutation is SetJoinRule && IsRefused(d);

    public static bool CannotPromote(Difference d) => d.Mutation is PromoteMember && IsRefused(d);

    public static bool IsInherited(Difference d) => d.Fact.Aspect == Aspect.MemberExpiry && d.NewExpiry < d.OldExpiry
        && d.NewExpiry == ImposedExpiries.Of(d.Newest.Before, d.Fact.Network, Sponsors.OfAdmission(d)).OfMembership;

    public static bool TokensEnd(Difference d)
    {
        if (OfDepartedSetter(d) is not { } expiries) return false;
        if (d.Mutation is null) return expiries.IsGuest || expiries.OfNode <= d.Newest.After.ClusterTime;
        return expiries.IsGuest && ImposedExpiries.Of(d.Newest.Before, d.Fact.Network, Sponsors.OfRequest(d.Newest)).IsGuest;
    }

    public static bool RemovalRevokesTokens(Difference d) =>
        d.Mutation is KickMember or LeaveNetwork or DeregisterNode && OfDepartedSetter(d) is { IsGuest: true };

    /// <summary>Returns the expiries of the member for which a request about a network acts.</summary>
    public static ImposedExpiries OfSender(Step step) =>
        ImposedExpiries.Of(step.Before, step.Proposals[0].Mutation.Subject.Network ?? default, Sponsors.OfRequest(step));

    /// <summary>Returns true when the request, which only one side has accepted, gives access that can last beyond a time.</summary>
    public static bool GivesAccessBeyond(Difference d, long limit) => limit != ExpiryTables.Never && d.Mutation switch
    {
        SetNetworkAdminToken { Token: not null } or SetJoinRule { Token: not null } or SetJoinRule { JoinRule: JoinRule.Open } => true,
        PromoteMember request => ImposedExpiries.Of(d.Newest.Before, request.Network, request.Target).Fixed > limit,
        SetMemberExpiry request => ExpiryOfTarget(Accepted(d).After, request) > Math.Max(ExpiryOfTarget(d.Newest.Before, request), limit),
        _ => false,
    };

    // Returns null unless the fact is a token or key that was revoked at the departure of its setter.
    private static ImposedExpiries? OfDepartedSetter(Difference d)
    {
        var network = d.Fact.Network;
        var setter = Sponsors.OfToken(d);
        if (d.Newest.Before.Member(network, setter) is null || d.Newest.After.Member(network, setter) is not null) return null;
        if (d.Fact.Aspect == Aspect.JoinToken ? d.IsKept : d.New is not null) return null;
        return ImposedExpiries.Of(d.Newest.Before, network, setter);
    }

    private static bool IsRefused(Difference d) => d.New is Code.RoleRequired && GivesAccessBeyond(d, OfSender(d.Newest).OfMembership);

    private static Step Accepted(Difference d) => d.New is Code.Ok ? d.Newest : d.Released;

    private static long ExpiryOfTarget(MembershipState state, SetMemberExpiry request) =>
        state.Member(request.Network, request.Target)!.OwnExpiresAt ?? ExpiryTables.Never;
}
