using System.Diagnostics;

namespace Membership.BadDay.Embedded;

/// <summary>Measures the hosts' CPU for one idle fleet, at the pace of the 1.0.0 sample agent and at the machine client's default pace.</summary>
internal sealed class IdleFleet(Hosts hosts, ClientFleet fleet, SoakReport report)
{
    // With its jitter, this limit gives the former agent's mean interval of 7.5 s.
    private static readonly TimeSpan FormerIntervalMax = TimeSpan.FromSeconds(7.5 / 0.875);

    // The default pace renews after 225 to 300 s. A window of the mean interval that ends at 300 s has one renewal of each machine.
    private static readonly TimeSpan MeanInterval = TimeSpan.FromSeconds(262.5);
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(37.5);
    private static readonly TimeSpan ShortWindow = TimeSpan.FromSeconds(30);

    public async Task PlayAsync()
    {
        var machines = fleet.Machines.Count;
        await fleet.StartAsync(FormerIntervalMax);
        await Task.Delay(2 * WarmUp);
        double[] former = [await MeasureAsync(ShortWindow), await MeasureAsync(ShortWindow), await MeasureAsync(ShortWindow)];
        await fleet.StartAsync(renewalIntervalMax: null);
        await Task.Delay(WarmUp);
        var present = await MeasureAsync(MeanInterval);
        if (fleet.Machines.Exists(machine => !machine.State.IsCurrent)) report.Fail("a machine has no stream");
        await fleet.DisposeAsync();
        await report.WaitForIdleHostsAsync();
        var empty = await MeasureAsync(ShortWindow);
        Console.WriteLine(
            $"Cores of three hosts for {machines} machines: {former.Average():0.000} at the former pace ({former.Min():0.000} to {former.Max():0.000}), "
            + $"{present:0.000} at the default pace, and {empty:0.000} without machines. The ratio is {present / former.Average():0.00}.");
    }

    private async Task<double> MeasureAsync(TimeSpan window)
    {
        var (before, clock) = (await ReadCpuMsAsync(), Stopwatch.StartNew());
        await Task.Delay(window);
        return (await ReadCpuMsAsync() - before) / clock.Elapsed.TotalMilliseconds;
    }

    private async Task<long> ReadCpuMsAsync() => (await Task.WhenAll(hosts.All.Select(report.SampleAsync))).Sum(usage => usage!.CpuMs);
}
