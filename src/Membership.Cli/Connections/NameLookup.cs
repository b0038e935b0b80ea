using System.CommandLine.Completions;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Protocol.Requests;

namespace Membership.Cli.Connections;

/// <summary>Finds the ids of networks and nodes by their names, and completes network names in a shell.</summary>
internal static class NameLookup
{
    // The time limit is short, because the user has pressed the Tab key and waits for the names.
    private static readonly TimeSpan CompletionLimit = TimeSpan.FromSeconds(1);

    /// <summary>Resolves the names in all arguments and options of a command.</summary>
    /// <exception cref="ToolException">No network or node has the name, or several nodes have it.</exception>
    /// <exception cref="Client.MembershipRequestException">The registry refused the request.</exception>
    public static async Task ResolveAsync(CommandContext context, RegistryConnection registry)
    {
        foreach (var network in context.AllOf<NetworkId>()) await ResolveAsync(context, registry, network);
        var nodes = new NodeLookup(context, registry, network => ResolveAsync(context, registry, network));
        foreach (var node in context.AllOf<NodeId>())
        {
            if (node.Name is { } word) node.Id = await nodes.FindAsync(word);
        }
    }

    /// <summary>Returns the names of networks for a shell. Returns no names when no replica is configured or none responds in time.</summary>
    public static IEnumerable<CompletionItem> CompleteNetwork(CompletionContext context)
    {
        using var stop = new CancellationTokenSource(CompletionLimit);
        try
        {
            var command = new CommandContext(context.ParseResult, new Terminal(), Settings.OfProcess(), stop.Token);
            return Task.Run(() => ListNetworksAsync(command), stop.Token).WaitAsync(stop.Token).GetAwaiter().GetResult();
        }
        catch (Exception)
        {
            // Completion shows no errors. The command reports the error when the user runs it.
            return [];
        }
    }

    private static async Task<IEnumerable<CompletionItem>> ListNetworksAsync(CommandContext context)
    {
        Profile.Use(context);
        await using var registry = RegistryConnection.Open(context);
        var page = (await registry.Client.ListNetworksAsync(new() { Limit = Listing.RowsInPart, Consistency = Consistency.Stale }, context.Cancel)).Require();

        // A name that consists of digits is left out, because the command would read it as an id.
        return [.. page.Items.Where(network => !network.Name.All(char.IsAsciiDigit)).Select(network => new CompletionItem(network.Name))];
    }

    private static async Task<NetworkId> FindNetworkAsync(CommandContext context, RegistryConnection registry, string name)
    {
        var network = await registry.Client.FindNetworkAsync(name, registry.ReadOptions, context.Cancel);
        return network?.Network ?? throw new ToolException(
            ExitCode.Refused,
            Code.NetworkNotFound.ToName(),
            $"you can see no network '{name}', {Advice.For(Code.NetworkNotFound)}; for the backbone or to join a closed network, use its id");
    }

    private static async Task<NetworkId> ResolveAsync(CommandContext context, RegistryConnection registry, IdOrName<NetworkId> network) =>
        network.Name is { } name ? network.Id = await FindNetworkAsync(context, registry, name) : network.Id;
}
