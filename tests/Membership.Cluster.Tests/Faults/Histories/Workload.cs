namespace Membership.Cluster.Tests.Faults.Histories;

/// <summary>The objects that the clients of a run use.</summary>
/// <param name="Networks">Enterprise networks that every node can join, each with its creator, who is the first owner.</param>
/// <param name="Nodes">Nodes that join and leave the networks, including the creators.</param>
/// <param name="RotatingNodes">Nodes whose keys are rotated. They sign nothing.</param>
internal sealed record Workload(IReadOnlyDictionary<uint, uint> Networks, IReadOnlyList<uint> Nodes, IReadOnlyList<uint> RotatingNodes)
{
    /// <summary>Returns an object as it is before the first request.</summary>
    public ISequentialObject Initial((uint Network, uint Node) subject) =>
        subject.Network > 0 ? NetworkModel.New(Networks[subject.Network]) : KeyModel.New;

    /// <summary>Returns a random request that competes with others for the same networks, nodes and keys.</summary>
    public Request Draw(Random random)
    {
        if (random.Next(8) == 0)
            return new(random.Next(3) == 0 ? Command.GetKeyVersion : Command.RotateKey, 0, Pick(RotatingNodes, random));
        var network = Pick([.. Networks.Keys], random);
        var node = Pick(Nodes, random);
        var actor = random.Next(2) == 0 ? 0 : Pick(Nodes, random);
        return random.Next(20) switch
        {
            < 4 => new(Command.ListMembers, network),
            4 => new(Command.GetPolicy, network),
            5 or 6 => new(Command.GetRole, network, node),
            // A node can join and leave only for itself.
            < 11 => new(Command.Join, network, node, actor == 0 ? 0 : node),
            11 or 12 => new(Command.Leave, network, node, actor == 0 ? 0 : node),
            13 => new(Command.Kick, network, node, actor),
            14 => new(Command.Promote, network, node, actor),
            15 => new(Command.Demote, network, node, actor),
            16 => new(Command.Transfer, network, node, actor),
            17 or 18 => new(Command.SetTags, network, node, actor, $"t{random.Next(1000)}"),
            _ when random.Next(3) == 0 => new(Command.SetMaxMembers, network, 0, actor, $"{random.Next(3, 9)}"),
            _ => new(Command.SetDescription, network, 0, actor, $"d{random.Next(1000)}"),
        };
    }

    /// <summary>Returns reads that together show every object.</summary>
    public IEnumerable<Request> ReadAll() =>
    [
        .. Networks.Keys.SelectMany(network => new Request[] { new(Command.ListMembers, network), new(Command.GetPolicy, network) }),
        .. RotatingNodes.Select(node => new Request(Command.GetKeyVersion, 0, node)),
    ];

    private static uint Pick(IReadOnlyList<uint> from, Random random) => from[random.Next(from.Count)];
}
