namespace Membership.Events;

/// <summary>Finds the members that an event has changed.</summary>
public static class MemberChanges
{
    /// <summary>Returns the members that the event has added or removed, or whose role, name, tags, own expiry or suspension it has changed.</summary>
    /// <returns>
    /// A scope for each of these members, and an empty list for most events. The scope of a deleted network stands for all its members, and that of a
    /// suspended or resumed node for all its memberships. A correction of cluster time can bring expired members back, and a new address range can move all
    /// members. So both return <see cref="Scope.Cluster"/>, which stands for the members of all networks. In a watch of one network, a node's suspension
    /// returns its membership there. The end of a member's enrolment steps returns that member.
    /// </returns>
    /// <remarks>
    /// The backbone does not count as a network. Queries hide an expired member before the event of its removal. Before state version 9, an outage also moves
    /// expiries without an event. A single member's address is a value, so only <see cref="ValueEvent"/>s report its changes.
    /// </remarks>
    public static IReadOnlyList<Scope> ChangedMembers(this Event happened)
    {
        ArgumentNullException.ThrowIfNull(happened);
        return happened.AffectedMembers;
    }
}
