using System.Collections.Concurrent;
using System.Diagnostics;

namespace Membership.BadDay.Embedded;

/// <summary>The faults of the combined fleet test. The first five affect the leader.</summary>
internal enum Fault
{
    Killed,
    Paused,
    Inbound,
    Outbound,
    SlowLeader,
    SlowFollower,
    SlowDisks,
    Latency,
    Restart,
    Storm,
    StormAndInbound,
    Republish,
}

/// <summary>The combined fleet test: machines renew and follow their peers while the hosts suffer faults. DESIGN.md lists the faults and the checks.</summary>
internal sealed class FleetUnderFaults(SoakSettings settings, Hosts hosts, LoadBalancer balancer, SoakReport report)
{
    private const int ConcurrentJoins = 100;
    private const int StretchForPausesMax = 4;
    private const int StormMachines = 3_000;
    private const int StormPerSecond = 1_000;
    private const string OtherEndpoint = "192.0.2.2:51820";

    private static readonly TimeSpan Lease = TimeSpan.FromHours(1);

    // The machines renew as often as with the shortest lease. That is the test's load, and it makes each gap visible.
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(10);

    // The sizing guide says that a storm delays renewals by about this much.
    private static readonly TimeSpan StormDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan HealthCheckDelay = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan RecoveryMax = TimeSpan.FromMinutes(2);

    // Below the machines' request timeout, because a proxy keeps sending requests to a paused host.
    private static readonly TimeSpan Downtime = TimeSpan.FromSeconds(15);

    // The manual's times leave out the pauses of a busy machine.
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(5);

    private readonly Fleets _fleets = new(settings, hosts, balancer, report);
    private readonly ConcurrentQueue<long> _adminWrites = [];
    private StormMachine[] _machines = [];

    // A machine that stays on its connection shows only if the fault outlasts the limit of its gap.
    private TimeSpan FaultTime => TimeSpan.FromSeconds(settings.KeepAlive ? 70 : 30);

    private TimeSpan ElectionTimeout => TimeSpan.FromMilliseconds(2 * settings.ElectionMs * Math.Min(report.PeakStretch, StretchForPausesMax));

    public async Task PlayAsync()
    {
        var faults = settings.Faults!.Split(',').Select(name => Enum.Parse<Fault>(name, ignoreCase: true)).ToList();
        using var injector = new HostFaults(hosts);
        using var stop = new CancellationTokenSource();
        await _fleets.StartClusterAsync();
        _machines = await _fleets.CreateAsync(settings.FaultNodes, Lease);
        ConcurrentQueue<Task> running = new([WriteAsAdminAsync(stop.Token)]);
        try
        {
            await report.RunPhaseAsync("rollout", () => RollOutAsync(running, stop.Token));
            foreach (var fault in faults.TakeWhile(_ => !report.HasFailed)) await report.RunPhaseAsync($"{fault}", () => SurviveAsync(fault, injector));
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(running);
        }

        await hosts.WaitForEqualStatesAsync();
    }

    // The times are those under "When a leader steps down" in the manual. Slow disks on all hosts can cost several elections.
    private TimeSpan FailoverMax(Fault fault) => Tolerance + fault switch
    {
        Fault.Inbound or Fault.StormAndInbound => 7 * ElectionTimeout,
        Fault.SlowLeader => (10 * HostFaults.SlowFlush) + (4 * ElectionTimeout),
        Fault.SlowDisks => 4 * ElectionTimeout,
        _ => 2 * ElectionTimeout,
    };

    // A machine waits for its turn and for the fault. Its last attempt during the fault can then time out, and is followed by one backoff.
    private TimeSpan RenewalGapMax(Fault fault) => RenewalInterval + DelayOf(fault) + LoadBalancer.RequestTimeout + StormMachine.LongestPause;

    private TimeSpan DelayOf(Fault fault) => fault switch
    {
        Fault.Latency or Fault.SlowFollower => TimeSpan.Zero,
        Fault.Storm or Fault.Republish => StormDelay,
        Fault.Inbound or Fault.Outbound => Longer(HealthCheckDelay, FailoverMax(fault)),
        Fault.StormAndInbound => Longer(HealthCheckDelay, FailoverMax(fault)) + StormDelay,
        Fault.Paused => Downtime,
        _ => FailoverMax(fault),
    };

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private async Task RollOutAsync(ConcurrentQueue<Task> running, CancellationToken stop)
    {
        using var joining = new CancellationTokenSource(2 * RecoveryMax);
        await Parallel.ForEachAsync(_machines, new ParallelOptions { MaxDegreeOfParallelism = ConcurrentJoins }, async (machine, _) =>
        {
            await machine.JoinAsync(joining.Token);
            running.Enqueue(machine.RunAsync(RenewalInterval, stop));
        });
        await WaitForFleetAsync();
    }

    private async Task SurviveAsync(Fault fault, HostFaults injector)
    {
        var began = Stopwatch.GetTimestamp();
        await InjectAsync(fault, injector);
        await injector.RepairAsync();
        await WaitForFleetAsync();

        long[] writes = [began, .. _adminWrites.Where(time => time > began).Order(), Stopwatch.GetTimestamp()];
        var gap = writes.Zip(writes.Skip(1), Stopwatch.GetElapsedTime).Max();
        Console.WriteLine($"{fault}: the longest time without an admin write was {gap.TotalSeconds:0.0} s.");
        if (gap > FailoverMax(fault) + Tolerance) report.Fail("admin writes did not resume in time");

        Console.WriteLine($"{fault}: the limit between two renewals of a machine is {RenewalGapMax(fault).TotalSeconds:0.0} s.");
        if (report.LongestRenewalGap > RenewalGapMax(fault)) report.Fail("a machine could not renew for too long");

        var shed = report.CountRetries("renewal", $"503 {Code.Overloaded.ToName()}");
        var isHealthy = fault is Fault.Latency or Fault.SlowFollower or Fault.SlowDisks;
        if (isHealthy && shed > 0) report.Fail("a healthy cluster shed renewals");
    }

    private async Task InjectAsync(Fault fault, HostFaults injector)
    {
        switch (fault)
        {
            case Fault.SlowFollower:
                injector.SlowDisk(await hosts.FindFollowerAsync());
                await Task.Delay(FaultTime);
                break;
            case Fault.SlowDisks:
                Array.ForEach(hosts.All, injector.SlowDisk);
                await Task.Delay(FaultTime);
                break;
            case Fault.Latency:
                // The longest round trip that the manual allows for these timeouts.
                injector.Delay(TimeSpan.FromMilliseconds(settings.ElectionMs / 10.0));
                await Task.Delay(FaultTime);
                break;
            case Fault.Restart:
                await hosts.RestartOneByOneAsync();
                break;
            case Fault.Storm:
                await StormAsync(() => Task.CompletedTask);
                break;
            case Fault.Republish:
                await RepublishAsync();
                break;
            case Fault.StormAndInbound:
                await StormAsync(() => BreakLeaderAsync(fault, injector));
                break;
            default:
                await BreakLeaderAsync(fault, injector);
                break;
        }
    }

    private async Task StormAsync(Func<Task> meanwhile)
    {
        var newcomers = await _fleets.CreateAsync(StormMachines, Lease);
        using var stop = new CancellationTokenSource(2 * RecoveryMax);
        var boots = await Fleets.ArriveAsync(newcomers, StormPerSecond, stop.Token);
        await meanwhile();
        await Task.WhenAll(boots);
        if (stop.IsCancellationRequested) report.Fail("some machines never got in");
    }

    // The host writes each endpoint with its own rights, so these writes compete with the admin's.
    private async Task RepublishAsync()
    {
        using var stop = new CancellationTokenSource(RecoveryMax);
        await Task.WhenAll(_machines.Select(machine => machine.PublishAsync(OtherEndpoint, stop.Token)));
        if (stop.IsCancellationRequested) report.Fail("some machines never published their endpoint");
    }

    private async Task BreakLeaderAsync(Fault fault, HostFaults injector)
    {
        var (leader, term) = await FindLeaderAsync();
        if (fault == Fault.Killed) await injector.KillAsync(leader);
        else if (fault == Fault.Paused) injector.Pause(leader);
        else if (fault == Fault.SlowLeader) injector.SlowDisk(leader);
        else if (fault == Fault.Outbound) await injector.DropOutboundAsync(leader);
        else await injector.DropInboundAsync(leader);

        var watching = WatchFailoverAsync(fault, leader, term);
        if (fault is Fault.Inbound or Fault.Outbound or Fault.StormAndInbound)
        {
            await Task.Delay(HealthCheckDelay);
            await injector.TakeOutOfServiceAsync(leader);
        }

        await watching;
    }

    private async Task<(HostProcess Leader, long Term)> FindLeaderAsync()
    {
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < RecoveryMax; await Task.Delay(Poll))
        {
            foreach (var host in hosts.All)
            {
                if (await report.SampleAsync(host) is { } usage && usage.Leader == host.Id) return (host, usage.Term);
            }
        }

        throw new TimeoutException("Timed out waiting for a leader.");
    }

    private async Task WatchFailoverAsync(Fault fault, HostProcess bad, long term)
    {
        TimeSpan? replacedAfter = null;
        HashSet<long> returns = [];
        var duration = fault is Fault.Killed or Fault.Paused ? Downtime : FaultTime;
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < duration; await Task.Delay(Poll))
        {
            foreach (var usage in await Task.WhenAll(hosts.All.Except([bad]).Select(report.SampleAsync)))
            {
                if (usage is not { Leader: not null } || usage.Term <= term) continue;
                if (usage.Leader == bad.Id) returns.Add(usage.Term);
                else replacedAfter ??= clock.Elapsed;
            }
        }

        var outcome = replacedAfter is { } time ? $"was replaced after {time.TotalSeconds:0.0} s" : "was not replaced";
        Console.WriteLine($"{fault}: the leader {outcome}, and won {returns.Count} more elections.");
        if (replacedAfter is null || replacedAfter > FailoverMax(fault)) report.Fail("a bad leader stayed too long");
        if (returns.Count > 0) report.Fail("a bad leader returned");
    }

    // A new renewal proves that the machine still has its node.
    private async Task WaitForFleetAsync()
    {
        var began = Stopwatch.GetTimestamp();
        while (!Array.TrueForAll(_machines, machine => machine.IsLost || (machine.IsFollowing && machine.RenewedAt > began)))
        {
            if (Stopwatch.GetElapsedTime(began) > RecoveryMax)
            {
                report.Fail($"{_machines.Count(machine => !machine.IsFollowing)} machines have no peer stream, or some cannot renew");
                return;
            }

            await Task.Delay(Poll);
        }
    }

    // The admin does not wait for responses, so a host that hangs delays only its own share of the writes.
    private async Task WriteAsAdminAsync(CancellationToken stop)
    {
        List<Task> writes = [];
        while (!stop.IsCancellationRequested)
        {
            writes.Add(WriteAsync());
            await Task.Delay(Poll, CancellationToken.None);
        }

        await Task.WhenAll(writes);

        async Task WriteAsync()
        {
            var response = await report.TryAsync("admin", _fleets.WriteAsAdminAsync());
            if (response.Error is null) _adminWrites.Enqueue(Stopwatch.GetTimestamp());
        }
    }
}
