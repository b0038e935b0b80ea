using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Membership.Cluster.Tests.Faults.Harness;

namespace Membership.Cluster.Tests.Faults;

/// <summary>
/// The program of <c>tests/nightly.sh</c>. It runs new seeds for a given time, or one given seed, and prints a table at the end. The files of a run
/// with a violation stay in the folder.
/// </summary>
internal static class NightlyRun
{
    /// <summary>The first argument, which the script passes.</summary>
    public const string Argument = "faults";

    // Enough faults to justify the start of a cluster, and few enough that the history is checked in seconds.
    private const int Faults = 40;

    private static int Voters => Seed.Number("MEMBERSHIP_VOTERS") ?? 3;

    /// <summary>Takes <c>FOLDER SECONDS CLUSTERS</c>, or <c>FOLDER seed SEED</c>. <c>MEMBERSHIP_VOTERS</c> is 3 or 5.</summary>
    /// <returns>1 when a guarantee was violated.</returns>
    public static async Task<int> RunAsync(string[] args)
    {
        if (Voters is not (3 or 5))
        {
            Console.Error.WriteLine("Set MEMBERSHIP_VOTERS to 3 or 5.");
            return 2;
        }

        var counts = new RunCounts();
        var failed = new ConcurrentQueue<int>();
        if (args is [var where, "seed", var given])
        {
            var seed = int.Parse(given, CultureInfo.InvariantCulture);
            if (!await RunAsync(seed, where, counts)) failed.Enqueue(seed);
        }
        else if (args is [var root, var seconds, var clusters])
        {
            var (clock, limit) = (Stopwatch.StartNew(), TimeSpan.FromSeconds(int.Parse(seconds, CultureInfo.InvariantCulture)));
            await Task.WhenAll(Enumerable.Range(0, int.Parse(clusters, CultureInfo.InvariantCulture)).Select(async _ =>
            {
                while (clock.Elapsed < limit)
                {
                    var seed = Random.Shared.Next();
                    if (!await RunAsync(seed, root, counts)) failed.Enqueue(seed);
                }
            }));
        }
        else
        {
            Console.Error.WriteLine("usage: tests/nightly.sh DURATION [CLUSTERS] | --seed SEED");
            return 2;
        }

        Console.WriteLine();
        Console.WriteLine(counts);
        foreach (var seed in failed) Console.WriteLine($"violation: MEMBERSHIP_VOTERS={Voters} tests/nightly.sh --seed {seed}");
        return failed.IsEmpty ? 0 : 1;
    }

    private static async Task<bool> RunAsync(int seed, string root, RunCounts counts)
    {
        // A repeated seed creates its own cluster and keeps the files of the first run.
        var folder = Directory.CreateDirectory(Path.Combine(root, $"{seed}-{DateTime.UtcNow:yyyyMMdd-HHmmss}")).FullName;

        // A server refuses a secret that other accounts can read.
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var clock = Stopwatch.StartNew();
        IReadOnlyList<string> violations;
        await using (var run = new FaultRun(seed, ClusterSize.Of(Voters, hasReaders: true), folder, counts)) violations = await run.RunAsync(Faults);
        Console.WriteLine($"{DateTime.UtcNow:HH:mm:ss} seed {seed}: {clock.Elapsed.TotalSeconds:F0} s, {counts[Counted.DamagedFiles]} files damaged so far, {violations.Count} violations");
        foreach (var violation in violations) Console.WriteLine($"  {violation.Split(Environment.NewLine)[0]}");
        if (violations.Count == 0) Directory.Delete(folder, recursive: true);
        return violations.Count == 0;
    }
}
