using Membership.State;

namespace Membership.Queries;

// Determines who can see a node's record and events. Source: reference/queries.md.
public sealed partial class Viewer
{
    private bool MaySee(NodeId node) => !IsStrangerTo(node) && !IsHiddenByPeerRules(node);

    private bool IsStrangerTo(NodeId node)
    {
        if (IsAdmin || Is(node) || _access == DirectoryAccess.Open) return false;
        if (_requester is null) return true;
        return !SharesNetworkWith(node) && !ManagesInviteOf(node) && !ManagesJoinRequestOf(node);
    }

    // The members of a deleted network stay in the state for some entries.
    private bool SharesNetworkWith(NodeId node)
    {
        foreach (var network in _state.Tables.Members.NetworksOf(node))
        {
            if (IsInside(network) && _state.Tables.HasMember(network, node) && _state.Tables.Networks.ContainsKey(network)) return true;
        }

        return false;
    }

    private bool IsInside(NetworkId network) => _requester switch
    {
        { Kind: ActorKind.NetworkAdmin } token => token.Network == network,
        { Kind: ActorKind.Node } actor => _state.Tables.HasActiveMember(network, actor.Node),
        _ => false,
    };

    private bool ManagesInviteOf(NodeId node)
    {
        var (from, to) = Ranges.OfNode(node);
        foreach (var (key, invite) in _state.Tables.Invites.Between(from, to))
        {
            var isLive = invite.CreatedAt >= LiveSince && !_state.Tables.Ends.IsExpired(key.Network, invite.Inviter);
            if (isLive && CheckManages(key.Network) == Code.Ok) return true;
        }

        return false;
    }

    private bool ManagesJoinRequestOf(NodeId node)
    {
        var (from, to) = Ranges.OfNode(node);
        foreach (var (key, createdAt) in _state.Tables.Joins.Requests.Between(from, to))
        {
            if (CheckManages(key.Network) == Code.Ok && createdAt >= LiveSince) return true;
        }

        return false;
    }

    // Peer rules restrict a member to its peers and its managers.
    private bool IsHiddenByPeerRules(NodeId node)
    {
        if (IsAdmin || Is(node)) return false;
        var isRestricted = false;
        foreach (var network in _state.Tables.Members.NetworksOf(node))
        {
            if (!Peering.HasRules(_state.Tables, network) || !_state.Tables.HasMember(network, node)) continue;
            if (CheckManages(network) == Code.Ok) return false;
            isRestricted = true;
        }

        var isPeer = isRestricted && _requester is { Kind: ActorKind.Node } actor && Peering.ArePeers(_state.Tables, actor.Node, node);
        return isRestricted && !isPeer;
    }
}
