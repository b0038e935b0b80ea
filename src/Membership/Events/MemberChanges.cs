namespace Membership.Events;

/// <summary>Finds the members that an event has changed.</summary>
public static class MemberChanges
{
    /// <summary>Returns the members that the event has added or removed, or whose role, tags, own expiry or suspension it has changed.</summary>
    /// <returns>
    /// A scope for each of these members, and an empty list for most events. The scope of a deleted network stands for all its members, and that of a
    /// suspended or resumed node for all its memberships. A correction of cluster time can bring expired members back, so it returns
    /// <see cref="Scope.Cluster"/>, which stands for the members of all networks.
    /// </returns>
    /// <remarks>
    /// The backbone does not count as a network. Queries hide an expired member before the event of its removal. Before state version 9, an outage also moves
    /// expiries without an event.
    /// </remarks>
    public static IReadOnlyList<Scope> ChangedMembers(this Event happened)
    {
        ArgumentNullException.ThrowIfNull(happened);
        return happened switch
        {
            NetworkJoined or NetworkLeft or MemberKicked => MembersIn(happened.Subjects),
            MemberPromoted or MemberDemoted or MemberTagsChanged or MemberExpirySet => MembersIn(happened.Subjects),
            NetworkCreated or OwnerChanged or OwnershipTransferred => MembersIn(happened.Subjects),
            MemberSuspensionSet => MembersIn(happened.Subjects),
            NodeSuspensionSet set => [Scope.Of(set.Node)],
            NetworkDeleted deleted => [Scope.Of(deleted.Network)],
            ClusterTimeCorrected => [Scope.Cluster],
            _ => [],
        };
    }

    private static Scope[] MembersIn(EventSubjects subjects)
    {
        NodeId[] nodes = [subjects.Node, subjects.Named, subjects.AlsoNamed];
        return [.. nodes.Where(node => !node.IsNobody).Select(node => new Scope(subjects.Network, node))];
    }
}
