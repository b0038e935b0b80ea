using Membership.Cli.Output;
using Membership.Queries;
using Membership.Replication.Offline;
using Membership.State;

namespace Membership.Cli.Files;

/// <summary>Tells an operator which access a restore or a recovery may have revived, and what peers must change.</summary>
internal static class RestoreAdvice
{
    /// <summary>Returns the fields <c>revived</c> and <c>peers</c>. Both are empty when the state lacks no change.</summary>
    /// <param name="former">The state of the lost cluster; null when it is no longer known.</param>
    /// <param name="cluster">The new cluster.</param>
    public static Fields Of(MembershipState? former, NewCluster cluster)
    {
        var isComplete = former is null || RestoreOptions.IsComplete(former, cluster.ClusterId);
        return new()
        {
            { "revived", isComplete ? [] : Revived(former!, cluster).ToList() },
            { "peers", isComplete ? [] : ForPeers(former!.ClusterId, cluster.ClusterId) },
        };
    }

    /// <summary>Returns true when all tokens and join keys of the state need another secret than that of the new cluster.</summary>
    public static bool HasOtherSecret(MembershipState state, NewCluster cluster) =>
        cluster.SecretId is { } secret && NeededSecret.Of(state) is { IdStart: not null } needed && !needed.Accepts(secret);

    private static IEnumerable<string> Revived(MembershipState state, NewCluster cluster)
    {
        yield return $"all changes after revision {state.Revision} ({Timestamp.OfMilliseconds(state.ClusterTime)}) are undone, so repeat those that ended access";
        yield return "kicked and demoted members have their roles again: check them with 'membership export'";
        yield return "deregistered nodes, replaced node keys, replaced tokens of networks and revoked invites are valid again";
        if (HasOtherSecret(state, cluster)) yield break;
        var viewer = new Viewer(state, Actor.Admin());
        for (var page = viewer.ListNetworks(); ; page = viewer.ListNetworks(after: page.Next))
        {
            foreach (var network in page.Items)
            {
                foreach (var key in viewer.ListJoinKeys(network.Id).Answer ?? [])
                    yield return $"join key {key.Id} of {network.Name} may have been revoked or used up: 'membership join-key revoke {network.Id} {key.Id}'";
            }

            if (page.Next is null) yield break;
        }
    }

    private static string[] ForPeers(string former, string cluster) =>
    [
        $"peers that verify certificates must expect the issuer {cluster} instead of {former}, and fetch the signing keys again",
        $"clients that name the cluster must name {cluster}",
    ];
}
