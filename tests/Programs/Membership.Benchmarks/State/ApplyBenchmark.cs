using System.Buffers;
using System.Diagnostics;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Real;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.State;

/// <summary>
/// Measures the mutations that one core applies per second, with sessions and the digest. They are the changes of random nodes of the main
/// fleet. The time includes the garbage collector's threads, but not the creation and encoding of the mutations.
/// </summary>
internal static class ApplyBenchmark
{
    private const int MutationsEach = 200_000;

    private static readonly Figure Result = new("apply_per_s", "1/s");

    public static int Run(Options options)
    {
        var sample = Fill(Fleet.Main);
        Result.Print(RunRounds(sample, options.Rounds(full: 7, quick: 3)));
        return 0;
    }

    private static SampleState Fill(Fleet fleet)
    {
        var sample = new SampleState();
        var owner = sample.Register(1 + fleet.Nodes);
        for (var number = 1; number <= fleet.Networks; number++) sample.Create(owner, $"net-{number}");
        sample.Apply(Enumerable.Range(1, fleet.Nodes).SelectMany(node => Enumerable.Range(0, Fleet.NetworksOfNode)
            .Select(Mutation (index) => new JoinNetwork(Fleet.IdOf(node), fleet.NetworkOf(node, index)))
            .Prepend(new SetNodeEphemeral(Fleet.IdOf(node), (uint)Fleet.Lease.TotalSeconds))));
        return sample;
    }

    // All entries are created before the first is applied, because creating them causes more garbage than applying them. The first round does not
    // count: it creates the sessions, and the compiler is still working.
    private static Spread RunRounds(SampleState sample, int count)
    {
        var shares = Enumerable.Range(1, RealLoad.Clients).Select(caller => FleetShare.OfCaller(Fleet.Main, caller)).ToArray();
        var rounds = Enumerable.Range(0, count + 1).Select(_ => MakeRound(sample, shares)).ToArray();
        GC.Collect();
        GC.WaitForPendingFinalizers();
        var rates = new List<double>();
        foreach (var round in rounds)
        {
            var full = GC.CollectionCount(GC.MaxGeneration);
            rates.Add(Run(sample, round, out var allocated, out var others));
            full = GC.CollectionCount(GC.MaxGeneration) - full;
            Console.WriteLine($"{rates[^1]:N0} per second; {allocated:N0} bytes per mutation; other threads add {others:P0}; {full} full collections");
        }

        return new(rates.Skip(1));
    }

    private static Round MakeRound(SampleState sample, FleetShare[] shares)
    {
        var changes = Enumerable.Range(0, MutationsEach).Select(i => Draw(shares[i % shares.Length]));
        return new(sample.EncodeAllAs(changes), MutationsEach);

        static (Actor, Mutation) Draw(FleetShare share)
        {
            var (node, network, joins) = share.DrawChange();
            var id = Fleet.IdOf(node);
            return (Actor.ForNode(id), joins ? new JoinNetwork(id, network) : new LeaveNetwork(id, network));
        }
    }

    private static double Run(SampleState sample, Round round, out double allocated, out double others)
    {
        var (bytes, process, thread, applying) = (GC.GetTotalAllocatedBytes(), ProcessTime, ThreadTime.Now, TimeSpan.Zero);
        foreach (var entry in round.Entries) applying += sample.Apply(entry);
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
