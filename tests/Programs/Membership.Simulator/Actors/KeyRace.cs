using Membership.Queries;
using Membership.Simulator.Cluster;
using Membership.Simulator.World;
using Membership.State;

namespace Membership.Simulator.Actors;

/// <summary>A hundred nodes show a join key with one use while the leader is killed. Exactly one of them must join.</summary>
internal sealed class KeyRace(SimulatedCluster cluster, Func<Client> newClient, Keys keys)
{
    private const int Racers = 100;
    private const uint KeyId = 1;

    private static readonly TokenVerifier Verifier = new(default, new(new byte[TokenMac.Length]));

    /// <summary>Runs the race, unless the cluster does not have join keys yet.</summary>
    public async Task RunAsync()
    {
        if (cluster.Leader?.Life?.Replica.Status.StateVersion is not >= MembershipState.NewestVersion) return;

        var admin = newClient();
        var nodes = await Task.WhenAll(Enumerable.Range(0, Racers + 1).Select(async _ => (await newClient().ChangeAsync(new RegisterNode(keys.Next()))).Node));
        var network = (await admin.ChangeAsync(new CreateNetwork { Creator = nodes[0], Name = "race", JoinRule = JoinRule.Open, Enterprise = false })).Network;
        await admin.ChangeAsync(new CreateJoinKey(network, KeyId, Verifier) { Uses = 1 });

        var joins = Task.WhenAll(nodes[1..].Select(node => JoinAsync(node, network)));
        await KillLeaderAsync();
        var outcomes = await joins;

        var winners = nodes[1..].Where((_, i) => outcomes[i].Code != Code.JoinTokenInvalid).ToList();
        var members = new Viewer(await admin.ReadAsync(), Actor.Admin()).ListNodes(network).Answer!.Items.Skip(1).Select(member => member.Address.Node).ToList();
        if (winners.Count != 1 || !members.SequenceEqual(winners))
            throw new ViolationException($"A key with one use has answered the nodes [{string.Join(' ', winners)}], and admitted [{string.Join(' ', members)}].");
        cluster.Trace.Count("key races");
    }

    private async Task<Outcome> JoinAsync(NodeId node, NetworkId network)
    {
        var client = newClient();
        await cluster.WaitAsync(0, 10);
        return await client.DecideAsync(new JoinWithKey(node, network, KeyId, Verifier.Mac), Actor.ForNode(node));
    }

    // The first join takes a few milliseconds, so the leader dies before, during or after its commit.
    private async Task KillLeaderAsync()
    {
        await cluster.WaitAsync(0, 15);
        if (cluster.Leader is not { } leader) return;

        leader.Crash();
        await cluster.WaitAsync(10, 1000);
        leader.Start();
    }
}
