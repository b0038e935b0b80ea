namespace Membership.Benchmarks.State;

/// <summary>A state with a million memberships: 20 000 nodes that are all members of 50 networks.</summary>
internal sealed class Memberships
{
    public const int NodeCount = 20_000;
    public const int NetworkCount = 50;

    private readonly Random _random = new(1);

    /// <summary>Creates nodes and networks. At first only the owners are members.</summary>
    public Memberships()
    {
        var first = Sample.Register(NodeCount).Value;
        Nodes = [.. Enumerable.Range(0, NodeCount).Select(i => new NodeId(first + (uint)i))];
        Networks = [.. Enumerable.Range(0, NetworkCount).Select(i => Sample.Create(Nodes[i], $"n{i}"))];
    }

    public SampleState Sample { get; } = new();

    public IReadOnlyList<NodeId> Nodes { get; }

    public IReadOnlyList<NetworkId> Networks { get; }

    /// <summary>The number of memberships that <see cref="JoinAll"/> adds.</summary>
    public static long JoinCount => NetworkCount * (NodeCount - 1L);

    /// <summary>Creates a state with all memberships.</summary>
    public static Memberships Make()
    {
        var memberships = new Memberships();
        memberships.JoinAll();
        return memberships;
    }

    /// <summary>Makes every node a member of every network.</summary>
    /// <returns>The time that applying took.</returns>
    public TimeSpan JoinAll() => Sample.Apply(
        from network in Networks.Index()
        from node in Nodes.Index()
        where node.Index != network.Index
        select (Mutation)new JoinNetwork(node.Item, network.Item));

    /// <summary>Returns mutations in which random members other than owners leave, each once, and then all join again.</summary>
    public (List<Mutation> Leaves, List<Mutation> Joins) LeaveAndJoin(int count)
    {
        var pairs = Enumerable.Range(0, count)
            .Select(_ => (Node: Nodes[_random.Next(NetworkCount, NodeCount)], Network: Networks[_random.Next(NetworkCount)]))
            .Distinct()
            .ToList();
        return (
            pairs.ConvertAll(pair => (Mutation)new LeaveNetwork(pair.Node, pair.Network)),
            pairs.ConvertAll(pair => (Mutation)new JoinNetwork(pair.Node, pair.Network)));
    }
}
