using Membership.Protocol.Answers;
using Membership.Queries;
using Membership.Replication;
using Membership.State;

namespace Membership.Registry.Requests;

/// <summary>A membership that a host's route requires of its caller. A stream of the route ends when the condition no longer holds.</summary>
/// <param name="Caller">The node, with the key that has signed the request.</param>
/// <param name="Network">The network. It need not be one of the stream's networks.</param>
/// <param name="Role">The lowest role that is enough.</param>
/// <param name="Tag">A tag that the member must have; null for none.</param>
internal sealed record MemberCondition(Actor Caller, NetworkId Network, Role Role, string? Tag)
{
    /// <summary>The end of a stream. Agents know this code as an end of their access, and drop their peers.</summary>
    public static ErrorAnswer Lost { get; } = new(Code.NotAMember) { Detail = "the node lacks the membership, the role or the tag that this route requires" };

    /// <summary>Returns true when all conditions hold in the replica's present state.</summary>
    public static bool AllHold(IReadOnlyList<MemberCondition> conditions, MembershipReplica replica) =>
        conditions.Count == 0 || replica.Read((conditions, replica.ClockMs), static (state, of) => AllHold(of.conditions, state.AsOf(of.ClockMs)));

    /// <summary>Returns true when all conditions hold in a state that follows the clock.</summary>
    public static bool AllHold(IReadOnlyList<MemberCondition> conditions, MembershipState state)
    {
        for (var i = 0; i < conditions.Count; i++)
        {
            if (!conditions[i].HoldsIn(state)) return false;
        }

        return true;
    }

    /// <summary>Returns the first expiry of a required membership after a time, in Unix ms; null for none.</summary>
    public static long? NextExpiry(IReadOnlyList<MemberCondition> conditions, MembershipState state, long after)
    {
        var next = ExpiryTables.Never;
        for (var i = 0; i < conditions.Count && state.Tables.Ends.AreDates; i++)
        {
            var end = state.Tables.Ends.EndOf(conditions[i].Network, conditions[i].Caller.Node);
            if (end > after) next = Math.Min(next, end);
        }

        return next == ExpiryTables.Never ? null : next;
    }

    private bool HoldsIn(MembershipState state) =>
        state.Tables.Networks.ContainsKey(Network) && state.Tables.TryGetMember(Network, Caller.Node, out var member)
        && member.Role >= Role && (Tag is null || member.Tags.Contains(Tag)) && !state.Tables.IsSuspended(Network, Caller.Node)
        && new CredentialRecords(state).PresentKey(Caller.Node)?.Version == Caller.Version;
}
