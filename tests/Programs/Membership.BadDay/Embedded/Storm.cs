using System.Diagnostics;
using static Membership.BadDay.Embedded.StormMachine;

namespace Membership.BadDay.Embedded;

/// <summary>The open-loop part of the soak test: machines start faster than the hosts can serve them. DESIGN.md lists the phases and the checks.</summary>
internal sealed class Storm(SoakSettings settings, Hosts hosts, LoadBalancer balancer, SoakReport report)
{
    private const int RunningMachines = 100;
    private const int OrderlyBoots = 300;
    private const int ElectionsMax = 4;
    private const double GoodputMin = 0.5;

    // A smaller storm is over before its rate means anything.
    private const int GoodputFromNodes = 5_000;

    private static readonly TimeSpan ShortLease = TimeSpan.FromSeconds(30);

    private readonly Fleets _fleets = new(settings, hosts, balancer, report);

    private bool IsMeasured => settings.StormNodes >= GoodputFromNodes;

    public async Task PlayAsync()
    {
        await _fleets.StartClusterAsync();
        var coldCapacity = await BootInOrderAsync("cold capacity", await _fleets.CreateAsync(settings.StormNodes / 4, settings.Lease));
        StormMachine[] fleet = [];
        foreach (var factor in settings.Factors.Split(',').Select(int.Parse))
        {
            if (IsMeasured) await report.WaitForIdleHostsAsync();
            var capacity = await BootInOrderAsync("capacity", await _fleets.CreateAsync(settings.StormNodes / 3, settings.Lease));
            fleet = await _fleets.CreateAsync(settings.StormNodes, settings.Lease);
            var goodput = await OfferAsync($"{factor} x capacity", fleet, await StartRunningMachinesAsync(), capacity, factor);
            if (IsMeasured && !settings.OneAddress && goodput < GoodputMin) report.Fail("enrolments collapsed under overload");
            if (report.HasFailed) return;
        }

        var running = await StartRunningMachinesAsync();
        await hosts.CutPowerAsync();
        await OfferAsync("10 x, cold hosts", fleet, running, coldCapacity, factor: 10);
        await hosts.WaitForEqualStatesAsync();
    }

    private async Task<StormMachine[]> StartRunningMachinesAsync()
    {
        var running = await _fleets.CreateAsync(RunningMachines, ShortLease);
        await Task.WhenAll(running.Select(machine => machine.BootAsync(CancellationToken.None)));
        return running;
    }

    // Returns the machines per second.
    private async Task<double> BootInOrderAsync(string phase, StormMachine[] fleet)
    {
        var clock = Stopwatch.StartNew();
        var options = new ParallelOptions { MaxDegreeOfParallelism = OrderlyBoots };
        await report.RunPhaseAsync(phase, () => Parallel.ForEachAsync(fleet, options, (machine, stop) => new(machine.BootAsync(stop))));
        var rate = fleet.Length / clock.Elapsed.TotalSeconds;
        Console.WriteLine($"  {rate:0} machines per second, {OrderlyBoots} at a time");
        return rate;
    }

    // Returns the rate of the first nine tenths of the enrolments, as a fraction of the capacity. The last machines only wait for their retry.
    private async Task<double> OfferAsync(string phase, StormMachine[] fleet, StormMachine[] running, double capacity, int factor)
    {
        using var stop = new CancellationTokenSource(TimeSpan.FromSeconds(90 + (5 * fleet.Length / capacity)));
        var began = Stopwatch.GetTimestamp();
        var usage = await report.RunPhaseAsync(phase, async () =>
        {
            List<Task> background =
            [
                RepeatAsync(() => report.CheckAsync("admin", _fleets.WriteAsAdminAsync()), TimeSpan.FromMilliseconds(500), stop.Token),
                RepeatAsync(() => report.CheckAsync("health check", hosts.CheckHealthAsync()), TimeSpan.FromSeconds(2), stop.Token),
                .. running.Select(machine => RepeatAsync(() => report.CheckAsync("renewal", machine.RenewAsync()), ShortLease / 3, stop.Token)),
            ];
            var boots = await Fleets.ArriveAsync(fleet, factor * capacity, stop.Token);
            background.AddRange(fleet.Zip(boots, (machine, boot) => KeepLeaseAsync(machine, boot, stop.Token)));
            await Task.WhenAll(boots);
            if (stop.IsCancellationRequested) report.Fail("some machines never got in");
            await stop.CancelAsync();
            await Task.WhenAll(background);
        });
        if (usage.Elections > ElectionsMax) report.Fail("elections are not rare");

        var enrolled = fleet.Select(machine => machine.EnrolledAt).Where(time => time > began).Order().ToArray();
        var most = enrolled.Length * 9 / 10;
        var goodput = most / Stopwatch.GetElapsedTime(began, enrolled.ElementAtOrDefault(most)).TotalSeconds;
        Console.WriteLine($"  {enrolled.Length} of {fleet.Length} enrolled, nine tenths at {goodput:0} per second, {goodput / capacity:P0} of capacity");
        return goodput / capacity;
    }

    private async Task KeepLeaseAsync(StormMachine machine, Task boot, CancellationToken stop)
    {
        await boot;
        await RepeatAsync(() => machine.RenewUntilDoneAsync(stop), settings.Period, stop);
    }
}
