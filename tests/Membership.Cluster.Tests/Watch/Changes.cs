using Membership.Cluster.Tests.Replicas;
using Membership.Replication;
using Xunit;

namespace Membership.Cluster.Tests.Watch;

/// <summary>Changes that give one event, several events at one revision, or none.</summary>
internal static class Changes
{
    public static async Task<NodeId> NodeAsync(this MembershipReplica replica) => Ok(await replica.RegisterAsync()).Results.Node;

    /// <summary>Creates a network that nodes join by invitation.</summary>
    public static async Task<NetworkId> NetworkAsync(this MembershipReplica replica, NodeId creator, string name) => Ok(await replica.ProposeAsync(
        new CreateNetwork { Creator = creator, Name = name, JoinRule = JoinRule.Invite, Enterprise = true }, Actor.Admin())).Results.Network;

    public static async Task<Outcome> ChangeAsync(this MembershipReplica replica, Mutation mutation, NodeId by = default) =>
        Ok(await replica.ProposeAsync(mutation, by.IsNobody ? Actor.Admin() : Actor.ForNode(by)));

    /// <summary>
    /// Makes rounds of typical changes. In each round three nodes register, a network is created, one node joins it and another is invited. Then the
    /// owner is deregistered, which removes its invites and gives the network a new owner. In every third round the network is deleted.
    /// </summary>
    /// <returns>The revision of the last change.</returns>
    public static async Task<ulong> LiveAsync(this MembershipReplica replica, string name, int rounds)
    {
        var last = 0UL;
        for (var round = 0; round < rounds; round++)
        {
            var (owner, member, guest) = (await replica.NodeAsync(), await replica.NodeAsync(), await replica.NodeAsync());
            var network = await replica.NetworkAsync(owner, $"{name}-{round}");
            await replica.ChangeAsync(new InviteToNetwork(network, owner, member));
            await replica.ChangeAsync(new RespondInvite(member, network, true), by: member);
            await replica.ChangeAsync(new InviteToNetwork(network, owner, guest));
            _ = await replica.ProposeAsync(new DeleteNetwork(new(60_000)), Actor.Admin());
            last = (await replica.ChangeAsync(new DeregisterNode(owner))).Revision;
            if (round % 3 == 2) last = (await replica.ChangeAsync(new DeleteNetwork(network))).Revision;
        }

        return last;
    }

    /// <summary>Changes one value more often than the state's trail of values can hold.</summary>
    public static async Task OverflowValueTrailAsync(this MembershipReplica replica)
    {
        var steps = Limits.Production.TransactionStepsMax;
        var changes = new RunTransaction([.. Enumerable.Range(0, steps).Select(i => new TransactionStep(new SetValue(Scope.Cluster, "v", $"{i}")))]);
        for (var events = 0; events <= replica.Limits.ValueEventsMax + steps; events += steps) await replica.ChangeAsync(changes);
    }

    private static Outcome Ok(Outcome outcome)
    {
        Assert.True(outcome.IsOk, $"{outcome}");
        return outcome;
    }
}
