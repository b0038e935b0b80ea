using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.State;

/// <summary>Measures the heap growth per membership and per value, with a million of each. Nodes and sessions exist before.</summary>
internal static class BytesBenchmark
{
    private static readonly Figure Result = new("bytes_per_membership", "bytes", "<=250");

    public static async Task<int> RunAsync()
    {
        MeasureMemberships();
        MeasureValues("bytes_per_value", isUnique: false);
        MeasureValues("bytes_per_unique_value", isUnique: true);
        await ExternalIdBenchmark.RunAsync();
        return 0;
    }

    // Each node has four values of 16 bytes. The figure includes the trail of their events.
    private static void MeasureValues(string figure, bool isUnique)
    {
        const int Nodes = 250_000, ContentBytes = 16;
        string[] names = ["address", "hostname", "last-seen", "version"];
        var sample = new SampleState();
        sample.Register(Nodes);
        sample.Apply(names.Select(name => new DeclareValue(new(name) { Unique = isUnique })));
        var before = GC.GetTotalMemory(forceFullCollection: true);
        sample.Apply(from name in names from node in Enumerable.Range(1, Nodes) select new SetValue(new NodeId((uint)node), name, $"{node * 0x9E37_79B9L:x16}"));
        var after = GC.GetTotalMemory(forceFullCollection: true);
        new Figure(figure, "bytes", isUnique ? null : "<=100").Print(((double)(after - before) / (Nodes * names.Length)) - ContentBytes);
        GC.KeepAlive(sample);
    }

    private static void MeasureMemberships()
    {
        var memberships = new Memberships();
        var before = GC.GetTotalMemory(forceFullCollection: true);
        memberships.JoinAll();

        // Members that left and joined again are stored as in a long-running cluster, not as after the first fill.
        var (leaves, joins) = memberships.LeaveAndJoin((int)Memberships.JoinCount / 4);
        memberships.Sample.Apply(leaves);
        memberships.Sample.Apply(joins);
        (leaves, joins) = ([], []);
        var after = GC.GetTotalMemory(forceFullCollection: true);
        Console.WriteLine($"{Memberships.JoinCount} memberships, {after - before:N0} more bytes of heap");
        Result.Print((double)(after - before) / Memberships.JoinCount);
        GC.KeepAlive(memberships);
    }
}
