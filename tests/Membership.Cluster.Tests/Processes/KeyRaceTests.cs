using System.Security.Cryptography;
using Membership.Client;
using Membership.Protocol.Signing;
using Xunit;

namespace Membership.Cluster.Tests.Processes;

/// <summary>A hundred nodes show a key with one use, signed and over TCP, while the leader's process is killed.</summary>
[Trait("Category", "Slow")]
public sealed class KeyRaceTests
{
    private const int Racers = 100;

    [Fact]
    public async Task Exactly_one_node_joins()
    {
        await using var cluster = await PeerCluster.StartAsync("race");
        await using var admin = cluster.Connect("race");
        var nodes = await Task.WhenAll(Enumerable.Range(0, Racers + 1).Select(async _ =>
        {
            var key = NodeKey.FromSeed(RandomNumberGenerator.GetBytes(NodeKey.SeedBytes));
            return (Key: key, (await admin.RegisterNodeAsync(key.PublicKey)).Require().Node);
        }));

        // The leader dies before the first request, amid the requests, and after the first answer.
        foreach (var killAfter in new[] { 0, Racers / 2, Racers })
        {
            var network = (await admin.CreateNetworkAsync(
                new() { Creator = nodes[0].Node, Name = $"race-{killAfter}", JoinRule = JoinRule.Open })).Require().Network;
            var key = (await Wait.ForAsync(() => admin.CreateJoinKeyAsync(network, new() { Uses = 1 }), made => made.Code == Code.Ok, "a key")).Require().Key;
            var leader = await cluster.LeaderAsync();

            var joins = nodes[1..(killAfter + 1)].Select(JoinAsync).ToList();
            if (killAfter == Racers) await Task.WhenAny(joins);
            await cluster.KillAsync(leader);
            var outcomes = await Task.WhenAll([.. joins, .. nodes[(killAfter + 1)..].Select(JoinAsync)]);
            cluster.Restart(leader);

            var winner = Assert.Single(outcomes, outcome => outcome.Code != Code.JoinTokenInvalid).Require().Address.Node;
            Assert.Equal([nodes[0].Node, winner], (await admin.ListNodesAsync(network)).Require().Items.Select(member => member.Address.Node));
            await cluster.AssertEqualDigestsAsync();

            Task<ClientOutcome<Admission>> JoinAsync((NodeKey Key, NodeId Node) racer) =>
                admin.As(ClientIdentity.Node(racer.Node, racer.Key)).JoinWithKeyAsync(racer.Node, key);
        }

        foreach (var (key, _) in nodes) key.Dispose();
    }
}
