using Membership.Cluster.Tests.Replicas;
using Membership.Cluster.Tests.Support;
using Xunit;

namespace Membership.Cluster.Tests.Processes;

/// <summary>
/// A mutation is acknowledged only after a majority has it on disk. These tests use real processes, sockets and disks, and delay system calls.
/// </summary>
[Trait("Category", "Slow")]
public sealed class DurableAnswerTests
{
    // An early acknowledgement would arrive while the calls are held.
    private static readonly TimeSpan Hold = TimeSpan.FromMilliseconds(400);

    // A delayed append must be shorter than the timeout of a Raft request, which is at most the shortest election timeout. A delayed flush must be
    // shorter than the disk watch allows, which is twice the longest election timeout.
    private static readonly string[] PatientElections = ["--election-ms", "4000-6000"];

    [StraceFact]
    public async Task An_acknowledgement_waits_for_the_disks_of_a_majority_only()
    {
        await using var cluster = await PeerCluster.StartAsync("held-writes", PatientElections);
        var key = await RotatedKey.RegisterAsync(cluster.Client);
        foreach (var free in cluster.Ids)
        {
            await cluster.AgreeAsync();
            await using var held = await TracedDisks.BeginAsync(cluster, cluster.Ids.Where(id => id != free), Hold);
            var written = await key.RotateAsync();
            Assert.True(held.HasAnyFlushed(written), $"The change was acknowledged when at most {free} had flushed it.");
        }

        // This delay exceeds every time limit, so an acknowledgement that needed this disk would not arrive.
        var leader = (await cluster.AgreeAsync())[0].Leader;
        await using var one = await TracedDisks.BeginAsync(cluster, [cluster.Ids.First(id => id != leader)], 2 * Wait.Limit);
        await key.RotateAsync();
    }

    [StraceFact]
    public async Task Acknowledged_changes_survive_a_kill_of_all_replicas_with_slow_disks()
    {
        await using var cluster = await PeerCluster.StartAsync("held-kill", PatientElections);
        var key = await RotatedKey.RegisterAsync(cluster.Client);
        var leader = (await cluster.AgreeAsync())[0].Leader;
        var followers = cluster.Ids.Where(id => id != leader).ToList();
        await using (await TracedDisks.BeginAsync(cluster, followers, Hold))
        {
            await key.RotateAsync();
            await cluster.KillAsync(cluster.Ids);
        }

        // The leader stays stopped, so changes that only the leader had stored would be missing.
        followers.ForEach(cluster.Restart);
        await key.RotateAsync();
    }

    /// <summary>A node whose key is rotated repeatedly. Each answer counts the earlier rotations, so a lost rotation shows.</summary>
    private sealed class RotatedKey(ClusterClient client, NodeId node)
    {
        private uint _version = 1;

        public static async Task<RotatedKey> RegisterAsync(ClusterClient client) =>
            new(client, (await client.SendAsync(client.Make(Actor.Admin(), new RegisterNode(Registrations.NewKey())))).Results.Node);

        /// <summary>Rotates the key, and returns the new one.</summary>
        public async Task<PublicKey> RotateAsync()
        {
            var key = Registrations.NewKey();
            var outcome = await client.SendAsync(client.Make(Actor.Admin(), new RotateNodeKey(node, key)));
            Assert.Equal(Code.Ok, outcome.Code);
            Assert.Equal(++_version, outcome.Results.Number);
            return key;
        }
    }
}
