using Membership.Client;
using Membership.Queries;
using Membership.Testing;

namespace Membership.Registry.Tests.TestClusters;

/// <summary>More leases expire than the sweep removes in one entry.</summary>
public sealed class MassExpiryTests
{
    [Fact]
    public async Task A_peer_stream_is_woken_although_no_event_of_its_network_has_appeared()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(
            1, new() { ConfigureReplica = options => options.Limits = options.Limits with { ExpiredMax = 1 } });
        var (admin, nodes) = (cluster.Client, await cluster.AddNodesAsync(20));
        var (owner, laptop) = (nodes[0], nodes[1]);
        var runners = (await admin.CreateNetworkAsync(new() { Creator = owner, Name = "runners", JoinRule = JoinRule.Open })).Require().Network;
        var office = (await admin.CreateNetworkAsync(new() { Creator = owner, Name = "office", JoinRule = JoinRule.Open })).Require().Network;
        var setup = new Transaction();
        foreach (var node in nodes.Skip(1)) setup.JoinNetwork(node, node == laptop ? office : runners).SetNodeEphemeral(node, TimeSpan.FromSeconds(30));
        (await admin.RunTransactionAsync(setup)).Require();
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(29));

        // This stream follows no event and has no timer.
        var replica = cluster.Leader.Replica;
        var woken = replica.Delivery.WaitForPeersAsync(replica.Events.NextRevision, owner, [office], _ => false, CancellationToken.None).AsTask();
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(1));

        await woken.WaitAsync(Wait.Limit);
        Assert.Empty(new Viewer(replica.State, Actor.Admin()).ListPeers(new(owner) { Network = office }).Answer!.Items);
    }
}
