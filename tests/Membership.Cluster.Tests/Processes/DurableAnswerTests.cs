using System.Diagnostics;
using Membership.Cluster.Tests.Replicas;
using Membership.Cluster.Tests.Support;
using ThreeNodeCluster;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Cluster.Tests.Processes;

/// <summary>
/// A mutation is acknowledged only after a majority has it on disk. These tests use real processes, sockets and disks, and delay system calls.
/// </summary>
/// <remarks>The tests check only lower time bounds: a busy machine can be late, but never early.</remarks>
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class DurableAnswerTests(ITestOutputHelper output)
{
    private static readonly TimeSpan Hold = TimeSpan.FromMilliseconds(700);

    // An entry reaches the disk after two calls in sequence: a write and a flush.
    private static readonly TimeSpan OnTheDisk = 2 * Hold;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    // A delayed append must be shorter than the timeout of a Raft request, which is at most the shortest election timeout. A delayed flush must be
    // shorter than the disk watch allows, which is twice the longest election timeout.
    private static readonly string[] PatientElections = ["--election-ms", "4000-6000"];

    [StraceFact]
    public async Task An_acknowledgement_waits_for_the_disks_of_a_majority_only()
    {
        await using var cluster = await ProcessCluster.StartAsync("held-writes", PatientElections);
        var key = await RotatedKey.RegisterAsync(cluster.Client);
        foreach (var free in cluster.Ids.ToList())
        {
            await cluster.WaitForEqualDigestsAsync(Limit);
            await using var held = await HeldDisks.BeginAsync(cluster, cluster.Ids.Where(id => id != free), Hold);
            var took = await key.RotateAsync();
            output.WriteLine($"only the disk of {free} answers: acknowledged after {took.TotalMilliseconds:F0} ms");
            Assert.InRange(took, OnTheDisk, TimeSpan.MaxValue);
        }

        // This delay exceeds every time limit, so an acknowledgement that needed this disk would not arrive.
        var leader = await cluster.Client.FindLeaderAsync();
        var follower = cluster.Ids.First(id => id != leader);
        await cluster.WaitForEqualDigestsAsync(Limit);
        await using var one = await HeldDisks.BeginAsync(cluster, [follower], 4 * Limit);
        output.WriteLine($"all but the disk of {follower} answer: acknowledged after {(await key.RotateAsync()).TotalMilliseconds:F0} ms");
    }

    [StraceFact]
    public async Task Acknowledged_changes_survive_a_kill_of_all_replicas_with_slow_disks()
    {
        await using var cluster = await ProcessCluster.StartAsync("held-kill", PatientElections);
        var key = await RotatedKey.RegisterAsync(cluster.Client);
        await cluster.WaitForEqualDigestsAsync(Limit);
        var leader = await cluster.Client.FindLeaderAsync();
        var followers = cluster.Ids.Where(id => id != leader).ToList();
        await using (await HeldDisks.BeginAsync(cluster, followers, Hold))
        {
            var took = await key.RotateAsync();
            await Task.WhenAll(cluster.Ids.Select(cluster.KillAsync));
            output.WriteLine($"{leader} led, acknowledged after {took.TotalMilliseconds:F0} ms");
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

        /// <summary>Rotates the key and returns how long the acknowledgement took.</summary>
        public async Task<TimeSpan> RotateAsync()
        {
            var proposal = client.Make(Actor.Admin(), new RotateNodeKey(node, Registrations.NewKey()));
            var clock = Stopwatch.StartNew();
            var outcome = await client.SendAsync(proposal);
            Assert.Equal(Code.Ok, outcome.Code);
            Assert.Equal(++_version, outcome.Results.Number);
            return clock.Elapsed;
        }
    }

    private sealed class HeldDisks : IAsyncDisposable
    {
        private readonly List<HeldWrites> _all = [];

        public static async Task<HeldDisks> BeginAsync(ProcessCluster cluster, IEnumerable<string> ids, TimeSpan delay)
        {
            var held = new HeldDisks();
            foreach (var id in ids) held._all.Add(await HeldWrites.BeginAsync(cluster.ProcessIdOf(id), delay));
            return held;
        }

        public async ValueTask DisposeAsync()
        {
            foreach (var writes in _all) await writes.DisposeAsync();
        }
    }
}
