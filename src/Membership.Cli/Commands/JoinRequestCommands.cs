using System.CommandLine;
using Membership.Cli.Connections;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;

namespace Membership.Cli.Commands;

/// <summary><c>membership join-request …</c></summary>
internal static class JoinRequestCommands
{
    private static readonly Argument<IdOrName<NetworkId>> Network = Arguments.Network();
    private static readonly Argument<IdOrName<NodeId>> Node = Arguments.Node();

    public static IEnumerable<ToolCommand> All =>
    [
        new ChangeCommand(
            "join-request send", "Asks to join a network that requires approval. For the node itself and registry admins.", [Network, Node],
            (context, registry) => context.ShowAsync(
                registry.Client.RequestJoinAsync(context.Get(Node), context.Get(Network), context.Cancel),
                sent => new() { { "network_id", sent.Network }, { "existing", sent.Existing } })),

        new RegistryCommand(
            "join-request list", "Lists a network's pending join requests.", [Network, ConnectionOptions.Consistency],
            async (context, registry) => await ShowAsync(
                context, (await registry.Client.ListJoinRequestsAsync(context.Get(Network), registry.ReadOptions, context.Cancel)).Require())),

        new RegistryCommand(
            "join-request sent", "Lists a node's pending join requests. For the node itself and registry admins.", [Node, ConnectionOptions.Consistency],
            async (context, registry) => await ShowAsync(
                context, (await registry.Client.ListSentJoinRequestsAsync(context.Get(Node), registry.ReadOptions, context.Cancel)).Require())),

        new ChangeCommand("join-request approve", "Approves a join request, making the node a member.", [Network, Node], Decide(approve: true)),

        new ChangeCommand("join-request decline", "Declines a join request.", [Network, Node], Decide(approve: false)),

        new ChangeCommand(
            "join-request withdraw", "Withdraws a node's join request. For the node itself and registry admins.", [Network, Node],
            (context, registry) => context.ShowAsync(
                registry.Client.WithdrawJoinRequestAsync(context.Get(Node), context.Get(Network), context.Cancel), network => new() { { "network_id", network } })),
    ];

    private static Func<CommandContext, RegistryConnection, Task> Decide(bool approve) => (context, registry) => context.ShowAsync(
        registry.Client.DecideJoinRequestAsync(context.Get(Network), context.Get(Node), approve, context.Cancel),
        member => new()
        {
            { "network_id", member.Network },
            { "target_node_id", member.Target },
            { "role", approve ? member.Role.ToText() : null },
            { "expires_at", Timestamp.OfEnd(member.ExpiresAt) },
            { "suspended", member.IsSuspended },
        });

    private static Task ShowAsync(CommandContext context, IEnumerable<Client.JoinRequest> requests) => context.ShowAsync(new(
        "requests",
        ["network_id", "node_id", "timestamp"],
        requests.Select(one => new Fields { { "network_id", one.Network }, { "node_id", one.Node }, { "timestamp", Timestamp.OfSeconds(one.CreatedAt) } })));
}
