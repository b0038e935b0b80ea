using Membership.Client;

namespace Membership.Benchmarks.Real;

/// <summary>The data of all systems: nodes with leases, each of them in ten networks. The nodes have numbers from 1, and node 0 owns all networks.</summary>
internal sealed record Fleet(int Nodes, int Networks)
{
    /// <summary>The number of networks of a node at the beginning.</summary>
    public const int NetworksOfNode = 10;

    /// <summary>Longer than any benchmark, so no lease expires.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromHours(24);

    // Each node takes twelve steps, and a transaction has at most 1 000.
    private const int NodesInTransaction = 80;

    /// <summary>The main load, with a million memberships.</summary>
    public static Fleet Main { get; } = new(100_000, 1_000);

    /// <summary>One node for each caller.</summary>
    public static Fleet Small { get; } = new(RealLoad.Clients, 256);

    /// <summary>The distance between the ids of a node's networks.</summary>
    public int Stride => Networks / (NetworksOfNode + 1);

    public static NodeId IdOf(int node) => new((uint)node + 1);

    /// <summary>Returns one of the networks of a node. The index <see cref="NetworksOfNode"/> gives the network that it joins and leaves.</summary>
    public NetworkId NetworkOf(int node, int index) => new((ushort)(1 + ((node + (index * Stride)) % Networks)));

    /// <summary>Fills a new cluster as an admin.</summary>
    public async Task<bool> SeedAsync(IMembership membership)
    {
        var owner = (await membership.RegisterNodeAsync(PublicKeyOf(0))).Require().Node;
        await Parallel.ForAsync(1, Networks + 1, new ParallelOptions { MaxDegreeOfParallelism = RealLoad.Clients }, async (number, cancel) =>
            (await membership.CreateNetworkAsync(
                new() { Creator = owner, Name = $"net-{number}", Enterprise = true, JoinRule = JoinRule.Open }, cancel)).Require());

        // The transactions run one after another, so that the ids follow the numbers. The next one is prepared meanwhile.
        Task running = Task.CompletedTask;
        foreach (var nodes in Enumerable.Range(1, Nodes).Chunk(NodesInTransaction))
        {
            var transaction = Enrol(nodes);
            await running;
            running = RunAsync(transaction);
        }

        await running;
        return true;

        async Task RunAsync(Transaction transaction) => (await membership.RunTransactionAsync(transaction)).Require();
    }

    private static PublicKey PublicKeyOf(int node)
    {
        using var key = NodeClient.KeyOf(node);
        return key.PublicKey;
    }

    private Transaction Enrol(int[] nodes)
    {
        var transaction = new Transaction();
        foreach (var node in nodes)
        {
            var id = transaction.RegisterNewNode(PublicKeyOf(node));
            transaction.SetNodeEphemeral(id, Lease);
            for (var index = 0; index < NetworksOfNode; index++) transaction.JoinNetwork(id, NetworkOf(node, index));
        }

        return transaction;
    }
}
