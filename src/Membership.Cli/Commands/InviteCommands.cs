using System.CommandLine;
using Membership.Cli.Connections;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;

namespace Membership.Cli.Commands;

/// <summary><c>membership invite …</c></summary>
internal static class InviteCommands
{
    private static readonly Argument<IdOrName<NetworkId>> Network = Arguments.Network();
    private static readonly Argument<IdOrName<NodeId>> Node = Arguments.Node();
    private static readonly Argument<IdOrName<NodeId>> Target = Arguments.Node("TARGET", "the invited node");
    private static readonly Option<IdOrName<NodeId>> Inviter = Arguments.NodeOption("--inviter", "the node that sends the invite (default: --node)");
    private static readonly Argument<bool> Response = Arguments.Choice("accept|decline", "the response", "accept", "decline");

    public static IEnumerable<ToolCommand> All =>
    [
        new ChangeCommand(
            "invite send", "Invites a node to a network whose join rule is invite or approval. With a token, set --inviter.", [Network, Target, Inviter],
            (context, registry) =>
            {
                var inviter = context.Get(Inviter) ?? registry.Node ?? throw ToolException.WrongArgument("an invite needs a sender, set --inviter");
                return context.ShowAsync(
                    registry.Client.InviteToNetworkAsync(context.Get(Network), inviter, context.Get(Target), context.Cancel),
                    sent => new() { { "network_id", sent.Network }, { "target_node_id", sent.Target }, { "already_invited", sent.AlreadyInvited } });
            }),

        new RegistryCommand(
            "invite list", "Lists a network's pending invites.", [Network, ConnectionOptions.Consistency],
            (context, registry) =>
            {
                var network = context.Get(Network);
                var invites = registry.Client.EnumerateInvitesAsync(network, registry.ReadOptions, context.Cancel)
                    .Select(invite => ToFields("target_node_id", invite.Target, invite.Inviter, invite.CreatedAt));
                return context.ShowAsync(new("invites", ["target_node_id", "inviter_id", "timestamp"], invites)
                {
                    Header = new() { { "network_id", network } },
                });
            }),

        new RegistryCommand(
            "invite inbox", "Lists a node's pending invites. For the node itself and registry admins.", [Node, ConnectionOptions.Consistency],
            (context, registry) =>
            {
                var node = context.Get(Node);
                var invites = registry.Client.EnumerateReceivedInvitesAsync(node, registry.ReadOptions, context.Cancel)
                    .Select(invite => ToFields("network_id", invite.Network, invite.Inviter, invite.CreatedAt));
                return context.ShowAsync(new("invites", ["network_id", "inviter_id", "timestamp"], invites) { Header = new() { { "node_id", node } } });
            }),

        new ChangeCommand(
            "invite respond", "Accepts or declines an invite. For the invited node only: requires --key and --node.", [Network, Response],
            (context, registry) =>
            {
                var node = registry.Node ?? throw ToolException.WrongArgument("only the invited node can respond, set --key and --node");
                return context.ShowAsync(registry.Client.RespondInviteAsync(node, context.Get(Network), context.Get(Response), context.Cancel), response =>
                    new Fields { { "accepted", response.Admission is not null } }
                        .With(response.Admission is { } admission ? NetworkFields.Of(admission) : new() { { "network_id", response.Network } }));
            }),

        new ChangeCommand(
            "invite revoke", "Revokes an invite.", [Network, Target],
            (context, registry) => context.ShowAsync(
                registry.Client.RevokeInviteAsync(context.Get(Network), context.Get(Target), context.Cancel), NetworkFields.Of)),
    ];

    private static Fields ToFields(string name, object target, NodeId inviter, DateTimeOffset createdAt) =>
        new() { { name, target }, { "inviter_id", inviter }, { "timestamp", Timestamp.OfSeconds(createdAt) } };
}
