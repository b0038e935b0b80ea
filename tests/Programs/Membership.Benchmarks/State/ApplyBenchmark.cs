using System.Buffers;
using System.Diagnostics;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.State;

/// <summary>
/// Measures the mutations that one core applies per second, with sessions and the digest, to random members of a million memberships. The time
/// includes the garbage collector's threads, but not the creation and encoding of the mutations.
/// </summary>
internal static class ApplyBenchmark
{
    private const int MutationsEach = 100_000;

    private static readonly Figure Result = new("apply_per_s", "1/s");
    private static readonly Figure ReadShare = new("apply_read_share", "x");

    public static int Run(Options options)
    {
        var memberships = new Memberships();
        var building = memberships.JoinAll();
        Console.WriteLine($"{memberships.Sample.State.MemberCount} memberships, built at {Memberships.JoinCount / building.TotalSeconds:N0} joins per second");
        var rounds = options.Rounds(full: 7, quick: 3);
        memberships.Sample.IsReadBetween = true;
        var read = RunRounds(memberships, rounds);
        memberships.Sample.IsReadBetween = false;
        var unread = RunRounds(memberships, rounds);
        Console.WriteLine($"with a reader after each entry: {read.ToText()} per second");
        Result.Print(unread);
        ReadShare.Print(read.Median / unread.Median);
        return 0;
    }

    // All entries are created before the first is applied, because creating them causes more garbage than applying them. The first round does not
    // count: it copies each tree node that readers may have seen, and the compiler is still working.
    private static Spread RunRounds(Memberships memberships, int count)
    {
        var rounds = Enumerable.Range(0, count + 1).Select(_ => MakeRound(memberships)).ToArray();
        GC.Collect();
        GC.WaitForPendingFinalizers();
        var rates = new List<double>();
        foreach (var round in rounds)
        {
            var full = GC.CollectionCount(GC.MaxGeneration);
            rates.Add(Run(memberships, round, out var allocated, out var others));
            full = GC.CollectionCount(GC.MaxGeneration) - full;
            Console.WriteLine($"{rates[^1]:N0} per second; {allocated:N0} bytes per mutation; other threads add {others:P0}; {full} full collections");
        }

        return new(rates.Skip(1));
    }

    private static Round MakeRound(Memberships memberships)
    {
        var (leaves, joins) = memberships.LeaveAndJoin(MutationsEach);
        return new(memberships.Sample.EncodeAll(leaves.Concat(joins)), leaves.Count + joins.Count);
    }

    private static double Run(Memberships memberships, Round round, out double allocated, out double others)
    {
        var (bytes, process, thread, applying) = (GC.GetTotalAllocatedBytes(), ProcessTime, ThreadTime.Now, TimeSpan.Zero);
        foreach (var entry in round.Entries) applying += memberships.Sample.Apply(entry);
        allocated = (double)(GC.GetTotalAllocatedBytes() - bytes) / round.Count;
        others = Math.Max(0, (ProcessTime - process) / (ThreadTime.Now - thread) - 1);
        return round.Count / (applying.TotalSeconds * (1 + others));
    }

    private static TimeSpan ProcessTime
    {
        get
        {
            using var process = Process.GetCurrentProcess();
            return process.TotalProcessorTime;
        }
    }

    private sealed record Round(List<ReadOnlySequence<byte>> Entries, int Count);
}
