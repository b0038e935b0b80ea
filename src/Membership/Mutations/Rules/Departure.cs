using Membership.Events;
using Membership.Legacy;
using Membership.State;

namespace Membership.Mutations;

/// <summary>Removes members that leave, are kicked, are deregistered or expire. Removes their invites and determines the successor of an owner.</summary>
/// <remarks>Source: reference/admission.md, succession.</remarks>
internal static class Departure
{
    /// <summary>Removes the member and the invites that it sent in this network. When an owner leaves, its successor becomes the owner.</summary>
    public static void Leave(MutationContext c, NetworkId network, NodeId node, in Member member, string inviteCause, Ending ending = Ending.Membership)
    {
        if (c.StateVersion == 11) Version11KeyMemory.NoteDeparture(c, network, node);
        if (c.StateVersion >= StateVersions.Guests) Removals.NoteDeparture(c, network, node, member, ending);
        if (c.StateVersion >= StateVersions.KeptExpiries) KeptExpiries.NoteDeparture(c.State, network, node, member);
        if (c.StateVersion >= StateVersions.RoleTokens || Version14Tokens.EndWithDeparture(c, network, node)) MemberTokens.Revoke(c, network, node);
        c.State.RemoveMember(network, node, member);
        InviteRemoval.SentBy(c, node, network, inviteCause);
        if (member.Role >= Role.Admin) JoinKeyRemoval.CreatedBy(c, node, network, JoinKeyCause.CreatorLeft);
        if (member.Role == Role.Owner) Succeed(c, network, node);
    }

    /// <summary>Gives a network without an owner to its successor, or else to the registry.</summary>
    public static void Succeed(MutationContext c, NetworkId network, NodeId former)
    {
        var successor = Succession.Find(c.State.Tables, network);
        if (successor.IsNobody && c.StateVersion < StateVersions.RegistryOwner) return;
        RoleChange.SetOwner(c, network, successor);
        c.EmitOwnerChanged(new(network, former, successor, OwnerChangeCause.Succession));
    }

    /// <summary>Returns the networks of a node in ascending order. The list is a copy, so the caller can change the memberships.</summary>
    public static List<NetworkId> NetworksOf(MutationContext c, NodeId node) => [.. c.State.Tables.Members.NetworksOf(node)];

    /// <summary>Ends a membership, with the event <c>network.left</c>. The leftover member of a deleted network is removed without an event.</summary>
    public static void End(MutationContext c, NetworkId network, NodeId node, string inviteCause, string? cause, Ending ending = Ending.Membership)
    {
        if (!c.State.TryGetNetwork(network, out _))
        {
            c.State.RemoveMemberOfDeleted(network, node);
            return;
        }

        var member = c.State.GetMember(network, node);
        c.Emit(new NetworkLeft(node, network) { Cause = cause, OldTags = TagChange.OldTagsOf(c, network, member) });
        Leave(c, network, node, member, inviteCause, ending);
    }

    /// <summary>Removes a node with its memberships, its join requests, and the invites from and to it.</summary>
    public static void Deregister(MutationContext c, NodeId id, string? cause, Ending ending = Ending.Node)
    {
        var networks = NetworksOf(c, id);
        var isCounted = cause is null && c.StateVersion >= StateVersions.NetworksOfDeregistered;
        c.Emit(new NodeDeregistered(id) { Cause = cause, Networks = isCounted ? 1 + (uint)networks.Count(network => c.State.TryGetNetwork(network, out _)) : null });
        foreach (var network in networks) End(c, network, id, InviteRevokeCause.NodeDeregistered, cause, ending);
        InviteRemoval.SentBy(c, id, InviteRevokeCause.NodeDeregistered);
        InviteRemoval.SentTo(c, id, InviteRevokeCause.NodeDeregistered);
        JoinRequestRemoval.OfNode(c, id, JoinRequestCause.NodeDeregistered);
        var node = c.State.GetNode(id);
        if (c.StateVersion == 11) Version11KeyMemory.NoteDeregistration(c, id, node);
        if (c.StateVersion >= StateVersions.Guests) Removals.NoteDeregistration(c, id, node, ending);
        if (c.StateVersion >= StateVersions.KeptExpiries) KeptExpiries.NoteDeregistration(c.State, id, node.PublicKey);
        c.State.RemoveNode(id, node);
    }
}

/// <summary>States what ends with a departure.</summary>
internal enum Ending
{
    /// <summary>Only the membership ends.</summary>
    Membership,

    /// <summary>The node is deregistered.</summary>
    Node,

    /// <summary>The node is deregistered as if its lease had lapsed, so the machine may return.</summary>
    Cleanup,
}
