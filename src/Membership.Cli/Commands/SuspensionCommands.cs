using System.CommandLine;
using Membership.Cli.Connections;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Client;

namespace Membership.Cli.Commands;

/// <summary>The commands that suspend and resume members and nodes.</summary>
internal static class SuspensionCommands
{
    // Each network takes a query.
    private const int NetworksMax = 1_000;

    private static readonly Argument<IdOrName<NetworkId>> Network = Arguments.Network();
    private static readonly Argument<IdOrName<NodeId>> Node = Arguments.Node();

    public static IEnumerable<ToolCommand> All =>
    [
        new ChangeCommand(
            "member suspend", "Suspends a member of an enterprise network. It loses its peers and permissions, but keeps its role, tags and values.",
            [Network, Node, CommonOptions.Yes], SuspendMemberAsync),

        new ChangeCommand("member resume", "Resumes a suspended member. It also approves a waiting one.", [Network, Node], ResumeMemberAsync),

        new ChangeCommand("node suspend", "Suspends a node in all its networks. Registry admins only.", [Node, CommonOptions.Yes], SuspendNodeAsync),

        new ChangeCommand("node resume", "Resumes a suspended node. Per-network suspensions stay in place. Registry admins only.", [Node], ResumeNodeAsync),
    ];

    private static Task SuspendMemberAsync(CommandContext context, RegistryConnection registry)
    {
        var (network, node) = (context.Get(Network), context.Get(Node));
        var change = new RiskyChange(context, registry)
        {
            Trial = new Transaction().SetMemberSuspended(network, node, suspended: true),
            Consequence = $"will be suspended in network {network}",
            Network = network,
            Suspending = node,
        };
        return change.RunAsync(() => SetMemberAsync(context, registry, suspended: true));
    }

    private static Task SuspendNodeAsync(CommandContext context, RegistryConnection registry)
    {
        var node = context.Get(Node);
        var change = new RiskyChange(context, registry)
        {
            Trial = new Transaction().SetNodeSuspended(node, suspended: true),
            Consequence = "will be suspended in all networks",
            Suspending = node,
        };
        return change.RunAsync(() => SetNodeAsync(context, registry, suspended: true));
    }

    private static async Task ResumeMemberAsync(CommandContext context, RegistryConnection registry)
    {
        var node = context.Get(Node);
        var reads = new OptionalReads(registry.Client, context.Cancel);
        try
        {
            await SetMemberAsync(context, registry, suspended: false);
        }
        catch (MembershipRequestException e) when (e.Code is Code.NotAMember or Code.ActorNotAMember)
        {
            if (await DescribeRemovalsAsync(reads, node, [context.Get(Network)]) is not { } removals) throw;
            throw RegistryErrors.Explained(e, $"node {node} is no longer a member: {removals}");
        }

        if (await reads.NodeAsync(node) is not { IsSuspended: true }) return;
        context.Terminal.WriteError(
            $"warning: node {node} is still suspended in all networks, a registry admin can lift this with 'membership node resume {node}'");
    }

    private static async Task ResumeNodeAsync(CommandContext context, RegistryConnection registry)
    {
        var node = context.Get(Node);
        var reads = new OptionalReads(registry.Client, context.Cancel);
        try
        {
            await SetNodeAsync(context, registry, suspended: false);
        }
        catch (MembershipRequestException e) when (e.Code == Code.NodeNotFound)
        {
            var networks = await reads.NetworksAsync() ?? [];
            if (await DescribeRemovalsAsync(reads, node, networks.Select(network => network.Network)) is not { } removals) throw;
            throw RegistryErrors.Explained(e, $"node {node} is no longer registered: {removals}");
        }

        if (await reads.NodeAsync(node) is not { IsSuspended: false } resumed) return;
        foreach (var network in resumed.Networks.Take(NetworksMax))
        {
            if (await reads.RoleAsync(network, node) is not { IsSuspended: true }) continue;
            context.Terminal.WriteError($"warning: node {node} is still suspended in network {network}, see 'membership member resume {network} {node}'");
        }
    }

    private static async Task<string?> DescribeRemovalsAsync(OptionalReads reads, NodeId node, IEnumerable<NetworkId> networks)
    {
        List<string> found = [];
        foreach (var network in networks.Take(NetworksMax))
        {
            var removals = await reads.RemovalsAsync(network) ?? [];
            found.AddRange(removals.Where(removal => removal.Node == node).Select(removal =>
                $"it has a removal in network {network} ({removal.Cause.ToText()}, {removal.RemovedAt:u}), "
                + $"a registry admin can let the machine join again with 'membership removal lift {network} {removal.PublicKey}'"));
        }

        return found.Count == 0 ? null : string.Join("; ", found);
    }

    private static Task SetMemberAsync(CommandContext context, RegistryConnection registry, bool suspended) => context.ShowAsync(
        registry.Client.SetMemberSuspendedAsync(context.Get(Network), context.Get(Node), suspended, context.Cancel),
        set => new() { { "network_id", set.Network }, { "target_node_id", set.Target }, { "suspended", set.Suspended } });

    private static Task SetNodeAsync(CommandContext context, RegistryConnection registry, bool suspended) => context.ShowAsync(
        registry.Client.SetNodeSuspendedAsync(context.Get(Node), suspended, context.Cancel),
        set => new() { { "node_id", set.Node }, { "suspended", set.Suspended } });
}
