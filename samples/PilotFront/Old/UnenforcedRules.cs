using Membership;
using Membership.Client;

namespace PilotFront.Old;

/// <summary>Describes the access restrictions that the old registry cannot enforce. It connects any two nodes that share a network.</summary>
/// <remarks>A suspension is not copied as a kick, because the front cannot add a member back to an imported invite network.</remarks>
internal static class UnenforcedRules
{
    private const int MembersShown = 10;

    /// <summary>The events that set such a restriction.</summary>
    public static readonly string[] Actions = ["network.peer_rules_changed", "member.suspension_set", "node.suspension_set"];

    public static IEnumerable<string> Of(NodeInfo node) => node.IsSuspended ? ["it is suspended, but can still connect (deregister it instead)"] : [];

    public static IEnumerable<string> Of(NetworkInfo network, IEnumerable<MemberInfo> members)
    {
        if (!network.PeerRules.Pairs.Contains(new(TagPair.Any, TagPair.Any)))
            yield return "its peer rules are not enforced, so all members can still connect (use separate networks instead)";

        var suspended = members.Where(member => member.IsSuspended).Select(member => member.Address.Node).ToList();
        if (suspended.Count == 0) yield break;
        var more = suspended.Count > MembersShown ? $" and {suspended.Count - MembersShown} more" : "";
        yield return $"the suspended members {string.Join(", ", suspended.Take(MembersShown))}{more} can still connect (kick them instead)";
    }
}
