using System.CommandLine;
using Membership.Cli.Connections;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Client;
using Membership.Queries;

namespace Membership.Cli.Commands;

/// <summary>The commands for the peers of a node.</summary>
internal static class PeerCommands
{
    private static readonly Argument<IdOrName<NodeId>> Node = Arguments.Node();
    private static readonly Argument<IdOrName<NodeId>> Other = Arguments.Node("OTHER");
    private static readonly Option<IdOrName<NetworkId>> Network = Arguments.NetworkFilter();
    private static readonly Option<string[]> Values = new("--value") { Description = "include the values with this name; can be repeated", HelpName = "NAME" };
    private static readonly Option<string> Cursor = new("--cursor") { Description = "resume the stream after this cursor", HelpName = "CURSOR" };

    public static IEnumerable<ToolCommand> All =>
    [
        new RegistryCommand(
            "node peers", "Lists a node's peers. For the node itself and registry admins.",
            [Node, Network, Values, ConnectionOptions.Consistency], ListAsync),

        new RegistryCommand(
            "node are-peers", "Checks whether two nodes are peers. For either node and registry admins.", [Node, Other, ConnectionOptions.Consistency],
            (context, registry) => context.ShowAsync(
                registry.Client.ArePeersAsync(context.Get(Node), context.Get(Other), registry.ReadOptions, context.Cancel), are => new() { { "are_peers", are } })),

        new RegistryCommand(
            "node watch-peers", "Prints a node's peers, then streams updates, one per line, until Ctrl-C or --count.",
            [Node, Network, Values, Cursor, WatchCommand.Count],
            (context, registry) => WatchCommand.PrintAsync(
                context, registry.Client.WatchPeersAsync(SelectionOf(context), context.Get(Cursor), context.Cancel).Select(ToFields), ToText)),
    ];

    private static async Task ListAsync(CommandContext context, RegistryConnection registry)
    {
        var peers = (await registry.Client.GetPeersAsync(SelectionOf(context), registry.ReadOptions, context.Cancel)).Require();
        await context.ShowAsync(new("peers", ["node_id", "public_key", "networks", "values"], peers.Select(ToFields)));
    }

    private static PeerSelection SelectionOf(CommandContext context) => new(context.Get(Node)) { Network = context.Get(Network), Values = [.. context.Get(Values) ?? []] };

    private static string ToText(Fields update) => update["reset"] is true
        ? $"{update["revision"]} list {TextFormat.Of(update["peers"])}"
        : $"{update["revision"]} changed {TextFormat.Of(update["peers"])} removed {TextFormat.Of(update["removed"])}";

    private static Fields ToFields(PeerUpdate update) => new()
    {
        { "revision", update.Revision }, { "reset", update.IsReset }, { "peers", update.Peers.Select(ToFields) }, { "removed", update.Removed }, { "cursor", update.Cursor },
    };

    private static Fields ToFields(Peer peer) => new()
    {
        { "node_id", peer.Node },
        { "public_key", peer.PublicKey },
        { "networks", peer.Networks.Select(shared => new Fields { { "network_id", shared.Network }, { "role", shared.Role.ToText() }, { "tags", shared.Tags } }) },
        { "values", peer.Values.Select(ValueCommands.ToFields) },
        { "values_truncated", peer.IsTruncated },
    };
}
