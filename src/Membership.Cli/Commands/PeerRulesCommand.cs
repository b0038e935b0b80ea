using System.CommandLine;
using Membership.Cli.Connections;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Client;

namespace Membership.Cli.Commands;

/// <summary><c>membership network peer-rules</c></summary>
internal static class PeerRulesCommand
{
    private static readonly Argument<IdOrName<NetworkId>> Network = Arguments.Network();
    private static readonly Option<bool> Nobody = new("--nobody") { Description = "remove all rules, so that no members are peers in this network" };

    private static readonly Option<PeerRules> NewRules = new("--set")
    {
        Description = "the new rules as comma-separated tag pairs; * matches any member, and '*:*' restores the default",
        HelpName = "LIST",
        CustomParser = Parsing.Of<PeerRules>(ParseRules, $"a list of 1 to {PeerRules.PairsMax} pairs of tags such as laptop:server,server:server"),
    };

    public static ToolCommand Create() => new ChangeCommand(
        "network peer-rules", "Shows or replaces the peer rules: the tag pairs that decide which members are peers.",
        [Network, NewRules, Nobody, CommonOptions.Yes, ConnectionOptions.Consistency], RunAsync);

    private static Task RunAsync(CommandContext context, RegistryConnection registry)
    {
        var network = context.Get(Network);
        if (context.Has(NewRules) && context.Get(Nobody)) throw ToolException.WrongArgument("--set and --nobody exclude each other, set one of them");
        var rules = context.Get(Nobody) ? PeerRules.Nobody : context.Get(NewRules);
        if (rules is null) return ShowAsync(context, registry, network);
        var change = new RiskyChange(context, registry)
        {
            Trial = new Transaction().SetPeerRules(network, rules),
            Consequence = $"the peer rules of network {network} will be replaced",
            Network = network,
            Rules = rules,
        };
        return change.RunAsync(SetAsync).ExplainTagsAsync(Mesh.TagsOf(rules));

        Task SetAsync() => context.ShowAsync(
            registry.Client.SetPeerRulesAsync(network, rules, context.Cancel), set => new() { { "network_id", network }, { "pairs", set.Rules } });
    }

    // An empty list is refused, because it may be a variable that a script has forgotten to set.
    private static PeerRules? ParseRules(string list)
    {
        List<TagPair> pairs = [];
        foreach (var word in Parsing.List(list))
        {
            if (!TagPair.TryParse(word, out var pair)) return null;
            pairs.Add(pair);
        }

        return new PeerRules(pairs) is { Pairs.Length: > 0 and <= PeerRules.PairsMax } rules ? rules : null;
    }

    private static async Task ShowAsync(CommandContext context, RegistryConnection registry, NetworkId id)
    {
        var network = (await registry.Client.GetNetworkAsync(id, registry.ReadOptions, context.Cancel)).Require();
        context.Show(new() { { "network_id", id }, { "pairs", network.PeerRules } });
        if (network.PeerRules.IsDefault) return;
        var reads = new OptionalReads(registry.Client, context.Cancel);
        var preview = await AccessPreview.ReadAsync(reads, new(network.Name, network) { Rules = network.PeerRules, Members = await reads.MembersAsync(id) });
        foreach (var warning in preview.Warnings) context.Terminal.WriteError(RiskyChange.LineOf(network.Name, warning));
    }
}
