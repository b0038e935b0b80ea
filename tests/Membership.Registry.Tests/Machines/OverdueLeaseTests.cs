using Membership.Client;
using Membership.Queries;
using Membership.Registry.Tests.Defaults;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Machines;

/// <summary>An admin lists the machines that have stopped renewing.</summary>
public sealed class OverdueLeaseTests
{
    private static readonly TimeSpan Lease = TimeSpan.FromHours(1);
    private static readonly NodeSelection Overdue = NodeSelection.All with { LeaseOverdue = true };

    [Theory]
    [MemberData(nameof(EntryPoints.All), MemberType = typeof(EntryPoints))]
    public async Task Every_page_size_lists_exactly_the_silent_nodes(EntryPoint entry)
    {
        await using var entries = await EntryPoints.StartAsync();
        var (admin, random) = (entries[entry], new Random(Seed.Value));
        var nodes = (await entries.Cluster.AddNodesAsync(20)).Select(node => node.Id).ToArray();
        random.Shuffle(nodes);
        var (silent, renewing, lapsed, dated) = (nodes[..7].Order().ToList(), nodes[7..12], nodes[12..14], nodes[14..17]);
        foreach (var node in silent.Concat(renewing)) (await admin.SetNodeEphemeralAsync(node, Lease)).Require();
        foreach (var node in lapsed) (await admin.SetNodeEphemeralAsync(node, Lease * 0.2)).Require();
        foreach (var node in dated) (await admin.SetNodeExpiryAsync(node, Lease)).Require();
        foreach (var node in new[] { silent[3], renewing[0], dated[0] }) (await admin.SetExternalIdAsync(node, "ann")).Require();

        await entries.Cluster.AdvanceAsync(Lease * 0.4);
        Assert.Empty(await SelectAsync(admin, Overdue));
        foreach (var node in renewing) (await admin.RenewNodeAsync(node)).Require();
        await entries.Cluster.AdvanceAsync(Lease * 0.2);

        foreach (var limit in new[] { 1, 3, 7, 100 }) Assert.Equal(silent, await SelectAsync(admin, Overdue, new ListOptions { Limit = limit }));
        Assert.Equal([silent[3]], await SelectAsync(admin, Overdue with { ExternalId = "ann" }));
        Assert.Empty(await SelectAsync(admin, Overdue with { PublicKey = (await admin.GetNodeAsync(renewing[0])).Require().PublicKey }));
        (await admin.RenewNodeAsync(silent[0])).Require();
        Assert.Equal(silent[1..], await SelectAsync(admin, Overdue));
    }

    [Fact]
    public async Task A_machine_that_stays_silent_after_an_outage_is_listed_while_its_lease_is_paused()
    {
        await using var host = await ReplicaHost.StartAsync();
        await using var admin = host.Client().Handlers.CreateClient();
        var (silent, returning) = ((await host.Client().RegisterAsync()).Id, (await host.Client().RegisterAsync()).Id);
        foreach (var node in new[] { silent, returning })
        {
            (await admin.SetNodeEphemeralAsync(node, Lease)).Require();
            (await admin.RenewNodeAsync(node)).Require();
        }

        host.Time.Advance(Lease * 3);
        (await admin.SetValueAsync(Scope.Cluster, "tick", "1")).Require();
        Assert.Equal([silent, returning], await SelectAsync(admin, Overdue));

        (await admin.RenewNodeAsync(returning)).Require();
        Assert.Equal([silent], await SelectAsync(admin, Overdue));
    }

    [Theory]
    [MemberData(nameof(EntryPoints.Remote), MemberType = typeof(EntryPoints))]
    public async Task The_selection_is_rejected_outside_the_backbone(EntryPoint entry)
    {
        await using var entries = await EntryPoints.StartAsync();
        var network = (await entries[entry].CreateNetworkAsync(new() { Name = "ops" })).Require().Network;
        Assert.Equal("invalid_argument lease_overdue", await entries.AskAsync(entry, "list_nodes", $""" "network_id":{network},"lease_overdue":true """));
        Assert.Equal("ok", await entries.AskAsync(entry, "list_nodes", $""" "network_id":{network},"lease_overdue":false """));
    }

    private static async Task<List<NodeId>> SelectAsync(IMembership admin, NodeSelection selection, QueryOptions? options = null) =>
        await admin.EnumerateNodesAsync(selection, options).Select(node => node.Node).ToListAsync();
}
