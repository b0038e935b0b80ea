using Membership.Client;
using Membership.Events;
using Membership.Registry.Tests.Handlers;
using Membership.Testing;
using TestNode = Membership.Registry.Tests.Handlers.TestNode;

namespace Membership.Registry.Tests.Client;

/// <summary>An admin sees and undoes removals. The scenarios of the state machine have the rules.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class RemovalTests(SharedReplica shared)
{
    public static TheoryData<Way> Ways => [Way.Embedded, Way.Remote];

    [Fact]
    public async Task A_follower_takes_back_a_machine_that_was_deregistered_by_mistake_in_both_ways()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(3);
        var admin = cluster.Followers[0].Client;
        var network = (await admin.CreateNetworkAsync(new() { Creator = await cluster.AddNodeAsync(), Name = "ops" })).Require().Network;
        var key = (await admin.CreateJoinKeyAsync(network, new() { Enrols = true, Uses = NewJoinKey.Unlimited })).Require();
        var machine = cluster.NewKey();

        await DeregisterAsync((await admin.EnrolNodeAsync(machine, key.Key)).Require().Node);
        var lifted = await admin.LiftRemovalAsync(network, machine.PublicKey);
        Assert.Equal(new(network, machine.PublicKey, Existing: true), lifted.Require());
        Assert.Equal(new RemovalLifted(network, machine.PublicKey), Assert.IsType<WatchedEvent>(await admin.WatchAsync(lifted.Revision).FirstAsync()).Event);

        await DeregisterAsync((await admin.EnrolNodeAsync(machine, key.Key)).Require().Node);
        var admission = new Transaction();
        (await admin.RunTransactionAsync(admission.SetMember(network, admission.RegisterNode(machine.PublicKey), Role.Member))).Require();
        Assert.True((await admin.EnrolNodeAsync(machine, key.Key)).Require().Existing);
        Assert.Empty((await admin.ListRemovalsAsync(network)).Require().Items);

        async Task DeregisterAsync(NodeId node)
        {
            (await admin.DeregisterNodeAsync(node)).Require();
            Assert.Equal(Code.JoinTokenInvalid, (await admin.EnrolNodeAsync(machine, key.Key)).Code);
            var removal = Assert.Single((await admin.ListRemovalsAsync(network)).Require().Items);
            Assert.Equal((machine.PublicKey, node, RemovalCause.Deregistered), (removal.PublicKey, removal.Node, removal.Cause));
            Assert.Equal(key.KeyId, Assert.Single(removal.KeyIds));
        }
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Removals_are_listed_in_pages_and_lifted_by_a_step(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var (network, owner) = await at.CreateAsync();
        var key = (await at.Admin.CreateJoinKeyAsync(network, new() { MemberLifetime = TimeSpan.FromDays(1), Uses = NewJoinKey.Unlimited })).Require().Key;
        TestNode[] nodes = [await at.RegisterAsync(), await at.RegisterAsync(), await at.RegisterAsync()];
        var expiry = (await at.Admin.JoinWithKeyAsync(nodes[0].Id, key)).Require().ExpiresAt;
        (await at.As(nodes[0]).LeaveNetworkAsync(nodes[0].Id, network)).Require();
        foreach (var node in nodes[1..])
            (await at.Admin.RunTransactionAsync(new Transaction().JoinWithKey(node.Id, key).KickMember(network, node.Id))).Require();

        var first = (await at.As(owner).ListRemovalsAsync(network, options: new() { Limit = 2 })).Require();
        var rest = (await at.As(owner).ListRemovalsAsync(network, options: new() { Limit = 2, After = first.Next })).Require();
        var guest = Assert.Single((await at.Admin.ListRemovalsAsync(network, nodes[0].Key.PublicKey)).Require().Items);

        Assert.Equal(nodes.Select(node => node.Key.PublicKey).Order(), first.Items.Concat(rest.Items).Select(removal => removal.PublicKey));
        Assert.Equal((2, null), (first.Items.Length, rest.Next));
        Assert.Equal((RemovalCause.Expired, expiry, true), (guest.Cause, guest.RefusedFrom, guest.RemovedAt < expiry));

        var pair = nodes[1].Key.PublicKey;
        Assert.Equal(Code.AdminRequired, (await at.As(owner).LiftRemovalAsync(network, pair)).Code);
        var back = new Transaction().LiftRemoval(network, pair).LiftRemoval(network, pair).JoinWithKey(nodes[1].Id, key);
        Assert.Equal([true, false], (await at.Admin.RunTransactionAsync(back)).Require().Steps.OfType<LiftedRemoval>().Select(lifted => lifted.Existing));
        Assert.Equal(2, await at.Admin.EnumerateRemovalsAsync(network).CountAsync());
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_machine_returns_after_a_cleanup(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var (network, _) = await at.CreateAsync();
        var key = (await at.Admin.CreateJoinKeyAsync(network, new() { Enrols = true, Uses = NewJoinKey.Unlimited })).Require().Key;
        using var machine = TestNode.NewKey();

        (await at.Admin.DeregisterNodeAsync(await EnrolAsync(), allowReturn: true)).Require();
        (await at.Admin.RunTransactionAsync(new Transaction().DeregisterNode(await EnrolAsync(), allowReturn: true))).Require();

        Assert.Empty((await at.Admin.ListRemovalsAsync(network)).Require().Items);
        Assert.False((await at.Admin.EnrolNodeAsync(machine, key)).Require().Existing);

        async Task<NodeId> EnrolAsync() => (await at.Admin.EnrolNodeAsync(machine, key)).Require().Node;
    }
}
