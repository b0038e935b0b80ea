using System.CommandLine;
using Membership.Cli.Connections;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Client;

namespace Membership.Cli.Commands;

/// <summary>The commands that end memberships and nodes at a later time.</summary>
internal static class ExpiryCommands
{
    // Each network takes up to two queries.
    private const int NetworksMax = 100;

    private const string LifetimeForms = "a time of 30s or more, such as 1d, or off";

    private static readonly Argument<IdOrName<NetworkId>> Network = Arguments.Network();
    private static readonly Argument<IdOrName<NodeId>> Node = Arguments.Node();
    private static readonly Argument<Expiry> End = Arguments.End();

    private static readonly Argument<TimeSpan> Lifetime = new("LIFETIME")
    {
        Description = LifetimeForms,
        CustomParser = result => Parsing.OfTime(ReadLifetime, LifetimeForms)(result) ?? default,
    };

    public static IEnumerable<ToolCommand> All =>
    [
        new ChangeCommand(
            "member expiry", "Sets or clears a membership's expiry.", [Network, Node, End], SetMemberExpiryAsync),

        new ChangeCommand(
            "node expiry", "Sets or clears a node's fixed expiry. Registry admins only.", [Node, End], SetNodeExpiryAsync),

        new ChangeCommand(
            "node ephemeral", "Makes a node expire unless it renews its lease within the TTL. For the node itself and registry admins.", [Node, Lifetime],
            (context, registry) => context.ShowAsync(
                registry.Client.SetNodeEphemeralAsync(context.Get(Node), context.Get(Lifetime) is { Ticks: > 0 } time ? time : null, context.Cancel), ToFields)),

        new ChangeCommand(
            "node renew", "Renews an ephemeral node's lease. For the node itself and registry admins.", [Node],
            (context, registry) => context.ShowAsync(registry.Client.RenewNodeAsync(context.Get(Node), context.Cancel), ToFields)),
    ];

    private static TimeSpan? ReadLifetime(string word) => word.Equals("off", StringComparison.OrdinalIgnoreCase) ? TimeSpan.Zero : Parsing.Lifetime(word);

    private static async Task SetMemberExpiryAsync(CommandContext context, RegistryConnection registry)
    {
        var (network, expiry) = (context.Get(Network), context.Get(End));
        await context.ShowAsync(
            registry.Client.SetMemberExpiryAsync(network, context.Get(Node), expiry, context.Cancel),
            set => new() { { "network_id", set.Network }, { "target_node_id", set.Target }, { "expires_at", Timestamp.OfEnd(set.ExpiresAt) } });
        if (expiry == Expiry.Never) return;
        var reads = new OptionalReads(registry.Client, context.Cancel);
        var rule = (await reads.NetworkAsync(network))?.JoinRule;
        var way = rule switch { JoinRule.Open => "the network is open", JoinRule.Token => "it may know the join token", _ => null };
        if (way is null) await WarnOfKeysAsync(context, reads, network);
        else context.Terminal.WriteError($"warning: the node can join again without this expiry, because {way}");
    }

    private static async Task SetNodeExpiryAsync(CommandContext context, RegistryConnection registry)
    {
        var (node, expiry) = (context.Get(Node), context.Get(End));
        await context.ShowAsync(registry.Client.SetNodeExpiryAsync(node, expiry, context.Cancel), ToFields);
        var reads = new OptionalReads(registry.Client, context.Cancel);
        if (expiry == Expiry.Never || await reads.NodeAsync(node) is not { } found) return;
        foreach (var network in found.Networks.Take(NetworksMax)) await WarnOfKeysAsync(context, reads, network);
    }

    private static async Task WarnOfKeysAsync(CommandContext context, OptionalReads reads, NetworkId network)
    {
        var keys = await AdmittingKeys.ReadAsync(reads, network, [context.Get(Node)], await reads.KeysAsync(network) ?? []);
        foreach (var warning in keys.Warnings()) context.Terminal.WriteError($"warning: {warning}");
    }

    private static Fields ToFields(NodeExpiry node) => new() { { "node_id", node.Node }, { "expires_at", Timestamp.OfEnd(node.ExpiresAt) } };
}
