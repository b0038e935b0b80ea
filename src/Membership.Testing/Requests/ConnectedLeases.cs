using Membership.Client;
using Membership.Queries;
using Membership.Replication;
using Membership.State;

namespace Membership.Testing.Requests;

/// <summary>Skips time in steps, and renews the leases of connected machines in between, as their clients would have done.</summary>
internal static class ConnectedLeases
{
    // Real time passes too, and the shortest lease lasts 30 s.
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(10);

    public static async Task AdvanceAsync(MembershipReplica leader, Action<TimeSpan> advance, TimeSpan time)
    {
        PublicKey[] keys = [.. MachineClient.Connected];
        var leases = keys.Length == 0 ? [] : await leader.ReadAsync(keys, FindLeases).ConfigureAwait(false);
        var lane = leader.OpenLane();
        while (await RenewAsync(lane, leases).ConfigureAwait(false) is { } shortest && time > TimeSpan.Zero)
        {
            var step = time < shortest - Margin ? time : shortest - Margin;
            advance(step);
            time -= step;
        }

        advance(time);
    }

    private static List<(NodeId Node, TimeSpan Lifetime)> FindLeases(MembershipState state, PublicKey[] keys) =>
    [
        .. from key in keys
           let node = new CredentialRecords(state).FindNode(key) ?? NodeId.Nobody
           let seconds = state.Tables.Ends.LifetimeOf(node)
           where seconds > 0
           select (node, TimeSpan.FromSeconds(seconds)),
    ];

    // Returns the shortest lifetime, or null when no lease is left. A node's fixed expiry still passes.
    private static async Task<TimeSpan?> RenewAsync(ProposalLane lane, List<(NodeId Node, TimeSpan Lifetime)> leases)
    {
        var outcomes = await Task.WhenAll(leases.Select(async lease =>
            (lease, await lane.ProposeAsync(new RenewNode(lease.Node), Actor.Admin()).ConfigureAwait(false)))).ConfigureAwait(false);
        foreach (var (lease, _) in outcomes.Where(static result => !result.Item2.IsOk)) leases.Remove(lease);
        return leases.Min(static lease => (TimeSpan?)lease.Lifetime);
    }
}
