using Membership.Cli.Infrastructure;
using Membership.Client;

namespace Membership.Cli.Commands;

/// <summary>Warns when a machine can undo its removal or its expiry, and tells how an admin can undo a removal.</summary>
/// <remarks>A failed query gives no message, and does not fail the command.</remarks>
internal static class WaysBack
{
    // Each network takes a query.
    private const int NetworksMax = 100;

    /// <summary>Shows all messages for a node that has left a network.</summary>
    public static async Task AfterDepartureAsync(CommandContext context, MembershipClient client, NetworkId network, NodeId node)
    {
        if (await AskAsync(() => client.GetNetworkAsync(network, cancel: context.Cancel)) is { } info) WarnOfTokens(context, info, node);
        await WarnOfKeyAsync(context, client, [network]);
        if (await FindNodeAsync(context, client, node) is { } found) await NoteRemovalsAsync(context, client, [network], found.PublicKey);
    }

    /// <summary>Warns of the tokens that a node has set in any network, including those that it has left earlier.</summary>
    public static async Task WarnOfAllTokensAsync(CommandContext context, MembershipClient client, NodeId node)
    {
        var options = new ListOptions { Limit = ListOptions.LimitMax };
        while (await AskAsync(() => client.ListNetworksAsync(options, context.Cancel)) is { } page)
        {
            foreach (var network in page.Items) WarnOfTokens(context, network, node);
            if (page.Next is null) return;
            options = options with { After = page.Next };
        }
    }

    /// <summary>Names each of these networks whose join keys now refuse a key pair.</summary>
    public static async Task NoteRemovalsAsync(CommandContext context, MembershipClient client, IEnumerable<NetworkId> networks, PublicKey pair)
    {
        foreach (var network in networks.Where(network => !network.IsBackbone).Take(NetworksMax))
        {
            var found = await AskAsync(() => client.ListRemovalsAsync(network, pair, cancel: context.Cancel));
            if (found is not { Items: [{ KeyIds.IsEmpty: false }] }) continue;
            context.Terminal.WriteError(
                $"note: the machine has a removal for its join keys, see 'membership removal list {network}', "
                + $"a registry admin can undo it with 'membership removal lift {network} {pair}'");
        }
    }

    /// <summary>Warns of the join rule or of a reusable key, after a membership got an expiry.</summary>
    public static async Task WarnOfRuleOrKeyAsync(CommandContext context, MembershipClient client, NetworkId network)
    {
        var rule = (await AskAsync(() => client.GetNetworkAsync(network, cancel: context.Cancel)))?.JoinRule;
        var way = rule switch { JoinRule.Open => "the network is open", JoinRule.Token => "it may know the join token", _ => null };
        if (way is null) await WarnOfKeyAsync(context, client, [network]);
        else context.Terminal.WriteError($"warning: the node can join again without this expiry, because {way}");
    }

    /// <summary>Warns of the first reusable key of these networks.</summary>
    public static async Task WarnOfKeyAsync(CommandContext context, MembershipClient client, IEnumerable<NetworkId> networks)
    {
        foreach (var network in networks.Where(network => !network.IsBackbone).Take(NetworksMax))
        {
            var keys = await AskAsync(() => client.ListJoinKeysAsync(network, cancel: context.Cancel));
            if (keys.IsDefault || keys.Where(key => key.Uses != 1).MaxBy(key => key.Used) is not { } key) continue;
            context.Terminal.WriteError(
                $"warning: the machine can join again under a new key pair if it knows the reusable join key {key.KeyId}, "
                + $"revoke it with 'membership join-key revoke {network} {key.KeyId}'");
            return;
        }
    }

    public static Task<NodeInfo?> FindNodeAsync(CommandContext context, MembershipClient client, NodeId node) =>
        AskAsync(() => client.GetNodeAsync(node, cancel: context.Cancel));

    private static void WarnOfTokens(CommandContext context, NetworkInfo network, NodeId node)
    {
        var id = network.Network;
        if (network.AdminTokenSetBy == node) Warn("admin token", $"admin-token {id}");
        if (network.JoinTokenSetBy == node) Warn("join token", $"join-rule {id} token");

        void Warn(string token, string command) => context.Terminal.WriteError(
            $"warning: node {node} has set the {token} of network {id}, which stays valid, replace it with 'membership network {command}'");
    }

    private static async Task<T?> AskAsync<T>(Func<Task<ClientOutcome<T>>> query)
    {
        try
        {
            return (await query()).Require();
        }
        catch (MembershipRequestException)
        {
            return default;
        }
    }
}
