using System.Diagnostics;
using System.Globalization;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Cluster.Tests.Processes;

/// <summary>
/// Pauses all three processes under load with SIGSTOP and SIGCONT, as a suspended host does. The disks still work, so no replica may stop because of
/// a slow disk.
/// </summary>
/// <remarks><c>MEMBERSHIP_PAUSES</c> sets the number of pauses, and <c>MEMBERSHIP_PAUSE_SECONDS</c> their length.</remarks>
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class PauseTests(ITestOutputHelper output)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    [FactNeeding("kill")]
    public async Task Paused_replicas_continue_without_losing_acknowledged_changes()
    {
        var pause = TimeSpan.FromSeconds(Number("MEMBERSHIP_PAUSE_SECONDS", 2));
        await using var cluster = await ProcessCluster.StartAsync("pauses", "--election-ms", "300-600");
        await using var load = await Load.StartAsync(cluster, workers: 16);
        for (var i = 1; i <= Number("MEMBERSHIP_PAUSES", 3); i++)
        {
            await load.WaitForAcknowledgementsAsync(100, Limit);
            await SignalAsync(cluster, "-STOP");
            await Task.Delay(pause);
            var before = load.Clock;
            await SignalAsync(cluster, "-CONT");
            await load.WaitForAcknowledgementsAsync(1, Limit);
            output.WriteLine($"pause {i}: acknowledging again after {(load.FirstAcknowledgementAfter(before) - before).TotalMilliseconds:F0} ms");
        }

        await load.StopAsync();
        Assert.Empty(load.Violations);

        // All three replicas answer, so none has stopped.
        Assert.Single((await cluster.WaitForEqualDigestsAsync(Limit)).Distinct());
    }

    private static async Task SignalAsync(ProcessCluster cluster, string signal)
    {
        using var kill = Process.Start("kill", [signal, .. cluster.Ids.Select(id => cluster.ProcessIdOf(id).ToString(CultureInfo.InvariantCulture))]);
        await kill.WaitForExitAsync();
        Assert.True(kill.ExitCode == 0, "a replica has ended");
    }

    private static int Number(string variable, int otherwise) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), CultureInfo.InvariantCulture, out var number) ? number : otherwise;
}
