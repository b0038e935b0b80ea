using System.Diagnostics;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Real;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.State;

/// <summary>Measures the longest entry of a mass expiry. A leader has one entry in flight, so the sweep builds no queue.</summary>
internal static class ExpiryPause
{
    private const int MutationsPerEntry = 20;
    private const uint LeaseSeconds = 30;

    private static readonly Fleet Fleet = Fleet.Main;

    // A longer step would count as an outage, which postpones the leases.
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(9);

    public static void Measure(Options options)
    {
        Measure(options, new("expiry_longest_entry_ms", "ms"), AddGuests);
        Measure(options, new("lease_expiry_longest_entry_ms", "ms"), AddLeases);
    }

    private static void Measure(Options options, Figure figure, Action<SampleState, NodeId> fill)
    {
        Console.WriteLine($"{figure.Name} while the JIT compiler warms up: {FindLongestEntry(fill):0.0} ms");
        figure.Print(new Spread(Enumerable.Range(0, options.Rounds(full: 5, quick: 3)).Select(_ => FindLongestEntry(fill))));
    }

    // 100,000 members of one network expire at the same moment. The owner expires too, and its successor is the last member.
    private static void AddGuests(SampleState sample, NodeId owner)
    {
        var large = sample.Create(owner, "large");
        var end = DateTimeOffset.FromUnixTimeMilliseconds(sample.State.ClusterTime) + Step;
        var guests = DeletionPause.Others(owner, Fleet.Nodes);
        sample.Apply(guests.SelectMany(node => new Mutation[] { new JoinNetwork(node, large), new SetMemberExpiry(large, node, end) }));
        sample.Apply([new SetMemberExpiry(large, owner, end), new SetMember(large, Fleet.IdOf(Fleet.Nodes + 1), Role.Member)]);
    }

    // All leases of the main fleet, with its million memberships, expire in one entry.
    private static void AddLeases(SampleState sample, NodeId owner)
    {
        for (var number = 1; number <= Fleet.Networks; number++) sample.Create(owner, $"net-{number}");
        sample.Apply(
            from node in Enumerable.Range(1, Fleet.Nodes)
            from index in Enumerable.Range(0, Fleet.NetworksOfNode)
            select new JoinNetwork(Fleet.IdOf(node), Fleet.NetworkOf(node, index)));
        sample.Apply(DeletionPause.Others(owner, Fleet.Nodes).Select(node => new SetNodeEphemeral(node, LeaseSeconds)));
    }

    private static double FindLongestEntry(Action<SampleState, NodeId> fill)
    {
        var sample = new SampleState();
        var owner = sample.Register(Fleet.Nodes + 2);
        fill(sample, owner);
        var bystander = sample.Register(1 + MutationsPerEntry);
        var changes = DeletionPause.Changes(bystander, sample.Create(bystander, "other")).Take(2 * MutationsPerEntry).ToArray();
        GC.Collect();
        var longest = 0.0;
        while (sample.Store.Summary.TimeToNextEnd is { } left)
        {
            if (left > 0) sample.Skip(Step);
            var entry = sample.EncodeAll(changes)[0];
            var began = Stopwatch.GetTimestamp();
            sample.Apply(entry);
            longest = Math.Max(longest, Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        }

        return longest;
    }
}
