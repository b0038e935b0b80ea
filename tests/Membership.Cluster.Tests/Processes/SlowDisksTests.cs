using Membership.Cluster.Tests.Support;
using Xunit;

namespace Membership.Cluster.Tests.Processes;

/// <summary>All voters write more slowly than their configured timeouts allow.</summary>
/// <remarks>The simulator checks in virtual time that the term then stays: see <c>ProgressRules</c>.</remarks>
[Trait("Category", "Slow")]
public sealed class SlowDisksTests
{
    [StraceFact]
    public async Task The_timeouts_follow_the_disks_and_the_cluster_serves()
    {
        await using var cluster = await PeerCluster.StartAsync("slow-disks");
        await using var load = await Load.StartAsync(cluster, workers: 2);
        await load.WaitForAcknowledgementsAsync(20);

        // A write consists of two delayed calls.
        var held = await Task.WhenAll(cluster.Ids.Select(id => HeldWrites.BeginAsync(cluster.ProcessIdOf(id), TimeSpan.FromMilliseconds(300))));
        try
        {
            foreach (var id in cluster.Ids) await cluster.LoggedAsync(id, "ms for a write");
            await load.WaitForAcknowledgementsAsync(12);
        }
        finally
        {
            foreach (var writes in held) await writes.DisposeAsync();
        }

        await load.StopAsync();
        Assert.Empty(load.Violations);
    }
}
