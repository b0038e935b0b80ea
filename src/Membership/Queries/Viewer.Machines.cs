using Membership.State;

namespace Membership.Queries;

public sealed partial class Viewer
{
    /// <summary><c>get_address_range</c>: returns the stored range, and what is wrong with its addresses. Requires an admin.</summary>
    /// <remarks>If two nodes share an address, it reads every membership.</remarks>
    public QueryResult<AddressRangeInfo> GetAddressRange()
    {
        if (!IsAdmin) return QueryResult<AddressRangeInfo>.Rejected(Code.AdminRequired);
        var settings = _state.Tables.Machines.Settings;
        if (settings?.Plan is not { } plan)
            return QueryResult<AddressRangeInfo>.Ok(new(settings?.IsChosen ?? false, null, settings?.ValueName ?? AddressPlan.DefaultValueName, 0, 0, []));

        var used = Addresses.CountUsed(_state.Tables, plan);
        return QueryResult<AddressRangeInfo>.Ok(new(true, $"{plan.Range}", plan.ValueName, used, plan.Last, AddressCollisions.FindSome(_state, plan)));
    }

    private string? ShownName(NodeAddress member, bool manages)
    {
        if (!_state.Tables.Machines.Names.TryGetValue(new(member.Node, member.Network), out var name)) return null;
        return manages || Access.Grants(_state.Tables, _requester, Scope.Of(member.Network, member.Node), ValueAccess.Peers) ? name : null;
    }

    private string? ShownAddress(NodeAddress member)
    {
        if (_state.Tables.Machines.Plan is not { } plan) return null;
        if (Addresses.NumberOf(_state.Tables, plan, member.Network, member.Node) is not { } number) return null;
        return MayRead(Scope.Of(member.Network, member.Node), plan.ValueName) ? plan.AddressOf(number) : null;
    }

    // A node can be in thousands of networks, so only its first one describes it.
    private MemberAnswer WithNameAndAddress(MemberAnswer node)
    {
        if (_state.Tables.Machines is { Settings: null, Names.IsEmpty: true }) return node;
        foreach (var network in _state.Tables.Members.NetworksOf(node.Address.Node))
        {
            if (Access.Find(_state.Tables, Scope.Of(network, node.Address.Node)) != Code.Ok) continue;
            var member = node.Address with { Network = network };
            return node with { Name = ShownName(member, manages: true), IpAddress = ShownAddress(member) };
        }

        return node;
    }

    // Adds what a manager needs for the decision.
    private MemberAnswer WithEnrolment(MemberAnswer member, Node node)
    {
        var (network, id) = (member.Address.Network, member.Address.Node);
        member = member with { AdmittedBy = _state.Tables.Machines.Pending.GetValueOrDefault(new(id, network))?.Key };
        return !member.AwaitsApproval ? member : member with
        {
            ClaimedName = _state.Tables.Machines.Claims.GetValueOrDefault(id),
            PublicKey = node.PublicKey,
            EarlierRemoval = ListRemovals(network, node.PublicKey).Answer?.Items.FirstOrDefault(),
        };
    }

    // Returns the members that may be selected, in join order.
    private IEnumerable<NodeId> CandidatesIn(NetworkId network, NodeSelection? selection, ulong firstJoin)
    {
        if (selection is not null && FindMatches(selection) is { } matches)
        {
            foreach (var node in matches)
            {
                if (_state.Tables.Members.TryGetValue(network, node, out var member) && member.JoinRevision >= firstJoin) yield return node;
            }
        }
        else
        {
            foreach (var (_, node) in _state.Tables.MembersByJoin.Between(new(network, firstJoin), Ranges.ByJoin(network).To)) yield return node;
        }
    }

    // Returns the nodes with the selected id, name and address, as far as the viewer may see these. Null means that none of them is selected.
    private SortedSet<NodeId>? FindMatches(NodeSelection selection)
    {
        SortedSet<NodeId>? matches = selection.Node is { } node ? [node] : null;
        if (selection.Name is { } name) Narrow(FindByName(ExternalIdFolding.Fold(name), selection.Network));
        if (selection.IpAddress is { } address) Narrow(FindByAddress(address, selection.Network));
        return matches;

        void Narrow(IEnumerable<NodeId> found)
        {
            if (matches is null) matches = [.. found];
            else matches.IntersectWith(found);
        }
    }

    private IEnumerable<NodeId> FindByName(string name, NetworkId network)
    {
        foreach (var (key, node) in _state.Tables.Machines.ByName.From(new(name, network)))
        {
            if (key.Name != name || (!network.IsBackbone && key.Network != network)) break;
            if (Access.Find(_state.Tables, Scope.Of(key.Network, node)) != Code.Ok) continue;
            if (ShownName(new(key.Network, node), manages: false) is not null) yield return node;
        }
    }

    private IEnumerable<NodeId> FindByAddress(string address, NetworkId network)
    {
        if (_state.Tables.Machines.Plan?.NumberOf(address) is not { } number) return [];
        return from holder in Addresses.HoldersOf(_state.Tables, number)
               where (network.IsBackbone || holder.Network == network) && ShownAddress(new(holder.Network, holder.Node)) is not null
               select holder.Node;
    }
}
