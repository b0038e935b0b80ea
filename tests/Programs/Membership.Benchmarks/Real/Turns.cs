using System.Diagnostics;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Load;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.Real;

/// <summary>Lets systems take turns with one load, so that other work on the machine affects all alike.</summary>
internal sealed class Turns
{
    private const int WindowsMin = 2;
    private const int WindowsMax = 60;
    private const double GrowthMax = 1.1;
    private const double CompilerShareMax = 0.03;

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private readonly Dictionary<Contender, List<Turn>> _turns;

    private Turns(Contender[] systems) => _turns = systems.ToDictionary(system => system, _ => new List<Turn>());

    /// <summary>Runs a load until its rate has stopped growing and the JIT compiler rests.</summary>
    /// <exception cref="TimeoutException">The system is not steady after five minutes.</exception>
    public static async Task WarmUpAsync(Contender system, RealOrder load)
    {
        List<double> rates = [];
        while (rates.Count < WindowsMax)
        {
            var compiled = system.CompilerSeconds;
            var best = rates.DefaultIfEmpty().Max();
            rates.Add((await system.Run(load with { Seconds = Window.TotalSeconds })).RateWithoutFailures());
            if (rates.Count < WindowsMin || rates[^1] > GrowthMax * best) continue;
            if (system.CompilerSeconds - compiled > CompilerShareMax * Window.TotalSeconds) continue;
            Console.WriteLine($"warm-up of {system.Name}, {load.Operation}, a second in each 5 s: {string.Join(' ', rates.Select(rate => $"{rate:0}"))}");
            return;
        }

        throw new TimeoutException($"{system.Name} has not become steady.");
    }

    /// <summary>Warms each system up, measures the turns, and prints them.</summary>
    public static async Task<Turns> TakeAsync(Options options, string title, RealOrder load, params Contender[] systems)
    {
        foreach (var system in systems) await WarmUpAsync(system, load);
        var turns = new Turns(systems);
        for (var round = 0; round < options.Rounds(full: 7, quick: 3); round++)
        {
            foreach (var system in systems)
            {
                await Task.Delay(Pause);
                turns._turns[system].Add(await MeasureAsync(system, [.. systems.Except([system])], load with { Seconds = options.Run.TotalSeconds }));
            }
        }

        turns.Print(title);
        return turns;
    }

    /// <summary>Returns the rates of a system.</summary>
    public Spread RatesOf(Contender system) => new(_turns[system].Select(turn => turn.Load.PerSecond));

    /// <summary>Returns the ratio of each round. The default value to compare is the rate.</summary>
    public Spread Ratio(Contender one, Contender other, Func<LoadResult, double>? of = null)
    {
        of ??= load => load.PerSecond;
        return new(_turns[one].Zip(_turns[other], (mine, theirs) => of(mine.Load) / of(theirs.Load)));
    }

    /// <summary>Prints the ratios of the throughput and of the p99 latency.</summary>
    public void Compare(string load, Contender own, string peerName, Contender peer, string? target = null)
    {
        new Figure($"{load}_vs_{peerName}", "x", target).Print(Ratio(own, peer));
        new Figure($"{load}_p99_vs_{peerName}", "x").Print(Ratio(own, peer, result => result.P99Ms));
    }

    private static async Task<Turn> MeasureAsync(Contender system, Contender[] resting, RealOrder load)
    {
        // Two contenders may share their servers.
        int[] others = [.. resting.SelectMany(other => other.Servers.Concat(other.Callers)).Except(system.Servers)];
        var (servers, callers, rest) = (system.ServerSeconds, system.CallerSeconds, others.Sum(ProcessUsage.CpuSecondsOfTree));
        var clock = Stopwatch.StartNew();
        var result = await system.Run(load);
        result.RateWithoutFailures();
        return new(
            result,
            ServerMicroseconds: 1e6 * (system.ServerSeconds - servers) / result.Done,
            CallerMicroseconds: 1e6 * (system.CallerSeconds - callers) / result.Done,
            RestingPercent: 100 * (others.Sum(ProcessUsage.CpuSecondsOfTree) - rest) / clock.Elapsed.TotalSeconds);
    }

    private void Print(string title)
    {
        Console.WriteLine();
        Console.WriteLine($"| {title} | a second | p50 ms | p99 ms | µs of the servers | µs of remote callers | % of a core for the resting systems |");
        Console.WriteLine("|---|---:|---:|---:|---:|---:|---:|");
        foreach (var (system, turns) in _turns)
        {
            Console.WriteLine(
                $"| {system.Name} | {RatesOf(system).ToText()} | {Of(turn => turn.Load.P50Ms).ToText("0.0")} | {Of(turn => turn.Load.P99Ms).ToText("0.0")} "
                + $"| {Of(turn => turn.ServerMicroseconds).ToText("0.0")} | {Of(turn => turn.CallerMicroseconds).Median:0} "
                + $"| {Of(turn => turn.RestingPercent).ToText()} |");

            Spread Of(Func<Turn, double> of) => new(turns.Select(of));
        }

        Console.WriteLine();
    }

    private sealed record Turn(LoadResult Load, double ServerMicroseconds, double CallerMicroseconds, double RestingPercent);
}
