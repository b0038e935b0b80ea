using Membership.Events;
using Membership.Queries;
using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;

namespace Membership.Tests.Properties.Releases;

/// <summary>Recognizes the intended differences that an expiry or a lease causes.</summary>
internal static class ExpiryDifferences
{
    public static bool SuccessionSkips(Difference d)
    {
        var network = d.Fact.Network;
        if (d.Fact.Aspect != Aspect.Role || Successor(d.Released, network) is not { ExpiresAt: not null } skipped) return false;
        if (Successor(d.Newest, network) is not { ExpiresAt: null } chosen) return false;
        if (d.Fact.Node == chosen.Address.Node) return d.New is Role.Owner;
        return d.Fact.Node == skipped.Address.Node && Equals(d.New, skipped.Role);
    }

    public static bool LeaseStays(Difference d)
    {
        if (d is not { New: Code.NotAuthorized, Mutation: SetNodeEphemeral request } || d.Caller != request.Node) return false;
        var imposed = ImposedExpiries.OfNodeIn(d.Newest.Before, request.Node).LifetimeMaxS;
        return imposed > 0 && (request.LifetimeS == 0 || request.LifetimeS > imposed);
    }

    public static bool MembershipLimits(Difference d) => d.New is Code.RoleRequired && GivesAccessBeyond(d, OfCaller(d).OfMembership);

    public static bool NodeLimits(Difference d) => d.New is Code.RoleRequired && GivesAccessBeyond(d, Math.Min(OfCaller(d).OfNode, OfCaller(d).OfLease));

    public static bool CannotOpen(Difference d) =>
        d is { New: Code.RoleRequired, Mutation: SetJoinRule { Token: not null } or SetJoinRule { JoinRule: JoinRule.Open } } && OfCaller(d).Exist;

    public static bool CannotGiveRole(Difference d) => d.New is Code.RoleRequired && d.Mutation switch
    {
        PromoteMember request => OutlastsCaller(d, request.Network, request.Target),
        TransferOwnership request => OutlastsCaller(d, request.Network, request.NewOwner),
        _ => false,
    };

    public static bool IsInherited(Difference d)
    {
        if (d is not { Fact.Aspect: Aspect.MemberExpiry, New: long expiry } || expiry > (long?)d.Old) return false;
        return Sponsor(d) is { } sponsor && expiry == ImposedExpiries.Of(d.Newest.Before, d.Fact.Network, sponsor).Earliest;
    }

    public static bool RevokesTokens(Difference d)
    {
        if (SetterOfRevoked(d) is not { } setter) return false;
        return !IsExpiringMember(d.Newest.Before, d.Fact.Network, setter) && IsExpiringMember(d.Newest.After, d.Fact.Network, setter);
    }

    private static bool IsExpiringMember(MembershipState state, NetworkId network, NodeId node) =>
        state.Member(network, node) is not null && ImposedExpiries.Of(state, network, node).Exist;

    private static ImposedExpiries OfCaller(Difference d) => ImposedExpiries.Of(d.Newest.Before, d.Mutation!.Subject.Network!.Value, d.Caller);

    private static bool OutlastsCaller(Difference d, NetworkId network, NodeId node) =>
        ImposedExpiries.Of(d.Newest.Before, network, node).Fixed > OfCaller(d).Earliest;

    private static bool GivesAccessBeyond(Difference d, long limit)
    {
        if (d.Mutation is SetNetworkAdminToken { Token: not null }) return limit != EndTables.Never;
        if (d.Mutation is not SetMemberExpiry request) return false;

        var before = d.Released.Before.Member(request.Network, request.Target)!.OwnExpiresAt ?? EndTables.Never;
        var after = d.Released.After.Member(request.Network, request.Target)!.OwnExpiresAt ?? EndTables.Never;
        return after > Math.Max(before, limit);
    }

    /// <summary>Returns the member that a step has made the owner by succession, as it was before the step.</summary>
    private static MemberAnswer? Successor(Step step, NetworkId network) =>
        step.Emitted<OwnerChanged>().LastOrDefault(change => change.Network == network) is { } last ? step.Before.Member(network, last.NewOwner) : null;

    /// <summary>Returns the member whose invite, approval or join key admits the node of the fact.</summary>
    private static NodeId? Sponsor(Difference d) => d.Mutation switch
    {
        RespondInvite request when request.Node == d.Fact.Node => d.Newest.Before.Inbox(request.Node).Single(one => one.Network == request.Network).Inviter,
        DecideJoinRequest request when request.Target == d.Fact.Node => d.Caller,
        JoinWithKey request when request.Node == d.Fact.Node => KeyUse.Of(d.Newest)?.Key.Creator,
        _ => null,
    };

    /// <summary>Returns the node that has set the token of the fact, or the admin token that has created the join key of the fact.</summary>
    private static NodeId? SetterOfRevoked(Difference d)
    {
        var steps = d.Newest.Earlier.Steps;
        var network = d.Fact.Network;
        if (d is { Fact.Aspect: Aspect.AdminToken, New: null }) return LastCaller<SetNetworkAdminToken>(steps, network);
        if (d is { Fact.Aspect: Aspect.JoinToken, New: TokenVerifier }) return LastCaller<SetJoinRule>(steps, network);
        if (d is not { Fact.Aspect: Aspect.JoinKey or Aspect.UsesLeft, New: null }) return null;

        var creation = steps.FindLast(step => step.Emitted<JoinKeyCreated>().Any(key => key.KeyId == d.Fact.Key));
        return creation?.Proposals[0].Actor.Kind == ActorKind.NetworkAdmin ? LastCaller<SetNetworkAdminToken>(creation.Earlier.Steps, network) : null;
    }

    private static NodeId? LastCaller<T>(IEnumerable<Step> steps, NetworkId network)
        where T : Mutation =>
        steps.LastOrDefault(step => step.Had<T>(Code.Ok, request => request.Subject.Network == network))?.Proposals[0].Actor.Node;
}
