using Membership.Events;

namespace Membership.Mutations;

/// <summary>Adds a member. All ways to join use this class.</summary>
/// <remarks>Source: command specification, <c>join_network</c>.</remarks>
internal static class Admission
{
    /// <summary>Checks that the network has room for another member, and the node for another membership.</summary>
    public static Code CheckRoom(MutationContext c, Network network, NodeId node) =>
        network.Policy.MaxMembers != 0 && c.State.CountMembers(network.Id) >= network.Policy.MaxMembers ? Code.NetworkFull
        : IsAtItsLimit(c, node) ? Code.TooManyMemberships
        : Code.Ok;

    /// <summary>Returns true for an ephemeral node that cannot have another membership.</summary>
    public static bool IsAtItsLimit(MutationContext c, NodeId node) =>
        c.State.Tables.Ends.Nodes.TryGetValue(node, out var end) && end.LifetimeS > 0 && HasMemberships(c, node, c.Limits.EphemeralMembershipsMax);

    /// <summary>Returns true when a node has at least this number of memberships.</summary>
    public static bool HasMemberships(MutationContext c, NodeId node, int count) => c.State.Tables.Members.NetworksOf(node).Skip(count - 1).Any();

    /// <summary>
    /// Adds the node as a member and emits the events. The first member of an empty network becomes its owner, regardless of pre-assigned roles.
    /// </summary>
    public static void Admit(MutationContext c, Network network, NodeId id, Node node, Role? given = null, uint? keyId = null)
    {
        var empty = !c.State.Tables.Owners.ContainsKey(network.Id);
        var role = empty ? Role.Owner : given ?? PreAssignedRoles.Of(c, network, node.ExternalId) ?? Role.Member;
        c.State.AddMember(network.Id, id, new(role, c.Now, c.Revision, []));
        c.Results = c.Results with { Role = role };
        c.Emit(new NetworkJoined(id, network.Id, role) { KeyId = keyId });
        if (empty) c.EmitOwnerChanged(new(network.Id, NodeId.Nobody, id, OwnerChangeCause.FirstJoiner));
        ImposedEnd.RevokeTokens(c, network.Id, id);
        if (!network.JoinRule.HasInvites()) return;
        InviteRemoval.Remove(c, id, network.Id, InviteRevokeCause.Joined);
        JoinRequestRemoval.Remove(c, network.Id, id, JoinRequestCause.Joined);
    }

    /// <summary>Gives a new member the earlier of an end and the imposed end of the member that has let it in.</summary>
    /// <returns>The expiry in Unix seconds; 0 for none.</returns>
    public static uint Limit(MutationContext c, NetworkId network, NodeId id, NodeId sponsor, long end = State.EndTables.Never)
    {
        end = Math.Min(end, ImposedEnd.Of(c, network, sponsor));
        if (end == State.EndTables.Never) return 0;
        c.State.PutMemberEnd(network, id, new(end));
        c.Emit(new MemberExpirySet(network, id, c.State.DateOf(end)));
        ImposedEnd.RevokeTokens(c, network, id);
        return c.State.DateOf(end);
    }
}
