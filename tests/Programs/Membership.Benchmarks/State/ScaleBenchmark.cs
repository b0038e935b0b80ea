namespace Membership.Benchmarks.State;

/// <summary>
/// Shows that the cost of a mutation does not grow with the size of the state. It measures the fastest round at each size. The ratio of the slowest
/// size to the fastest must not exceed 3.
/// </summary>
internal static class ScaleBenchmark
{
    private const double RatioMax = 3;
    private const int Rounds = 7;

    public static int Run(bool quick)
    {
        var operations = quick ? 512 : 4_096;
        var measurements = new List<Series>
        {
            new("members", [100, 1_000, 10_000, 100_000], size => new LargeNetworkCase(size, operations)),
            new("networks", [10, 1_000, 10_000, 60_000], size => new ManyNetworksCase(size, operations)),
            new("pending invites", [0, 1_000, 10_000, 100_000], size => new ManyInvitesCase(size, operations)),
        };
        Warm(measurements);
        var worst = measurements.Max(Report);
        Console.WriteLine($"worst ratio {worst:F2}, must {RatioMax:F0}");
        return worst <= RatioMax ? 0 : 1;
    }

    private static void Warm(List<Series> all)
    {
        // With tiered compilation, the first rounds run unoptimized code.
        foreach (var series in all)
        {
            for (var i = 0; i < Rounds; i++) series.Make(series.Sizes[1]).Measure();
        }
    }

    private static double Report(Series series)
    {
        Console.WriteLine();
        Console.WriteLine($"| microseconds per mutation, by {series.Of} | {string.Join(" | ", series.Sizes)} | ratio |");
        Console.WriteLine($"|---|{string.Concat(series.Sizes.Select(_ => "---:|"))}---:|");
        var bySize = FastestBySize(series);
        var worst = 0.0;
        foreach (var operation in bySize[0].Keys)
        {
            var times = bySize.Select(result => result[operation]).ToList();
            var ratio = times.Max() / times.Min();
            worst = Math.Max(worst, ratio);
            Console.WriteLine($"| {operation} | {string.Join(" | ", times.Select(t => $"{t:F2}"))} | {ratio:F2} |");
        }

        return worst;
    }

    // The sizes alternate, and the fastest round of each counts, because other work on the machine only adds time.
    private static List<Dictionary<string, double>> FastestBySize(Series series)
    {
        var cases = series.Sizes.Select(series.Make).ToList();
        var fastest = cases.Select(sample => sample.Measure()).ToList();
        for (var round = 1; round < Rounds; round++)
        {
            for (var i = 0; i < cases.Count; i++)
            {
                foreach (var (operation, time) in cases[i].Measure())
                    fastest[i][operation] = Math.Min(fastest[i][operation], time);
            }
        }

        return fastest;
    }

    private sealed record Series(string Of, int[] Sizes, Func<int, IScaleCase> Make);
}

/// <summary>A state of a given size on which operations can be measured. A round leaves the size unchanged.</summary>
internal interface IScaleCase
{
    /// <summary>Returns the microseconds per mutation for each operation.</summary>
    Dictionary<string, double> Measure();
}
