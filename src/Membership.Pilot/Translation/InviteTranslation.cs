using System.Runtime.InteropServices;
using Membership.Pilot.StateFiles;
using Membership.Snapshots;

namespace Membership.Pilot.Translation;

/// <summary>Translates the invites that a node can still accept, and the pre-assigned roles. The state already has all networks and members.</summary>
internal sealed class InviteTranslation(StateFile file, NodeTranslation nodes, Dates dates, NoteList notes)
{
    private readonly HashSet<(uint Target, ushort Network)> _invited = [];
    private readonly Dictionary<uint, int> _received = [];
    private readonly Dictionary<uint, int> _sent = [];
    private readonly Dictionary<ushort, int> _assignments = [];

    public void AddInvites(StateBuilder state)
    {
        foreach (var invite in file.Invites)
        {
            var (network, target) = (new NetworkId(invite.Network), new NodeId(invite.Target));
            if (FindFault(state, invite) is { } fault)
                notes.AddMember(PilotImportCodes.InviteDropped, network, target, $"The invite of node {target} to network {network} is left out: {fault}.");
            else
                state.AddInvite(network, target, new(new(invite.Inviter), Math.Min(invite.CreatedAt, dates.Time), Arrival: 0));
        }
    }

    public void AddPreAssignments(StateBuilder state)
    {
        foreach (var (id, externalId, role) in file.PreAssignments)
        {
            var network = new NetworkId(id);
            if (FindFault(state, network, externalId, role) is { } fault)
            {
                notes.AddNetwork(PilotImportCodes.PreAssignmentDropped, network, $"A pre-assigned role of network {network} is left out: {fault}.");
                continue;
            }

            var given = role == "member" ? Role.Member : Role.Admin;
            if (!state.TryAddPreAssignment(network, new(externalId, given)))
            {
                notes.AddNetwork(
                    PilotImportCodes.PreAssignmentDropped, network, $"Network {network} has two pre-assigned roles for one external id. The first one stays.");
                continue;
            }

            CollectionsMarshal.GetValueRefOrAddDefault(_assignments, id, out _)++;
            if (role == "owner")
            {
                notes.AddNetwork(
                    PilotImportCodes.PreAssignmentLowered, network, $"A pre-assigned owner of network {network} becomes a pre-assigned admin, as a network has one owner.");
            }
        }
    }

    private string? FindFault(StateBuilder state, in StoredInvite invite)
    {
        var (network, limits) = (new NetworkId(invite.Network), Limits.Production);
        if (!state.TryGetNetwork(network, out var found)) return "the network does not exist";
        if (!nodes.IsTranslated(invite.Target)) return "the node does not exist";
        if (found.JoinRule != JoinRule.Invite) return "the network takes no invites after the import";
        if (invite.CreatedAt < dates.Time - limits.InviteTtlMs) return "it is expired";
        if (state.TryGetMember(network, new(invite.Target), out _)) return "the node is a member";
        if (!state.TryGetMember(network, new(invite.Inviter), out var inviter) || inviter.Role == Role.Member)
            return "its sender is neither the owner nor an admin of the network";
        if (!_invited.Add((invite.Target, invite.Network))) return "it is a duplicate";
        ref var received = ref CollectionsMarshal.GetValueRefOrAddDefault(_received, invite.Target, out _);
        ref var sent = ref CollectionsMarshal.GetValueRefOrAddDefault(_sent, invite.Inviter, out _);
        if (received >= limits.InboxMax || sent >= limits.InvitesByInviterMax) return "the node or its sender has too many invites";
        received++;
        sent++;
        return null;
    }

    private string? FindFault(StateBuilder state, NetworkId id, string externalId, string role)
    {
        var limits = Limits.Production;
        if (!state.TryGetNetwork(id, out var network)) return "the network does not exist";
        if (!network.Enterprise) return "the network does not have the enterprise flag, so it has no effect";
        if (externalId.Length == 0 || !NameRules.FitsBytes(externalId, limits.ExternalIdBytesMax)) return "its external id is empty or longer than 256 bytes";
        if (role is not ("owner" or "admin" or "member")) return "its role is unknown";
        return _assignments.GetValueOrDefault(id.Value) >= limits.PreAssignmentsMax ? $"the network has more than {limits.PreAssignmentsMax}" : null;
    }
}
