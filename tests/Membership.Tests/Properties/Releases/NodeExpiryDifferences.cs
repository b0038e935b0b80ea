using Membership.State;
using Membership.Testing.Rules;

namespace Membership.Tests.Properties.Releases;

/// <summary>Recognizes the intended differences of expiries and leases that have not passed yet.</summary>
internal static class NodeExpiryDifferences
{
    public static bool LeaseStays(Difference d) => d.New is Code.NotAuthorized && ExceedsImposedLease(d, d.Newest.Before);

    public static bool KeepsTokens(Difference d)
    {
        var setter = Sponsors.OfToken(d);
        return d.IsKept && !HasImposedEnd(d.Released.Before, d.Fact.Network, setter) && HasImposedEnd(d.Released.After, d.Fact.Network, setter);
    }

    public static bool ForbidsNothing(Difference d) => d.Old is Code.RoleRequired
        && GuestDifferences.GivesAccessBeyond(d, GuestDifferences.OfSender(d.Released).OfMachine)
        && !GuestDifferences.GivesAccessBeyond(d, GuestDifferences.OfSender(d.Newest).OfMembership);

    public static bool IsNotInherited(Difference d) => d.Fact.Aspect == Aspect.MemberExpiry && RemovalDifferences.IsExpiryOfNewMember(d)
        && d.OldExpiry == ImposedExpiries.Of(d.Released.Before, d.Fact.Network, Sponsors.OfAdmission(d)).OfMachine;

    public static bool AllowsTransfer(Difference d) => d is { Old: Code.RoleRequired, Mutation: TransferOwnership request }
        && ImposedExpiries.Of(d.Released.Before, request.Network, request.NewOwner).Fixed > GuestDifferences.OfSender(d.Released).Earliest;

    /// <summary>Returns true when a node asks for a longer lifetime than the one that another caller or a key has set in a state.</summary>
    public static bool ExceedsImposedLease(Difference d, MembershipState state)
    {
        if (d.Mutation is not SetNodeEphemeral request || d.Caller != request.Node) return false;
        var imposed = ImposedExpiries.OfNodeIn(state, request.Node).LifetimeMaxS;
        return imposed > 0 && (request.LifetimeS == 0 || request.LifetimeS > imposed);
    }

    private static bool HasImposedEnd(MembershipState state, NetworkId network, NodeId node) =>
        state.Member(network, node) is not null && ImposedExpiries.Of(state, network, node).Earliest != ExpiryTables.Never;
}
