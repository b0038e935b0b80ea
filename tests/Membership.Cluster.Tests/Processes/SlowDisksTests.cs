using Membership.Cluster.Tests.Support;
using Xunit;

namespace Membership.Cluster.Tests.Processes;

/// <summary>All voters write more slowly than their configured timeouts allow.</summary>
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class SlowDisksTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    [StraceFact]
    public async Task The_timeouts_follow_the_disks_and_one_leader_stays()
    {
        await using var cluster = await ProcessCluster.StartAsync("slow-disks");
        await using var load = await Load.StartAsync(cluster, workers: 2);
        await load.WaitForAcknowledgementsAsync(20, Limit);

        // A write consists of two delayed calls.
        var held = await Task.WhenAll(cluster.Ids.Select(id => HeldWrites.BeginAsync(cluster.ProcessIdOf(id), TimeSpan.FromMilliseconds(300))));
        try
        {
            await Wait.UntilAsync(() => cluster.Ids.All(id => cluster.LogOf(id).Contains("ms for a write", StringComparison.Ordinal)), "longer timeouts", Limit);
            await load.WaitForAcknowledgementsAsync(4, Limit);
            var term = await TermAsync(cluster);
            await load.WaitForAcknowledgementsAsync(8, Limit);
            Assert.Equal(term, await TermAsync(cluster));
        }
        finally
        {
            foreach (var writes in held) await writes.DisposeAsync();
        }

        await load.StopAsync();
        Assert.Empty(load.Violations);
    }

    private static async Task<long> TermAsync(ProcessCluster cluster) =>
        (await cluster.WaitForAsync(statuses => statuses.All(status => status is not null), "all statuses", Limit)).Max(status => status!.Term);
}
