using Membership.State;

namespace Membership.Queries;

public sealed partial class Viewer
{
    /// <summary><c>list_networks</c>: returns the networks that the viewer can see, ordered by id. The backbone comes first.</summary>
    /// <param name="limit">The maximum number of items; null for all.</param>
    /// <param name="after">The last id on the previous page.</param>
    public Page<NetworkAnswer, NetworkId> ListNetworks(int? limit = null, NetworkId? after = null)
    {
        var page = new PageBuilder<NetworkAnswer, NetworkId>(limit);
        if (after is null && !page.TryAdd(Backbone(), NetworkId.Backbone)) return page.Build();
        foreach (var (id, network) in _state.Tables.Networks.From(new((ushort)((after?.Value ?? 0) + 1))))
        {
            if (id <= (after ?? default)) break;
            if (MaySee(network) && !page.TryAdd(Describe(network), id)) break;
        }

        return page.Build();
    }

    /// <summary><c>list_networks</c> with a name: returns the network with this name if the viewer can see it. No name finds the backbone.</summary>
    public Page<NetworkAnswer, NetworkId> ListNetworks(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return _state.Tables.NetworkNames.TryGetValue(new(name), out var id) && TrySee(id, out var network) ? new([Describe(network)], null) : new([], null);
    }

    /// <summary><c>get_network</c>: returns a network. Also works for the backbone.</summary>
    public QueryResult<NetworkAnswer> GetNetwork(NetworkId id)
    {
        if (id.IsBackbone) return QueryResult<NetworkAnswer>.Ok(Backbone());
        return TrySee(id, out var network)
            ? QueryResult<NetworkAnswer>.Ok(Describe(network))
            : QueryResult<NetworkAnswer>.Rejected(Code.NetworkNotFound);
    }

    /// <summary><c>get_network_policy</c>: returns the policy of a network. The policy of the backbone has no limits.</summary>
    public QueryResult<NetworkPolicy> GetNetworkPolicy(NetworkId id)
    {
        if (id.IsBackbone) return QueryResult<NetworkPolicy>.Ok(NetworkPolicy.None);
        return TrySee(id, out var network)
            ? QueryResult<NetworkPolicy>.Ok(network.Policy)
            : QueryResult<NetworkPolicy>.Rejected(Code.NetworkNotFound);
    }

    /// <summary><c>get_expr_policy</c>: returns the expression policy of a network. The backbone has none.</summary>
    public QueryResult<ExprPolicyAnswer> GetExprPolicy(NetworkId id)
    {
        if (!MaySee(id)) return QueryResult<ExprPolicyAnswer>.Rejected(Code.NetworkNotFound);
        return QueryResult<ExprPolicyAnswer>.Ok(
            new(_state.Tables.ExprPolicies.TryGetValue(id, out var document) ? document : null));
    }

    /// <summary><c>get_rbac_preassignments</c>: returns the pre-assigned roles of a network. Requires an admin.</summary>
    /// <param name="id">The network.</param>
    /// <param name="limit">The maximum number of items; null for all.</param>
    /// <param name="after">The last external id on the previous page.</param>
    public QueryResult<PreAssignmentsAnswer> GetRbacPreassignments(NetworkId id, int? limit = null, string? after = null)
    {
        if (!IsAdmin) return QueryResult<PreAssignmentsAnswer>.Rejected(Code.AdminRequired);
        if (!_state.Tables.Networks.ContainsKey(id)) return QueryResult<PreAssignmentsAnswer>.Rejected(Code.NetworkNotFound);
        var first = after is null ? "" : ExternalIdFolding.Fold(after) + '\0';
        var roles = System.Collections.Immutable.ImmutableArray.CreateBuilder<PreAssignment>();
        string? next = null;
        foreach (var (_, assignment) in _state.Tables.PreAssignments.Between(new(id.Value, first), new(id.Value + 1, "")))
        {
            if (roles.Count == limit)
            {
                next = roles[^1].ExternalId;
                break;
            }

            roles.Add(assignment);
        }

        return QueryResult<PreAssignmentsAnswer>.Ok(new(roles.DrainToImmutable(), next));
    }

    private NetworkAnswer Backbone() => new(
        NetworkId.Backbone,
        NameRules.Backbone,
        JoinRule.Open,
        Enterprise: false,
        _state.Header.FoundedAt,
        IsAdmin || _access == DirectoryAccess.Open ? _state.NodeCount : null,
        NetworkPolicy.None,
        Rules: null,
        HasExprPolicy: false);

    private NodeId? SetterOf(NetworkId network, VersionedVerifier? token)
    {
        if (token is not { Setter: { IsNobody: false } setter } || CheckManages(network) != Code.Ok) return null;
        return _state.Tables.HaveTokensExpired(network, setter) ? null : setter;
    }

    private NetworkAnswer Describe(Network network) => new(
        network.Id,
        network.Name,
        network.JoinRule,
        network.Enterprise,
        network.CreatedAt,
        _state.Tables.CountMembers(network.Id),
        network.Policy,
        network.Rules,
        _state.Tables.ExprPolicies.ContainsKey(network.Id))
    {
        JoinTokenSetBy = SetterOf(network.Id, network.JoinToken),
        AdminTokenSetBy = SetterOf(network.Id, network.AdminToken),
        PeerRules = network.PeerRules,
        IsOwnedByRegistry = _state.Tables.IsOwnedByRegistry(network),
    };
}
