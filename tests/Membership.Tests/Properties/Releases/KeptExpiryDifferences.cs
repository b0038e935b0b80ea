using Membership.Events;
using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;

namespace Membership.Tests.Properties.Releases;

/// <summary>Recognizes the intended differences for a machine that has departed with an expiry that a caller had set.</summary>
internal static class KeptExpiryDifferences
{
    public static bool Holds(Difference d)
    {
        if (KeyUse.Of(d.Newest) is not { } use) return false;
        var (ofMember, ofNode) = DatesOf(use);
        if (d.New is Code.JoinTokenInvalid) return use.Admissions.Any() && Math.Min(ofMember, ofNode) <= d.Newest.After.ClusterTime;
        if (d.New is not long date || d.Fact.Node != use.Node) return false;
        if (d.Fact.Aspect == Aspect.NodeExpiry) return date == ofNode;
        return d.Fact.Aspect == Aspect.MemberExpiry && date < d.EndIn(use.Key.MemberLifetimeS) && (date == ofMember || date == ofNode);
    }

    // Replays the machine's history. A date counts until a caller replaces it, or admits the machine without a key.
    private static (long OfMember, long OfNode) DatesOf(KeyUse use)
    {
        var (ofMember, ofNode) = (ExpiryTables.Never, ExpiryTables.Never);
        foreach (var step in use.Step.Earlier.Steps)
        {
            if (step.Earlier.Names.Node(use.Machine) is not { } node) continue;
            if (step.Had<SetNodeExpiry>(Code.Ok, set => set.Node == node)) ofNode = ImposedExpiries.OfNodeIn(step.After, node).Fixed;
            var before = ImposedExpiries.Of(step.Before, use.Network, node);
            if (before.IsGuest && step.Before.Member(use.Network, node) is not { ExpirySetBy.Kind: SetterKind.JoinKey }) ofMember = before.OfMembership;
            if (IsReplaced(step, use.Network, node)) ofMember = ExpiryTables.Never;
        }

        return (ofMember, ofNode);
    }

    private static bool IsReplaced(Step step, NetworkId network, NodeId node) =>
        step.Had<SetMemberExpiry>(Code.Ok, set => set.Network == network && set.Target == node)
        || step.Emitted<NetworkJoined>().Any(joined => joined.Network == network && joined.Node == node && joined.KeyId is null);
}
