using Membership.Replication.Transport;
using Xunit;

namespace Membership.Cluster.Tests.Transport;

/// <summary>The periodic exchange with a peer of an earlier release.</summary>
public sealed class PeerReportTests
{
    [Fact]
    public async Task A_peer_without_the_exchange_is_asked_for_each_wanted_part()
    {
        await using var pair = new PeerPair();
        var client = pair.NewClient();

        var whole = await PeerReport.AskAsync(client, new(Replicas: ["a", "b"], CheckpointsAfter: 0), CancellationToken.None);
        Assert.Equal((1_700_000_000_123, null, 7), (whole.ClockMs, whole.Vitals, Assert.Single(whole.Checkpoints).Index));
        Assert.Equal(["b", "a"], whole.Replicas);
        Assert.True(client.Lacks(PeerCalls.Exchange));

        var plain = await PeerReport.AskAsync(client, new(), CancellationToken.None);
        Assert.Equal((whole.Status.ReplicaId, 0, 0), (plain.Status.ReplicaId, plain.Replicas.Length, plain.Checkpoints.Length));
    }
}
