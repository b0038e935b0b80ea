using System.Diagnostics;
using System.Globalization;
using Membership.Simulator;
using Membership.Simulator.Schedules;

const string Usage = """
    Runs whole clusters in virtual time. The same seed gives the same run.

      seeds FIRST COUNT   runs seeds, and prints the end of the trace of each one that fails
      hashes SEED...      prints the hash of each run's traffic
      trace SEED          prints the whole trace of a run
      schedules FIRST COUNT [NAME]
                          runs the fixed schedules with these seeds; with a name, also prints the trace of a failure
      plant SOURCE        writes the planted faults into a copy of the folder src, and lists those that the properties must find
      faults COUNT [NAME] with such a library, looks for each fault in its schedules, or in this number of seeds
    """;
const int LastLines = 60;
const int ProgressSeeds = 1_000;

// The runs write real files. In memory, a flush takes no time.
var folder = Path.Combine(Directory.Exists("/dev/shm") ? "/dev/shm" : Path.GetTempPath(), $"membership-simulator-{Environment.ProcessId:D10}");
int[] numbers = [.. args.Skip(1).Select(text => int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : -1)];
switch (args.FirstOrDefault(), numbers)
{
    case ("seeds", [>= 0 and var first, > 0 and var count]):
        return RunSeeds(first, count);
    case ("hashes", [_, ..]) when numbers.Min() >= 0:
        foreach (var seed in numbers) Console.WriteLine($"{seed} {Simulation.Run(seed, folder, null).Trace.Hash:x16}");
        return 0;
    case ("trace", [>= 0 and var seed]):
        return Simulation.Run(seed, folder, Console.Out).Violation is null ? 0 : 1;
    case ("schedules", [>= 0 and var first, > 0 and var count, ..]):
        return RunSchedules(Enumerable.Range(first, count), args.ElementAtOrDefault(3));
    case ("plant", [_]):
        foreach (var fault in PlantedFault.All)
            File.WriteAllText(Path.Combine(args[1], fault.File), fault.Plant(File.ReadAllText(Path.Combine(args[1], fault.File))));
        foreach (var (finder, faults) in PlantedFault.OfRules) Array.ForEach(faults, fault => Console.WriteLine($"{finder} {fault.Name}"));
        return 0;
    case ("faults", [> 0 and var count, ..]):
        return new FaultSearch(folder, count).FindAll(args.ElementAtOrDefault(2) ?? "") ? 0 : 1;
    default:
        Console.Error.WriteLine(Usage);
        return 2;
}

int RunSeeds(int first, int count)
{
    var (clock, counts, passed, failed) = (Stopwatch.StartNew(), new SortedDictionary<string, long>(StringComparer.Ordinal), 0, 0);
    for (var seed = first; seed - first < count; seed++)
    {
        var (violation, trace) = Simulation.Run(seed, folder, null);
        foreach (var (kind, times) in trace.Counts) counts[kind] = counts.GetValueOrDefault(kind) + times;
        _ = violation is null ? passed++ : failed++;
        if (violation is not null) PrintFailure(seed, violation);
        if ((passed + failed) % ProgressSeeds == 0) Console.Error.WriteLine($"{passed + failed} seeds after {clock.Elapsed.TotalSeconds:F0} s");
    }

    Console.WriteLine(string.Join(", ", counts.Select(kind => $"{kind.Value} {kind.Key}")));
    Console.WriteLine($"{passed} seeds passed, {failed} failed, in {clock.Elapsed.TotalSeconds:F0} s");
    return failed == 0 ? 0 : 1;
}

int RunSchedules(IEnumerable<int> seeds, string? name)
{
    var (passed, failed) = (0, 0);
    foreach (var schedule in Schedule.All.Where(schedule => schedule.Name.Contains(name ?? "", StringComparison.Ordinal)))
    {
        var (seed, violation) = seeds.Select(seed => (seed, schedule.Run(seed, folder, null).Violation)).FirstOrDefault(run => run.Violation is not null);
        _ = violation is null ? passed++ : failed++;
        if (violation is not null && name is not null) schedule.Run(seed, folder, Console.Out);
        Console.WriteLine($"{schedule.Name}: {(violation is null ? "passed" : $"seed {seed} failed: {violation.Split('\n')[0]}")}");
    }

    Console.WriteLine($"{passed} schedules passed, {failed} failed");
    return passed > 0 && failed == 0 ? 0 : 1;
}

void PrintFailure(int seed, string violation)
{
    using var trace = new StringWriter();
    Simulation.Run(seed, folder, trace);
    foreach (var line in trace.ToString().TrimEnd().Split('\n').TakeLast(LastLines)) Console.WriteLine(line);
    Console.WriteLine($"Seed {seed} failed: {violation.Split('\n')[0]}");
    Console.WriteLine($"The whole trace: dotnet run --project tests/Programs/Membership.Simulator -- trace {seed}");
}
