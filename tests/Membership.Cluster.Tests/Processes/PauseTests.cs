using Xunit;

namespace Membership.Cluster.Tests.Processes;

/// <summary>
/// Pauses all three processes under load with SIGSTOP and SIGCONT, as a suspended host does. The disks still work, so no replica may stop because of
/// a slow disk.
/// </summary>
/// <remarks><c>MEMBERSHIP_PAUSES</c> sets the number of pauses, and <c>MEMBERSHIP_PAUSE_SECONDS</c> their length.</remarks>
[Trait("Category", "Slow")]
public sealed class PauseTests
{
    [FactNeeding(Needs.Unix)]
    public async Task Paused_replicas_continue_without_losing_acknowledged_changes()
    {
        var pause = TimeSpan.FromSeconds(Seed.Number("MEMBERSHIP_PAUSE_SECONDS") ?? 2);
        await using var cluster = await PeerCluster.StartAsync("pauses", "--election-ms", "300-600");
        await using var load = await Load.StartAsync(cluster, workers: 16);
        for (var i = 1; i <= (Seed.Number("MEMBERSHIP_PAUSES") ?? 3); i++)
        {
            await load.WaitForAcknowledgementsAsync(100);
            foreach (var id in cluster.Ids) cluster.ProcessOf(id).Signal(UnixSignal.Stop);
            await Task.Delay(pause);
            foreach (var id in cluster.Ids) cluster.ProcessOf(id).Signal(UnixSignal.Continue);
            await load.WaitForAcknowledgementsAsync(1);
        }

        await load.StopAsync();
        Assert.Empty(load.Violations);

        // All three replicas answer, so none has stopped.
        await cluster.AssertEqualDigestsAsync();
    }
}
