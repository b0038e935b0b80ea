namespace Membership.BadDay;

/// <summary>Plays the day, and judges it.</summary>
/// <param name="site">The hosts.</param>
/// <param name="machines">The size of the fleet.</param>
/// <param name="length">The time for which things happen.</param>
internal sealed class Day(Site site, int machines, TimeSpan length)
{
    private const double GrowthMax = 1.15;
    private const int SlowKicksShown = 5;

    // The slowest kicks include the GC pauses of the machines' shared process, so the tight limit is for the 99th percentile.
    private static readonly TimeSpan KickP99Max = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan KickMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(2);

    // A shorter day only reports times and growth. Memory cannot level off in it, and CI's machine may be busy.
    private static readonly TimeSpan MeasuredFrom = TimeSpan.FromMinutes(10);

    private readonly Ledger _ledger = new();
    private readonly List<(TimeSpan From, TimeSpan To)> _outages = [];
    private readonly List<(double Part, long Memory, long State)> _samples = [];
    private TimeSpan _began;
    private int _ticks;

    private double Part => (_ledger.Now - _began) / length;

    /// <summary>Returns what went wrong.</summary>
    public async Task<IReadOnlyCollection<string>> RunAsync()
    {
        var fleet = new Fleet(site, _ledger, new(1));
        await site.WaitUntilHealthyAsync();
        _began = _ledger.Now;
        await fleet.StartAsync(machines);
        await SettleAsync(fleet, "after the start");
        _began = _ledger.Now;
        var sampling = SampleAsync();
        await LoseLeaderAsync(fleet);
        var hosts = RestartHostsAsync();
        await PlayAsync(fleet, until: () => Part >= 1 && hosts.IsCompleted);
        await Task.WhenAll(hosts, sampling);
        fleet.EndDay();
        _began = _ledger.Now;
        await SettleAsync(fleet, "after the last change");
        Console.WriteLine(string.Join(", ", fleet.Events.Select(kind => $"{kind.Value} {kind.Key}")));
        foreach (var (problem, count) in _ledger.Reports.OrderByDescending(report => report.Value)) Console.WriteLine($"{count,7} times: {problem}");
        JudgeKicks();
        JudgeGrowth("the largest host's memory", sample => sample.Memory, Site.HostBytes);
        JudgeGrowth("the state with its sessions", sample => sample.State, long.MaxValue);
        return [.. _ledger.Faults, .. Site.Failures];
    }

    private async Task SettleAsync(Fleet fleet, string when)
    {
        string? difference;
        do
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
            difference = await fleet.FindDifferenceAsync();
        }
        while (difference is not null && _ledger.Now - _began < TimeSpan.FromMinutes(3));

        if (difference is null) Console.WriteLine($"All lists equal the state {(_ledger.Now - _began).TotalSeconds:0} s {when}.");
        else _ledger.Faults.Enqueue($"The lists differ from the state {when}. {difference}");
    }

    private async Task PlayAsync(Fleet fleet, Func<bool> until)
    {
        using var timer = new PeriodicTimer(Tick);
        while (!until() && await timer.WaitForNextTickAsync())
        {
            fleet.MoveOne();
            if (_ticks++ % 3 == 0) await fleet.ChangeOneAsync(mayLetLeasesEnd: (1 - Part) * length > Fleet.Lease - TimeSpan.FromSeconds(15));
        }
    }

    // The host stays silent until the others serve every machine. Behind a proxy that waits for it, this takes so long that leases end.
    private async Task LoseLeaderAsync(Fleet fleet)
    {
        var from = _ledger.Now;
        var host = await site.FindLeaderAsync();
        await site.SilenceAsync(host);

        // Answers that were already on their way do not count.
        var since = _ledger.Now + TimeSpan.FromSeconds(2);
        await PlayAsync(fleet, until: () => _ledger.Now - since > SilenceMax || (_ledger.Now > since && Part >= 0.08 && fleet.CountUnserved(since) == 0));
        if (fleet.CountUnserved(since) is > 0 and var unserved) _ledger.Faults.Enqueue($"{unserved} machines were not served while host {host} was silent.");
        Console.WriteLine($"Host {host} was the leader, and was silent for {(_ledger.Now - from).TotalSeconds:0} s.");
        await site.EndSilenceAsync();
        _outages.Add((from, _ledger.Now));
    }

    // Each host restarts, and then the leader is killed. The second half of the day shows whether memory levels off.
    private async Task RestartHostsAsync()
    {
        for (var turn = 0; turn < 4; turn++)
        {
            while (Part < 0.08 * (turn + 2)) await Task.Delay(Tick);
            var (from, isKilled) = (_ledger.Now, turn == 3);
            var host = isKilled ? await site.FindLeaderAsync() : turn;
            await site.RestartAsync(host, isKilled, pause: length / 60);
            _outages.Add((from, _ledger.Now));
            Console.WriteLine($"Host {host} was {(isKilled ? "killed" : "stopped")}, and served again after {(_ledger.Now - from).TotalSeconds:0} s.");
            await Task.Delay(TimeSpan.FromSeconds(4));
        }
    }

    private async Task SampleAsync()
    {
        for (; Part < 1; await Task.Delay(TimeSpan.FromSeconds(2)))
        {
            var (memory, state) = await site.MeasureAsync();
            _samples.Add((Part, memory, state));
        }
    }

    private void JudgeKicks()
    {
        foreach (var kicks in _ledger.Kicks.GroupBy(kick => _outages.Exists(outage => kick.KickedAt + KickP99Max > outage.From && kick.KickedAt < outage.To)))
        {
            var delays = kicks.Select(kick => Math.Max(0, (kick.LastLoss - kick.KickedAt!.Value).TotalSeconds)).Order().ToArray();
            var p99 = delays[(int)Math.Ceiling(0.99 * delays.Length) - 1];
            var text = $"{delays.Length} kicks while {(kicks.Key ? "a host was down" : "the hosts were up")} left the last list after a median of " +
                $"{delays[delays.Length / 2]:0.00} s, a 99th percentile of {p99:0.00} s, and at most {delays[^1]:0.00} s.";
            Console.WriteLine(text);
            foreach (var kick in kicks.OrderByDescending(kick => kick.LastLoss - kick.KickedAt).Take(SlowKicksShown)) Console.WriteLine($"  {Describe(kick)}");
            var isSlow = p99 > KickP99Max.TotalSeconds || delays[^1] > KickMax.TotalSeconds;
            if (length >= MeasuredFrom && !kicks.Key && isSlow) _ledger.Faults.Enqueue(text);
        }
    }

    private string Describe(Departure kick)
    {
        var since = _outages.Select(outage => outage.To).LastOrDefault(end => end < kick.KickedAt);
        return $"{(kick.LastLoss - kick.KickedAt)?.TotalSeconds:0.00} s, {(kick.KickedAt - since)?.TotalSeconds:0} s after the last start of a host: "
            + $"{kick.LateMachines} machines needed more than 1 s, and the fleet's own process was paused for {kick.Paused.TotalSeconds:0.00} s.";
    }

    private void JudgeGrowth(string name, Func<(double Part, long Memory, long State), long> bytesOf, long max)
    {
        var peaks = Enumerable.Range(0, 10).Select(tenth => _samples.Where(sample => (int)(sample.Part * 10) == tenth).Select(bytesOf).DefaultIfEmpty().Max())
            .ToArray();
        var text = $"Peaks of {name} in each tenth of the day, in MiB: {string.Join(' ', peaks.Select(peak => $"{peak / 1048576.0:0.0}"))}.";
        Console.WriteLine(text);
        var hasGrown = length >= MeasuredFrom && peaks.Skip(8).Max() > GrowthMax * peaks.Take(6..8).Max();
        if (hasGrown || peaks.Max() is 0 || peaks.Max() > max) _ledger.Faults.Enqueue(text);
    }
}
