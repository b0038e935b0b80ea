using Membership.Protocol.Commands;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    /// <summary>Creates a network. With the defaults, every registered node can see and join it.</summary>
    /// <returns><include file="Commands.xml" path="commands/create_network/*"/></returns>
    public Task<ClientOutcome<CreatedNetwork>> CreateNetworkAsync(NewNetwork network, CancellationToken cancel = default) =>
        network is { JoinRule: JoinRule.Open, JoinToken.Length: > 0 } ? RefuseUnusedToken<CreatedNetwork>() : MutateAsync(NetworkCommands.CreateNetwork.With(Required(network)), cancel);

    /// <summary>Deletes a network with its members, tags and invites.</summary>
    /// <returns><include file="Commands.xml" path="commands/delete_network/*"/></returns>
    public Task<ClientOutcome<NetworkId>> DeleteNetworkAsync(NetworkId network, CancellationToken cancel = default) =>
        MutateAsync(NetworkCommands.DeleteNetwork.With(network), cancel);

    /// <summary>Renames a network. The request also succeeds if the network already has this name.</summary>
    /// <returns><include file="Commands.xml" path="commands/rename_network/*"/></returns>
    public Task<ClientOutcome<NetworkName>> RenameNetworkAsync(NetworkId network, string name, CancellationToken cancel = default) =>
        MutateAsync(NetworkCommands.RenameNetwork.With((network, Required(name))), cancel);

    /// <summary>Sets the enterprise flag, which allows invites, approval, kicks, changes of roles and a policy.</summary>
    /// <returns><include file="Commands.xml" path="commands/set_network_enterprise/*"/></returns>
    public Task<ClientOutcome<NetworkEnterprise>> SetNetworkEnterpriseAsync(NetworkId network, bool enterprise, CancellationToken cancel = default) =>
        MutateAsync(NetworkCommands.SetNetworkEnterprise.With((network, enterprise)), cancel);

    /// <summary>Sets the join rule of a network.</summary>
    /// <remarks>A guest cannot set a token or open the network. A token ends when its setter expires as a guest or by the fixed expiry of its node.</remarks>
    /// <param name="network">The network.</param>
    /// <param name="rule">The rule.</param>
    /// <param name="token">A new join token, 1 to 256 UTF-8 bytes. Required when the rule changes to <see cref="JoinRule.Token"/>, refused with an open rule.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns><include file="Commands.xml" path="commands/set_join_rule/*"/></returns>
    public Task<ClientOutcome<NetworkJoinRule>> SetJoinRuleAsync(NetworkId network, JoinRule rule, string? token = null, CancellationToken cancel = default) =>
        rule == JoinRule.Open && !string.IsNullOrEmpty(token) ? RefuseUnusedToken<NetworkJoinRule>() : MutateAsync(NetworkCommands.SetJoinRule.With((network, rule, token)), cancel);

    /// <summary>Sets or removes a network's admin token.</summary>
    /// <remarks>
    /// A guest cannot set a token. A token acts for the node that has set it, and ends when that node expires as a guest or by its fixed expiry. A kick leaves
    /// the token valid.
    /// </remarks>
    /// <param name="network">The network.</param>
    /// <param name="token">1 to 256 UTF-8 bytes; null removes the token.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns><include file="Commands.xml" path="commands/set_network_admin_token/*"/></returns>
    public Task<ClientOutcome<NetworkId>> SetNetworkAdminTokenAsync(NetworkId network, string? token, CancellationToken cancel = default) =>
        MutateAsync(NetworkCommands.SetNetworkAdminToken.With((network, token)), cancel);

    /// <summary>Changes the policy of an enterprise network.</summary>
    /// <returns><include file="Commands.xml" path="commands/set_network_policy/*"/></returns>
    public Task<ClientOutcome<PolicyOfNetwork>> SetNetworkPolicyAsync(NetworkId network, PolicyChange change, CancellationToken cancel = default) =>
        MutateAsync(NetworkCommands.SetNetworkPolicy.With((network, Required(change))), cancel);

    /// <summary>Sets or removes a network's expression policy.</summary>
    /// <param name="network">The network.</param>
    /// <param name="document">A JSON object of at most 64 KiB with <c>version</c> 1 and a list <c>rules</c> that is not empty; null removes the policy.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns><include file="Commands.xml" path="commands/set_expr_policy/*"/></returns>
    public Task<ClientOutcome<ExprPolicyChange>> SetExprPolicyAsync(NetworkId network, string? document, CancellationToken cancel = default) =>
        MutateAsync(NetworkCommands.SetExprPolicy.With((network, document)), cancel);

    /// <summary>Replaces the pre-assigned roles of an enterprise network. Each role is assigned to the nodes with a certain external id.</summary>
    /// <param name="network">The network.</param>
    /// <param name="roles">Up to 10000 roles, each admin or member. An external id must not be empty or occur twice.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns><include file="Commands.xml" path="commands/set_rbac_preassignments/*"/></returns>
    public Task<ClientOutcome<PreAssignmentCount>> SetRbacPreassignmentsAsync(
        NetworkId network, IReadOnlyList<PreAssignment> roles, CancellationToken cancel = default) =>
        MutateAsync(NetworkCommands.SetRbacPreassignments.With((network, Copy(roles))), cancel);

    /// <summary>Lists the networks that the caller can see, in ascending order of their ids. The first one is the backbone (network 0).</summary>
    /// <returns><include file="Commands.xml" path="commands/list_networks/*"/></returns>
    public Task<ClientOutcome<ListPage<NetworkInfo>>> ListNetworksAsync(ListOptions? options = null, CancellationToken cancel = default) =>
        ListNetworksAsync(name: null, options, cancel);

    /// <summary>Enumerates the networks that the caller can see.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public IAsyncEnumerable<NetworkInfo> EnumerateNetworksAsync(QueryOptions? options = null, CancellationToken cancel = default) =>
        EnumerateAsync(async (page, stop) => (await ListNetworksAsync(page, stop).ConfigureAwait(false)).Require(), options, cancel);

    /// <summary>
    /// Finds a network by its name. Returns null when no network with this name exists or the caller cannot see it. A client with a network's admin token can
    /// see that network.
    /// </summary>
    /// <exception cref="MembershipRequestException">The request was rejected.</exception>
    public async Task<NetworkInfo?> FindNetworkAsync(string name, QueryOptions? options = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        var found = EnumerateAsync(async (page, stop) => (await ListNetworksAsync(name, page, stop).ConfigureAwait(false)).Require(), options, cancel);

        // A replica of an older release ignores the name and returns all networks.
        return await found.FirstOrDefaultAsync(network => network.Name == name, cancel).ConfigureAwait(false);
    }

    /// <summary>Reads a network that the caller can see.</summary>
    /// <returns><include file="Commands.xml" path="commands/get_network/*"/></returns>
    public Task<ClientOutcome<NetworkInfo>> GetNetworkAsync(
        NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(NetworkCommands.GetNetwork.With(network), options, cancel);

    /// <summary>Reads the policy of a network that the caller can see.</summary>
    /// <returns><include file="Commands.xml" path="commands/get_network_policy/*"/></returns>
    public Task<ClientOutcome<PolicyOfNetwork>> GetNetworkPolicyAsync(
        NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(NetworkCommands.GetNetworkPolicy.With(network), options, cancel);

    /// <summary>Reads the expression policy of a network that the caller can see.</summary>
    /// <returns><include file="Commands.xml" path="commands/get_expr_policy/*"/></returns>
    public Task<ClientOutcome<NetworkExprPolicy>> GetExprPolicyAsync(
        NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(NetworkCommands.GetExprPolicy.With(network), options, cancel);

    /// <summary>Lists the pre-assigned roles of a network in the order of their external ids.</summary>
    /// <returns><include file="Commands.xml" path="commands/get_rbac_preassignments/*"/></returns>
    public Task<ClientOutcome<ListPage<PreAssignment>>> GetRbacPreassignmentsAsync(
        NetworkId network, ListOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(NetworkCommands.GetRbacPreassignments.With(network), options, cancel);

    /// <summary>Enumerates the pre-assigned roles of a network. Registry admins only.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public IAsyncEnumerable<PreAssignment> EnumerateRbacPreassignmentsAsync(
        NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        EnumerateAsync(async (page, stop) => (await GetRbacPreassignmentsAsync(network, page, stop).ConfigureAwait(false)).Require(), options, cancel);

    private Task<ClientOutcome<ListPage<NetworkInfo>>> ListNetworksAsync(string? name, ListOptions? options, CancellationToken cancel) =>
        AskAsync(NetworkCommands.ListNetworks.With(name), options, cancel);
}
