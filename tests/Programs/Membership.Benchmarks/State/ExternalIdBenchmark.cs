using System.Diagnostics;
using Membership.Benchmarks.Reporting;
using Membership.Queries;
using Membership.State;

namespace Membership.Benchmarks.State;

/// <summary>Measures the heap of the index of external ids, and the time of a search among a thousand nodes and among a million, in turns.</summary>
internal static class ExternalIdBenchmark
{
    private const int Few = 1_000, Many = 1_000_000, Searches = 200_000, Rounds = 9;

    public static void Run()
    {
        var (few, many) = (StateOf(Few), StateOf(Many));
        var rounds = Enumerable.Range(0, Rounds + 1).Select(_ => (Few: Search(few, Few), Many: Search(many, Many))).Skip(1).ToList();
        Console.WriteLine($"ns for a search, among {Few} and {Many} nodes: {string.Join(", ", rounds.Select(round => $"{round.Few:0}/{round.Many:0}"))}");
        new Figure("external_id_search_ratio", "times", null, "<=2").Print(rounds.Select(round => round.Many / round.Few).Order().ElementAt(Rounds / 2));

        var tables = many.Tables;
        var index = new[] { tables.NodesByExternalId };
        (few, many, tables) = (null, null, default);
        var with = GC.GetTotalMemory(forceFullCollection: true);
        index[0] = default;
        new Figure("bytes_per_indexed_external_id", "bytes", null, null).Print((double)(with - GC.GetTotalMemory(forceFullCollection: true)) / Many);
        GC.KeepAlive(index);
    }

    private static string IdOf(int node) => $"00u{node * 0x9E37_79B9L:X16}";

    private static MembershipState StateOf(int nodes)
    {
        var sample = new SampleState();
        sample.Register(nodes);
        sample.Apply(Enumerable.Range(1, nodes).Select(node => new SetExternalId(new((uint)node), IdOf(node))));
        return sample.Store.Current;
    }

    // Each search is for a random node, so the large state does not stay in the processor's cache.
    private static double Search(MembershipState state, int nodes)
    {
        var (admin, random) = (new Viewer(state, Actor.Admin()), new Random(nodes));
        NodeSelection[] selections = [.. Enumerable.Range(0, Searches).Select(_ => new NodeSelection(ExternalId: IdOf(random.Next(1, nodes + 1))))];
        var began = Stopwatch.GetTimestamp();
        var found = selections.Sum(selection => admin.ListAllNodes(selection).Answer!.Items.Length);
        return found == Searches ? Stopwatch.GetElapsedTime(began).TotalNanoseconds / Searches : throw new InvalidOperationException("A search has failed.");
    }
}
