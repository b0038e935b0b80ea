using Membership.Queries;
using Membership.State;

namespace Membership.Cli.Files;

/// <summary>A token of a network, or a join key, as a state holds it.</summary>
/// <param name="Network">The network.</param>
/// <param name="NetworkName">The name of the network.</param>
/// <param name="Kind"><c>join_token</c>, <c>admin_token</c> or <c>join_key</c>.</param>
/// <param name="Verifier">The verifier, whose salt names the cluster secret.</param>
/// <param name="KeyId">The id of a join key; null for a token.</param>
internal sealed record StoredToken(NetworkId Network, string NetworkName, string Kind, TokenVerifier Verifier, uint? KeyId = null)
{
    /// <summary>Returns all tokens and live join keys, in the order of their networks.</summary>
    public static IEnumerable<StoredToken> AllOf(MembershipState state)
    {
        var (viewer, records) = (new Viewer(state, Actor.Admin()), new CredentialRecords(state));
        for (var page = viewer.ListNetworks(); ; page = viewer.ListNetworks(after: page.Next))
        {
            foreach (var network in page.Items)
            {
                if (records.JoinToken(network.Id) is { } join) yield return new(network.Id, network.Name, "join_token", join.Verifier);
                if (records.AdminToken(network.Id) is { } admin) yield return new(network.Id, network.Name, "admin_token", admin.Verifier);
                foreach (var key in viewer.ListJoinKeys(network.Id).Answer ?? [])
                    yield return new(network.Id, network.Name, "join_key", records.JoinKey(network.Id, key.Id)!.Value, key.Id);
            }

            if (page.Next is null) yield break;
        }
    }
}
