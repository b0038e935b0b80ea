using System.Diagnostics;
using System.Net;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;
using Membership.Client;
using Membership.Collections;
using Membership.Protocol.Tokens;
using Membership.Queries;
using Membership.Registry;
using Membership.Replication;
using Membership.Replication.Storage;
using Membership.Replication.Transport;
using Membership.State;

namespace Membership.Benchmarks.State;

/// <summary>Measures the heap of the index of external ids, and the time of a search among a thousand nodes and among a million, in turns.</summary>
internal static class ExternalIdBenchmark
{
    private const int Few = 1_000, Many = 1_000_000, Searches = 50_000, WarmUpRounds = 2, Rounds = 9;

    public static async Task RunAsync()
    {
        MeasureIndex();
        var root = Directory.CreateTempSubdirectory("membership-search-");
        using var secret = new ClusterSecret(new byte[ClusterSecret.Bytes]);
        await using (MembershipReplica few = await StartAsync(root, Few), many = await StartAsync(root, Many))
        {
            await CompareAsync("external_id_search_ratio", few, many, replica =>
            {
                var membership = new RegistryHandlers(replica, new(), secret).CreateClient();
                return selection => membership.EnumerateNodesAsync(selection).CountAsync();
            });

            // Without the work of a request, the time is that of the misses in the processor's cache.
            await CompareAsync("external_id_search_ratio_in_state", few, many, replica =>
            {
                var admin = new Viewer(replica.State, Actor.Admin());
                return selection => new(admin.ListAllNodes(selection).Answer!.Items.Length);
            });
        }

        root.Delete(recursive: true);
    }

    private static string IdOf(int node) => $"00u{node * 0x9E37_79B9L:X16}";

    private static void MeasureIndex()
    {
        var (index, mark, before) = (OrderedMap<ExternalIdKey, Present>.Empty, new EditMark(), GC.GetTotalMemory(forceFullCollection: true));
        for (var node = 1; node <= Many; node++) index = index.Set(ExternalIdKey.Of(IdOf(node), new((uint)node)), default, mark);
        var bytes = GC.GetTotalMemory(forceFullCollection: true) - before;
        new Figure("bytes_per_indexed_external_id", "bytes").Print((double)bytes / index.Count);
    }

    // The replica starts from snapshots, because a million proposals would take minutes. Its log begins at the snapshot before the newest.
    private static async Task<MembershipReplica> StartAsync(DirectoryInfo root, int nodes)
    {
        var options = new MembershipReplicaOptions
        {
            ClusterId = ReplicaPlan.ClusterId,
            ReplicaId = "a",
            DataFolder = Path.Combine(root.FullName, $"{nodes}"),
            Bootstrap = true,
            Replicas = { new("a", new IPEndPoint(IPAddress.Loopback, 1)) },
            Peers = new() { Network = new NoNetwork() },
        };
        await using (var founder = new MembershipReplica(options)) await founder.StartAsync();
        using (var snapshots = new SnapshotStore(Path.Combine(options.DataFolder, "snapshots"), options.ClusterId))
        {
            var sample = new SampleState();
            sample.Register(nodes);
            await snapshots.WriteAsync(sample.State);
            sample.Apply(Enumerable.Range(1, nodes).Select(node => new SetExternalId(new((uint)node), IdOf(node))));
            await snapshots.WriteAsync(sample.State);
        }

        var replica = new MembershipReplica(options);
        await replica.StartAsync();
        return replica;
    }

    private static async Task CompareAsync(
        string figure, MembershipReplica few, MembershipReplica many, Func<MembershipReplica, Func<NodeSelection, ValueTask<int>>> searchIn)
    {
        var (inFew, inMany) = (searchIn(few), searchIn(many));
        List<(double Few, double Many)> rounds = [];
        for (var i = 0; i < WarmUpRounds + Rounds; i++) rounds.Add((await TimeAsync(inFew, Few), await TimeAsync(inMany, Many)));
        rounds.RemoveRange(0, WarmUpRounds);
        Console.WriteLine($"ns for a search among {Few} nodes: {new Spread(rounds.Select(round => round.Few)).ToText()}");
        Console.WriteLine($"ns for a search among {Many} nodes: {new Spread(rounds.Select(round => round.Many)).ToText()}");
        new Figure(figure, "x").Print(new Spread(rounds.Select(round => round.Many / round.Few)));
    }

    // Each search is for a random node, so the large state does not stay in the processor's cache.
    private static async Task<double> TimeAsync(Func<NodeSelection, ValueTask<int>> search, int nodes)
    {
        NodeSelection[] selections = [.. Enumerable.Range(0, Searches).Select(_ => new NodeSelection(ExternalId: IdOf(Random.Shared.Next(1, nodes + 1))))];
        var began = Stopwatch.GetTimestamp();
        foreach (var selection in selections)
        {
            if (await search(selection) != 1) throw new InvalidOperationException("A search has not found its node.");
        }

        return Stopwatch.GetElapsedTime(began).TotalNanoseconds / Searches;
    }
}
