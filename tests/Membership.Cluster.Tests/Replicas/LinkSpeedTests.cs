using System.Security.Cryptography;
using System.Text;
using Membership.Cluster.Tests.Support;
using Membership.Cluster.Tests.Transport;
using Membership.Replication;
using Membership.Replication.Peers;
using Membership.Replication.Transport;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Cluster.Tests.Replicas;

/// <summary>Slow, long and one-way links between replicas.</summary>
[Trait("Category", "Slow")]
public sealed class LinkSpeedTests(ITestOutputHelper output)
{
    private const int Megabyte = 1_000_000;

    [Fact]
    public async Task A_follower_far_behind_catches_up_over_a_slow_link_without_an_election()
    {
        await using var group = Group();
        await group.StartAllAsync();
        var leader = await group.LeaderAsync();
        var behind = group.Running.First(replica => replica != leader).Status.ReplicaId;
        await group.StopAsync(behind);
        for (var i = 0; i < 12; i++) await Task.WhenAll(Enumerable.Range(0, 25).Select(_ => leader.ProposeAsync(Registrations.Ballast(40_000), Actor.Admin())));
        var (last, term) = (leader.Status.LastIndex, leader.Status.Term);

        group.Links.Throttle(behind, 4 * Megabyte);
        await group.StartAsync(behind, bootstrap: false);
        await Wait.UntilAsync(() => group[behind].Status.LastIndex >= last, "the follower to catch up", TimeSpan.FromSeconds(20));
        Assert.Equal((ReplicaRole.Leader, term), (leader.Status.Role, leader.Status.Term));
    }

    /// <summary>The third replica is stopped, so each failed request to the follower would cost the leader its majority.</summary>
    [Fact]
    public async Task A_leader_stays_while_the_only_other_replica_fetches_a_snapshot_over_a_slow_link()
    {
        await using var group = Group(options => options.SnapshotBytes = 64 << 10);
        await group.StartAllAsync();
        var leader = await group.LeaderAsync();
        var (behind, away) = group.Running.Where(replica => replica != leader).Select(replica => replica.Status.ReplicaId).ToArray() is [var a, var b] ? (a, b) : default;
        await group.StopAsync(behind);
        await AddDocumentsAsync(leader, count: 60);

        group.Links.Throttle(leader.Status.ReplicaId, Megabyte);
        var follower = await group.StartAsync(behind, bootstrap: false);
        await Wait.UntilAsync(() => group.Log.Events.Any(one => one.Replica == behind && one.Message.StartsWith("Fetching the snapshot", StringComparison.Ordinal)), "the fetch to begin");
        var (last, term) = (leader.Status.LastIndex, leader.Status.Term);
        await group.StopAsync(away);
        Assert.True(follower.Status.LastIndex < last, "the follower has caught up already");
        await Wait.UntilAsync(() => follower.Status.AppliedIndex >= last, "the follower to catch up", TimeSpan.FromSeconds(30));
        Assert.Equal((ReplicaRole.Leader, term), (leader.Status.Role, leader.Status.Term));
        Assert.True((await leader.RegisterAsync()).IsOk);
    }

    /// <summary>Such a change takes 4 s to reach a majority, and 4 s more to reach the leader when a follower forwards it.</summary>
    [Fact]
    public async Task The_largest_mutation_commits_over_slow_links_despite_a_short_limit()
    {
        await using var group = Group(options => options.RequestLimitMs = 2_000);
        await group.StartAllAsync();
        var leader = await group.LeaderAsync();
        Assert.True((await leader.RegisterAsync()).IsOk);
        var term = leader.Status.Term;
        foreach (var address in group.Addresses) group.Links.Throttle(address.Id, Megabyte);

        // The network does not exist, so the change is refused, but only after a majority has stored it.
        var largest = Registrations.Ballast(Limits.Production.MutationBytesMax - 4_000);
        foreach (var replica in new[] { leader, await group.FollowerAsync() })
        {
            var outcome = await replica.ProposeAsync(largest, Actor.Admin());
            Assert.Equal((Code.NetworkNotFound, term), (outcome.Code, leader.Status.Term));
        }

        var index = leader.Status.LastIndex;
        await Wait.UntilAsync(
            () => group.Running.All(replica => replica.Status.AppliedIndex >= index) && group.Running.Select(replica => replica.Status.Digest).Distinct().Count() == 1,
            "all to have it",
            TimeSpan.FromSeconds(15));
        Assert.Equal(ReplicaRole.Leader, leader.Status.Role);
    }

    [Fact]
    public async Task A_call_to_a_peer_waits_for_the_large_change_before_it()
    {
        var network = new MemoryNetwork();
        network.Links.Throttle("r1", Megabyte);
        await using var pair = new PeerPair(new() { Network = network.For("r1") });
        await using var client = new PeerClient(
            pair.Address, PeerPair.ClientIdentity, options: new() { Network = network.For("r2"), CallTimeout = TimeSpan.FromMilliseconds(300) });
        await client.GetClockAsync();
        var change = client.ForwardAsync([new byte[Megabyte]], PeerPair.Deadline);
        await client.GetClockAsync();
        Assert.Equal(ForwardVerdict.Decided, (await change).Verdict);
    }

    [Theory]
    [InlineData(30, 300, 600)]
    [InlineData(100, 1_000, 2_000)]
    [InlineData(200, 2_000, 4_000)]
    public async Task Long_round_trips_with_TLS_work_with_the_documented_timeouts(int roundTripMs, int electionMinMs, int electionMaxMs)
    {
        using var folder = new TestFolder();
        DevelopmentCertificates.Write(folder["tls"], ["r1", "r2", "r3"], DateTimeOffset.UtcNow, TimeSpan.FromDays(1));
        await using var group = Group(options =>
        {
            (options.ElectionTimeoutMinMs, options.ElectionTimeoutMaxMs) = (electionMinMs, electionMaxMs);
            options.Tls = ReplicaTls.FromPemFiles(
                Path.Combine(folder["tls"], DevelopmentCertificates.CertificateFile(options.ReplicaId)),
                Path.Combine(folder["tls"], DevelopmentCertificates.KeyFile(options.ReplicaId)),
                Path.Combine(folder["tls"], DevelopmentCertificates.AuthorityFile));
        });
        group.Links.Delay(TimeSpan.FromMilliseconds(roundTripMs / 2.0));
        await group.StartAllAsync();
        for (var i = 0; i < 5; i++) Assert.True((await (await group.FollowerAsync()).RegisterAsync()).IsOk);
        await group.AgreeAsync(5);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_link_that_fails_in_one_direction_leads_to_a_new_leader(bool canSend)
    {
        await using var group = Group();
        await group.StartAllAsync();
        var old = await group.LeaderAsync();
        var id = old.Status.ReplicaId;
        var others = group.Running.Where(replica => replica != old).ToArray();
        foreach (var other in others.Select(replica => replica.Status.ReplicaId))
        {
            if (canSend) group.Links.Cut(other, id, Traffic.Raft);
            else group.Links.Cut(id, other, Traffic.Raft);
        }

        await Wait.UntilAsync(() => others.Any(replica => replica.Status.Role == ReplicaRole.Leader), "another leader");
        Assert.True((await others[0].RegisterAsync()).IsOk);
        group.Links.Mend();
        await group.AgreeAsync(1);
    }

    // Each network keeps its own document, so snapshots cannot become smaller.
    private static async Task AddDocumentsAsync(MembershipReplica replica, int count)
    {
        Assert.True((await replica.RegisterAsync()).IsOk);
        for (var i = 0; i < count; i++)
        {
            var document = Encoding.UTF8.GetBytes($"{{\"version\":1,\"rules\":[{{}}],\"x\":\"{Convert.ToBase64String(RandomNumberGenerator.GetBytes(45_000))}\"}}");
            var created = await replica.ProposeAsync(new CreateNetwork { Creator = new(1), Name = $"n{i}" }, Actor.Admin());
            Assert.True(created.IsOk, $"{created}");
            Assert.True((await replica.ProposeAsync(new SetExprPolicy(created.Results.Network, document), Actor.Admin())).IsOk);
        }
    }

    private ReplicaGroup Group(Action<MembershipReplicaOptions>? configure = null) => new(output, 3, Real.Timeouts)
    {
        Configure = options =>
        {
            // An entry that is larger than a log file would have to wait for a new file.
            options.SegmentBytes = 8 << 20;
            configure?.Invoke(options);
        },
    };
}
