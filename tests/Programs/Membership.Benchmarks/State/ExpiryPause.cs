using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.State;

/// <summary>Measures how late other mutations are applied when 100 000 memberships expire at one moment.</summary>
internal static class ExpiryPause
{
    private const int Members = 100_000;
    private const int MutationsPerEntry = 20;
    private const int Entries = 2 * SteadyEntries.PerSecond;

    private static readonly Figure Result = new("expiry_pause_ms", "ms", "<=10");

    public static void Measure(Options options)
    {
        var sample = new SampleState();
        var first = sample.Register(Members + 2);
        var other = sample.Create(first, "other");
        var pauses = new List<double>();

        // The first round only lets the compiler optimize the code.
        for (var round = 0; round <= options.Rounds(full: 5, quick: 3); round++)
        {
            var large = sample.Create(first, $"large-{round}");
            var end = DateTimeOffset.FromUnixTimeMilliseconds(sample.State.ClusterTime + 9_000);
            sample.Apply(DeletionPause.Others(first, Members).SelectMany(node => new Mutation[] { new JoinNetwork(node, large), new SetMemberExpiry(large, node, end) }));

            // The owner expires too, and its successor is the last member.
            sample.Apply([new SetMemberExpiry(large, first, end), new SetMember(large, new(first.Value + Members + 1), Role.Member)]);

            var before = sample.EncodeAll(DeletionPause.Changes(first, other).Take(Entries / 4 * MutationsPerEntry), MutationsPerEntry);
            sample.Skip(TimeSpan.FromSeconds(9));
            var after = sample.EncodeAll(DeletionPause.Changes(first, other).Take(Entries * MutationsPerEntry), MutationsPerEntry);

            var entries = new SteadyEntries(sample.Store);
            var without = entries.Run(before);
            var with = entries.Run(after);
            if (sample.Store.Summary.TimeToNextEnd is not null) throw new InvalidOperationException("The sweep has not removed all members.");

            Console.WriteLine(
                $"latest apply {without.Latest.TotalMilliseconds:0.0} ms before the expiry, {with.Latest.TotalMilliseconds:0.0} ms with it; " +
                $"the garbage collector stopped all threads for {without.Collector.TotalMilliseconds:0} and {with.Collector.TotalMilliseconds:0} ms in total");
            if (round > 0) pauses.Add(with.Latest.TotalMilliseconds);
        }

        Result.Print(new Spread(pauses));
    }
}
