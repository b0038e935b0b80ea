using Membership.Simulator.Schedules;

namespace Membership.Simulator;

/// <summary>Switches on one planted fault at a time, and looks for a run that it breaks.</summary>
/// <param name="folder">An unused path for the data folders.</param>
/// <param name="seeds">The number of random runs for a fault without a schedule.</param>
internal sealed class FaultSearch(string folder, int seeds)
{
    // The seed of ScheduleTests. So a fault that a schedule finds here also fails that test.
    private const int ScheduleSeed = 1;

    /// <summary>Prints the result for each fault whose name contains a text. Returns true when there are such faults, and all were found.</summary>
    public bool FindAll(string part)
    {
        List<bool> results =
        [
            .. from finder in PlantedFault.ByFinder
               from fault in finder.Value
               where fault.Name.Contains(part, StringComparison.Ordinal)
               select Find(fault, finder.Key),
        ];
        Console.WriteLine($"{results.Count(isFound => isFound)} of {results.Count} faults found");
        return results.Count > 0 && !results.Contains(false);
    }

    private static string? ViolationWith(PlantedFault? fault, Trial trial)
    {
        AppContext.SetData(PlantedFault.Switch, fault?.Name);
        return trial.Run().Violation;
    }

    private bool Find(PlantedFault fault, string finder)
    {
        foreach (var trial in finder == PlantedFault.Seeds ? RandomRuns() : SchedulesOf(finder))
        {
            if (ViolationWith(fault, trial) is not { } violation) continue;

            // A run counts only if it passes without the fault.
            if (ViolationWith(null, trial) is not null) continue;
            Console.WriteLine($"{fault.Name}: {trial.Name}: {violation.Split('\n')[0]}");
            return true;
        }

        Console.WriteLine($"{fault.Name}: NOT FOUND by {finder}");
        return false;
    }

    private IEnumerable<Trial> RandomRuns() => Enumerable.Range(0, seeds).Select(seed => new Trial($"seed {seed}", () => Simulation.Run(seed, folder, null)));

    private IEnumerable<Trial> SchedulesOf(string finder) =>
        from schedule in Schedule.All
        where schedule.Name.StartsWith(finder, StringComparison.Ordinal)
        select new Trial(schedule.Name, () => schedule.Run(ScheduleSeed, folder, null));

    private sealed record Trial(string Name, Func<SimulationResult> Run);
}
