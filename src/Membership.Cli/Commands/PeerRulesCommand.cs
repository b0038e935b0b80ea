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
    private static readonly Option<bool> Nobody = new("--nobody") { Description = "remove all pairs, so that no member has a peer" };

    private static readonly Option<PeerRules> NewRules = new("--set")
    {
        Description = "the new pairs, separated by commas; * is any member, and '*:*' restores the default",
        HelpName = "LIST",
        CustomParser = Parsing.Of<PeerRules>(ParseRules, $"a list of 1 to {PeerRules.PairsMax} pairs of tags such as laptop:server,server:server"),
    };

    public static ToolCommand Create() => new ChangeCommand(
        "network peer-rules", "Shows or replaces the pairs of tags that decide which members are peers.",
        [Network, NewRules, Nobody, ConnectionOptions.Consistency], RunAsync);

    private static async Task RunAsync(CommandContext context, RegistryConnection registry)
    {
        var network = context.Get(Network);
        if (context.Has(NewRules) && context.Get(Nobody)) throw ToolException.WrongArgument("--set and --nobody exclude each other, set one of them");
        var rules = context.Get(Nobody) ? PeerRules.Nobody : context.Get(NewRules);
        if (rules is null)
        {
            rules = (await registry.Client.GetNetworkAsync(network, registry.ReadOptions, context.Cancel)).Require().PeerRules;
            context.Show(new() { { "network_id", network }, { "pairs", rules } });
        }
        else
        {
            await context.ShowAsync(
                registry.Client.SetPeerRulesAsync(network, rules, context.Cancel), set => new() { { "network_id", network }, { "pairs", set.Rules } });
        }

        await WarnOfUnusedTagsAsync(context, registry.Client, network, rules);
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

    private static async Task WarnOfUnusedTagsAsync(CommandContext context, MembershipClient client, NetworkId network, PeerRules rules)
    {
        var unused = new SortedSet<string>(rules.Pairs.SelectMany(pair => new[] { pair.First, pair.Second }), StringComparer.Ordinal);
        unused.Remove(TagPair.Any);
        try
        {
            await using var members = client.EnumerateNodesAsync(network, cancel: context.Cancel).GetAsyncEnumerator(context.Cancel);
            while (unused.Count > 0 && await members.MoveNextAsync()) unused.ExceptWith(members.Current.Tags);
        }
        catch (MembershipRequestException)
        {
            // The command has succeeded, and a warning must not fail it.
            return;
        }

        foreach (var tag in unused) context.Terminal.WriteError($"warning: no member of network {network} has the tag {tag}");
    }
}
