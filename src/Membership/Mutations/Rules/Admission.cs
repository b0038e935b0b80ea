using Membership.Events;
using Membership.Legacy;
using Membership.State;

namespace Membership.Mutations;

/// <summary>Adds a member. All ways to join use this class.</summary>
/// <remarks>Source: reference/commands/join_network.md.</remarks>
internal static class Admission
{
    /// <summary>Checks that the network has room for another member, and the node for another membership.</summary>
    public static Code CheckRoom(MutationContext c, Network network, NodeId node) =>
        network.Policy.MaxMembers != 0 && c.State.HasMembers(network.Id, network.Policy.MaxMembers) ? Code.NetworkFull
        : IsAtItsLimit(c, node) ? Code.TooManyMemberships
        : Code.Ok;

    /// <summary>Returns true for an ephemeral node that cannot have another membership.</summary>
    public static bool IsAtItsLimit(MutationContext c, NodeId node) =>
        c.State.Tables.Ends.Nodes.TryGetValue(node, out var end) && end.LifetimeS > 0 && HasMemberships(c, node, c.Limits.EphemeralMembershipsMax);

    /// <summary>Returns true when a node has at least this number of memberships.</summary>
    public static bool HasMemberships(MutationContext c, NodeId node, int count) => c.State.Tables.Members.HasAtLeast(node, count);

    /// <summary>Adds the node as a member and emits the events.</summary>
    public static void Admit(MutationContext c, Network network, NodeId id, Node node, Role? given = null, uint? keyId = null, bool requiresApproval = false)
    {
        // Only up to state version 13 can a network lack an owner. Its first member then gets that role.
        var empty = !c.State.Tables.HasOwner(network);
        var role = empty ? Role.Owner : given ?? PreAssignedRoles.Of(c, network, node.ExternalId) ?? Role.Member;
        c.State.AddMember(network.Id, id, NewMember(c, role));
        c.Results = c.Results with { Role = role };
        c.Emit(new NetworkJoined(id, network.Id, role) { KeyId = keyId });
        if (empty) c.EmitOwnerChanged(new(network.Id, NodeId.Nobody, id, OwnerChangeCause.FirstJoiner));
        if (c.StateVersion == 11) Version11Expiry.RevokeTokens(c, network.Id, id);
        if (c.StateVersion >= StateVersions.Guests) SetStanding(c, network.Id, id, node.PublicKey, requiresApproval);
        if (keyId is null) KeptExpiries.Forget(c.State, network.Id, id);
        else Activation.NoteKey(c, new(network.Id, keyId.Value), id);
        Activation.Run(c, network.Id, id);
        if (!network.JoinRule.HasInvites()) return;
        InviteRemoval.Remove(c, id, network.Id, InviteRevokeCause.Joined);
        JoinRequestRemoval.Remove(c, network.Id, id, JoinRequestCause.Joined);
    }

    /// <summary>Returns the record of a member that joins now.</summary>
    public static Member NewMember(MutationContext c, Role role)
    {
        var nobody = c.Recorded(new(SetterKind.Nobody));
        return new(role, c.Now, c.Revision, []) { TagsSetter = nobody, ExpirySetter = nobody };
    }

    /// <summary>Gives a new member the expiry of its sponsor, if that is a guest. The results show this expiry.</summary>
    public static void Inherit(MutationContext c, NetworkId network, NodeId id, NodeId sponsor)
    {
        var expiresAt = Limit(c, network, id, sponsor, ExpiryTables.Never);
        if (c.StateVersion >= StateVersions.Guests) c.Results = c.Results with { ExpiresAt = expiresAt };
    }

    /// <summary>Gives a new member an expiry, or that of its sponsor if this is a guest that expires earlier.</summary>
    /// <returns>The expiry in Unix seconds; 0 for none.</returns>
    public static uint Limit(MutationContext c, NetworkId network, NodeId id, NodeId sponsor, long end)
    {
        if (Guest.EndOf(c, network, sponsor) is var inherited && inherited < end)
        {
            end = inherited;
            var member = c.State.GetMember(network, id);
            c.State.PutMember(network, id, member with { ExpirySetter = c.Recorded(new(SetterKind.Node, sponsor)) });
        }

        if (end == ExpiryTables.Never) return 0;
        c.State.PutMemberEnd(network, id, new(end));
        c.Emit(new MemberExpirySet(network, id, c.State.DateOf(end)));
        if (c.StateVersion == 11) Version11Expiry.RevokeTokens(c, network, id);
        return c.State.DateOf(end);
    }

    // A waiting machine keeps its removal. It could otherwise shed the removal by leaving, and return with the key that the removal had blocked.
    private static void SetStanding(MutationContext c, NetworkId network, NodeId id, PublicKey pair, bool requiresApproval)
    {
        var waits = requiresApproval && c.State.FindRemoval(new(network, pair)) is not { Cause: RemovalCause.Suspended };
        if (waits) Suspension.AwaitApproval(c, network, id);
        else if (Removals.NoteAdmission(c.State, network, id, pair)) Suspension.Set(c, network, id, isSuspended: true);
    }
}
