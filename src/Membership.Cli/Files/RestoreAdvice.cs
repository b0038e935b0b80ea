using Membership.Cli.Output;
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

    private static IEnumerable<string> Revived(MembershipState state, NewCluster cluster)
    {
        yield return $"all changes after revision {state.Revision} ({Timestamp.OfMilliseconds(state.ClusterTime)}) are undone, so redo any that revoked access";
        yield return "a revoked machine that still runs gets its access back within seconds: keep machines from connecting until you have revoked it again";
        yield return "kicked and demoted members have their roles again: check them with 'membership export'";
        yield return "deregistered nodes, replaced node keys, replaced tokens of networks and revoked invites are valid again";
        yield return "later suspensions, expiries, tags and peer rules are undone, so members may have peers that they had lost: set them again";
        yield return "numbers that were allocated later are free again, so two machines can get one address: enrol the affected machines again";
        foreach (var key in StoredToken.AllOf(state).Where(token => token.KeyId is not null && !cluster.Lacks(token.Verifier.Salt.SecretIdStart())))
            yield return $"join key {key.KeyId} of {key.NetworkName} may have been revoked or used up: 'membership join-key revoke {key.Network} {key.KeyId}'";
    }

    private static string[] ForPeers(string former, string cluster) =>
    [
        $"peers that verify certificates must expect the issuer {cluster} instead of {former}, and fetch the signing keys again",
        $"clients that name the cluster must name {cluster}",
    ];
}
