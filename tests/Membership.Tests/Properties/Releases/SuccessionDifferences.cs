using Membership.Events;
using Membership.Queries;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;

namespace Membership.Tests.Properties.Releases;

/// <summary>Recognizes the intended differences in the choice of an owner's successor.</summary>
internal static class SuccessionDifferences
{
    public static bool SkipsGuest(Difference d) => Successors(d) is var (skipped, chosen) && IsGuest(d, skipped) && !IsGuest(d, chosen);

    public static bool PrefersLasting(Difference d) =>
        Successors(d) is ({ ExpiresAt: not null } skipped, { ExpiresAt: null } chosen) && skipped.Role == chosen.Role;

    public static bool PrefersAdmin(Difference d) =>
        Successors(d) is ({ Role: Role.Member, ExpiresAt: null }, { Role: Role.Admin, ExpiresAt: not null } chosen) && !IsGuest(d, chosen);

    /// <summary>Returns the successors of both sides, if the fact is the role that one of them has got or kept.</summary>
    private static (MemberAnswer Skipped, MemberAnswer Chosen)? Successors(Difference d)
    {
        if (d.Fact.Aspect != Aspect.Role) return null;
        if (Successor(d.Released, d.Fact.Network) is not { } skipped || Successor(d.Newest, d.Fact.Network) is not { } chosen) return null;
        var isOfSuccessor = d.Fact.Node == chosen.Address.Node ? d.New is Role.Owner : d.Fact.Node == skipped.Address.Node && d.IsKept;
        return isOfSuccessor ? (skipped, chosen) : null;
    }

    /// <summary>Returns the member that a step has made the owner by succession, as it was before the step.</summary>
    private static MemberAnswer? Successor(Step step, NetworkId network) =>
        step.Emitted<OwnerChanged>().LastOrDefault(change => change.Network == network) is { } last ? step.Before.Member(network, last.NewOwner) : null;

    private static bool IsGuest(Difference d, MemberAnswer member) => ImposedExpiries.Of(d.Newest.Before, d.Fact.Network, member.Address.Node).IsGuest;
}
