using Membership.Cli.Infrastructure;
using Membership.Client;

namespace Membership.Cli.Commands;

/// <summary>Warns when a machine can undo its removal or its expiry. A failed query gives no warning, and does not fail the command.</summary>
internal static class WaysBack
{
    // Each network takes a query.
    private const int NetworksMax = 100;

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

    public static async Task<IEnumerable<NetworkId>> NetworksOfAsync(CommandContext context, MembershipClient client, NodeId node) =>
        (await AskAsync(() => client.GetNodeAsync(node, cancel: context.Cancel)))?.Networks ?? [];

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
