using System.CommandLine;
using Membership.Cli.Connections;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Client;

namespace Membership.Cli.Commands;

/// <summary><c>membership removal …</c></summary>
internal static class RemovalCommands
{
    private static readonly Argument<IdOrName<NetworkId>> Network = Arguments.Network();
    private static readonly Option<PublicKey?> KeyFilter = Arguments.PublicKey("only the removal record for this public key");

    private static readonly Argument<PublicKey> Key = new("PUBLIC-KEY")
    {
        Description = "the machine's public key, from 'removal list'",
        CustomParser = Parsing.Of<PublicKey>(word => PublicKey.TryParse(word, out var key) ? key : null, Arguments.PublicKeyForm),
    };

    public static IEnumerable<ToolCommand> All =>
    [
        new RegistryCommand(
            "removal list", "Lists the machines removed from a network, and the join keys they are blocked from using.",
            [Network, KeyFilter, ConnectionOptions.Consistency], ListAsync),

        new ChangeCommand(
            "removal lift", "Lets a removed machine rejoin or re-enrol with its join key. Registry admins only.", [Network, Key],
            (context, registry) => context.ShowAsync(
                registry.Client.LiftRemovalAsync(context.Get(Network), context.Get(Key), context.Cancel),
                lifted => new() { { "network_id", lifted.Network }, { "public_key", lifted.PublicKey }, { "existing", lifted.Existing } })),
    ];

    private static async Task ListAsync(CommandContext context, RegistryConnection registry)
    {
        var network = context.Get(Network);
        var options = new ListOptions { Consistency = registry.ReadOptions.Consistency };
        var removals = context.Get(KeyFilter) is { } key
            ? (await registry.Client.ListRemovalsAsync(network, key, options, context.Cancel)).Require().Items.ToAsyncEnumerable()
            : registry.Client.EnumerateRemovalsAsync(network, registry.ReadOptions, context.Cancel);
        string[] columns = ["public_key", "node_id", "cause", "removed_at", "key_ids", "refused_from"];
        await context.ShowAsync(new("removals", columns, removals.Select(ToFields)) { Header = new() { { "network_id", network } } });
    }

    private static Fields ToFields(RemovalInfo removal) => new()
    {
        { "public_key", removal.PublicKey },
        { "node_id", removal.Node },
        { "cause", removal.Cause.ToText() },
        { "removed_at", Timestamp.OfEnd(removal.RemovedAt) },
        { "key_ids", removal.KeyIds },
        { "refused_from", Timestamp.OfEnd(removal.RefusedFrom) },
    };
}
