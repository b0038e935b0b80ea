using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Client;
using Membership.Queries;

namespace Membership.Cli.Connections;

/// <summary>Finds the node that an external id, an IP address or a member's name stands for.</summary>
/// <param name="context">The command, whose networks are resolved.</param>
/// <param name="registry">The connection.</param>
/// <param name="resolve">Finds the network in <c>NAME.NETWORK</c>.</param>
internal sealed class NodeLookup(CommandContext context, RegistryConnection registry, Func<IdOrName<NetworkId>, Task<NetworkId>> resolve)
{
    // The maximum number of nodes that an error lists. Many nodes can have the same external id, for example all devices of one person.
    private const int NodesShown = 10;

    // The backbone stands for none.
    private NetworkId NetworkOfCommand => context.AllOf<NetworkId>().Select(static network => network.Id).FirstOrDefault();

    /// <exception cref="ToolException">No node matches, or several do.</exception>
    public async Task<NodeId> FindAsync(string word)
    {
        if (word[0] == IdOrName.NameSign) return Single(await ListAsync(new(ExternalId: word[1..])), $"the external id '{word[1..]}'");
        if (IdOrName.IsAddress(word)) return await FindByAddressAsync(word);
        var (name, network) = IdOrName.SplitName(word)!.Value;
        return await FindByNameAsync(name, network is null ? NetworkOfCommand : await resolve(network));
    }

    private static NodeId Single(List<NodeId> found, string subject) => found switch
    {
        [var only] => only,
        [] => throw NotFound($"no node has {subject}, {Advice.For(Code.NodeNotFound)}"),
        _ => throw ToolException.WrongArgument($"nodes {Show(found)} have {subject}, use a node id"),
    };

    private static ToolException NotFound(string message) => new(ExitCode.Refused, Code.NodeNotFound.ToName(), message);

    private static string Show(List<NodeId> nodes) => string.Join(", ", nodes.Take(NodesShown)) + (nodes.Count > NodesShown ? " and more" : "");

    // The command may be about to add the machine to its network.
    private async Task<NodeId> FindByAddressAsync(string address)
    {
        var selection = NodeSelection.All with { IpAddress = address, Network = NetworkOfCommand };
        var found = await ListAsync(selection);
        if (found is [] && !selection.Network.IsBackbone) found = await ListEverywhereAsync(selection);
        return Single(found, $"the address {address}");
    }

    // Any tenant's machine can claim any name, so a name never selects a member of another network.
    private async Task<NodeId> FindByNameAsync(string name, NetworkId network)
    {
        var selection = NodeSelection.All with { Name = name, Network = network };
        if (!network.IsBackbone && await ListAsync(selection) is [var member]) return member;

        var others = await ListEverywhereAsync(selection);
        var elsewhere = others is [] ? "" : $" (it matches {(others.Count == 1 ? "node" : "nodes")} {Show(others)})";
        throw network.IsBackbone
            ? ToolException.WrongArgument($"the name '{name}' needs its network{elsewhere}, write {name}.NETWORK or use a node id")
            : NotFound($"no member of network {network} has the name '{name}'{elsewhere}, see 'membership member list {network}'");
    }

    // Only registry admins can search all networks.
    private async Task<List<NodeId>> ListEverywhereAsync(NodeSelection selection)
    {
        try
        {
            return registry.HasToken ? await ListAsync(selection with { Network = NetworkId.Backbone }) : [];
        }
        catch (MembershipRequestException e) when (!e.MayRetry)
        {
            return [];
        }
    }

    private ValueTask<List<NodeId>> ListAsync(NodeSelection selection) => registry.Client.EnumerateNodesAsync(selection, registry.ReadOptions, context.Cancel)
        .Take(NodesShown + 1).Select(static node => node.Node).ToListAsync(context.Cancel);
}
