using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.State;

/// <summary>Measures how late other mutations are applied when a network with a million members is deleted.</summary>
internal static class DeletionPause
{
    private const int Members = 1_000_000;
    private const int MutationsPerEntry = 20;
    private const int Entries = 2 * SteadyEntries.PerSecond;

    private static readonly Figure Result = new("delete_pause_ms", "ms", "<=20");

    public static void Measure(Options options)
    {
        var sample = new SampleState();
        var first = sample.Register(Members);
        var other = sample.Create(first, "other");
        var rounds = options.Rounds(full: 5, quick: 3);
        var pauses = new List<double>();

        // The first round only lets the compiler optimize the code.
        for (var round = 0; round <= rounds; round++)
        {
            var large = sample.Create(first, $"large-{round}");
            sample.Apply(Others(first, Members - 1).Select(node => (Mutation)new JoinNetwork(node, large)));
            var before = sample.EncodeAll(Changes(first, other).Take(Entries / 4 * MutationsPerEntry), MutationsPerEntry);
            var deletion = sample.EncodeAll([new DeleteNetwork(large)]);
            var after = sample.EncodeAll(Changes(first, other).Take(Entries * MutationsPerEntry), MutationsPerEntry);
            var entries = new SteadyEntries(sample.Store);
            var without = entries.Run(before);
            var with = entries.Run([.. deletion, .. after]);
            Console.WriteLine(
                $"latest apply {without.Latest.TotalMilliseconds:0.0} ms before the deletion, {with.Latest.TotalMilliseconds:0.0} ms with it; "
                + $"the garbage collector stopped all threads for {without.Collector.TotalMilliseconds:0} and {with.Collector.TotalMilliseconds:0} ms in total");
            if (round > 0) pauses.Add(with.Latest.TotalMilliseconds);
        }

        Result.Print(new Spread(pauses));
    }

    public static IEnumerable<NodeId> Others(NodeId first, int count) => Enumerable.Range(1, count).Select(i => new NodeId(first.Value + (uint)i));

    // Returns mutations in which nodes join and leave the other network.
    public static IEnumerable<Mutation> Changes(NodeId first, NetworkId network)
    {
        while (true)
        {
            foreach (var node in Others(first, MutationsPerEntry)) yield return new JoinNetwork(node, network);
            foreach (var node in Others(first, MutationsPerEntry)) yield return new LeaveNetwork(node, network);
        }
    }
}
