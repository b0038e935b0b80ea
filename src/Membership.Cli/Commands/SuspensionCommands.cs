using System.CommandLine;
using Membership.Cli.Connections;
using Membership.Cli.Infrastructure;

namespace Membership.Cli.Commands;

/// <summary>The commands that suspend and resume members and nodes.</summary>
internal static class SuspensionCommands
{
    private static readonly Argument<IdOrName<NetworkId>> Network = Arguments.Network();
    private static readonly Argument<IdOrName<NodeId>> Node = Arguments.Node();

    public static IEnumerable<ToolCommand> All =>
    [
        new ChangeCommand(
            "member suspend", "Pauses the peers and rights of a member of an enterprise network. Its role, tags and values stay.", [Network, Node],
            async (context, registry) =>
            {
                await SetMemberAsync(context, registry, suspended: true);
                await WaysBack.WarnOfKeyAsync(context, registry.Client, [context.Get(Network)]);
            }),

        new ChangeCommand(
            "member resume", "Ends the suspension of a member.", [Network, Node],
            async (context, registry) =>
            {
                await SetMemberAsync(context, registry, suspended: false);
                if (await WaysBack.FindNodeAsync(context, registry.Client, context.Get(Node)) is not { IsSuspended: true, Node: var node }) return;
                context.Terminal.WriteError(
                    $"warning: node {node} is still suspended in all networks, a registry admin can end this with 'membership node resume {node}'");
            }),

        new ChangeCommand(
            "node suspend", "Suspends a node in all its networks. Registry admins only.", [Node],
            async (context, registry) =>
            {
                await SetNodeAsync(context, registry, suspended: true);
                if (await WaysBack.FindNodeAsync(context, registry.Client, context.Get(Node)) is { } node)
                    await WaysBack.WarnOfKeyAsync(context, registry.Client, node.Networks);
            }),

        new ChangeCommand(
            "node resume", "Ends the suspension of a node, but not those in single networks. Registry admins only.", [Node],
            (context, registry) => SetNodeAsync(context, registry, suspended: false)),
    ];

    private static Task SetMemberAsync(CommandContext context, RegistryConnection registry, bool suspended) => context.ShowAsync(
        registry.Client.SetMemberSuspendedAsync(context.Get(Network), context.Get(Node), suspended, context.Cancel),
        set => new() { { "network_id", set.Network }, { "target_node_id", set.Target }, { "suspended", set.Suspended } });

    private static Task SetNodeAsync(CommandContext context, RegistryConnection registry, bool suspended) => context.ShowAsync(
        registry.Client.SetNodeSuspendedAsync(context.Get(Node), suspended, context.Cancel),
        set => new() { { "node_id", set.Node }, { "suspended", set.Suspended } });
}
