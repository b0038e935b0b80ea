namespace Membership.Cluster.Tests.Faults.Histories;

/// <summary>The objects that the clients of a run use.</summary>
/// <param name="Networks">Enterprise networks that every node can join, each with its creator, who is the first owner.</param>
/// <param name="Nodes">Nodes that join and leave the networks, including the creators.</param>
/// <param name="RotatingNodes">Nodes whose keys are rotated. They sign nothing.</param>
internal sealed record Workload(IReadOnlyDictionary<uint, uint> Networks, IReadOnlyList<uint> Nodes, IReadOnlyList<uint> RotatingNodes)
{
    /// <summary>The network that needs a token to join. Only its members and admins may know its members. The other networks are open.</summary>
    public const uint TokenNetwork = 1;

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
        return random.Next(24) switch
        {
            < 4 => new(Command.ListMembers, network),
            4 => new(Command.GetPolicy, network),
            5 or 6 => new(Command.GetRole, network, node),
            < 11 => DrawTransaction(random, network, node, actor),
            _ => DrawChange(random, network, node, actor),
        };
    }

    /// <summary>Returns reads that together show every object.</summary>
    public IEnumerable<Request> ReadAll() =>
    [
        .. Networks.Keys.SelectMany(network => new Request[] { new(Command.ListMembers, network), new(Command.GetPolicy, network) }),
        .. RotatingNodes.Select(node => new Request(Command.GetKeyVersion, 0, node)),
    ];

    private static Request DrawChange(Random random, uint network, uint node, uint actor) => random.Next(13) switch
    {
        // A node can join and leave only for itself.
        < 4 => new(Command.Join, network, node, actor == 0 ? 0 : node),
        4 or 5 => new(Command.Leave, network, node, actor == 0 ? 0 : node),
        6 => new(Command.Kick, network, node, actor),
        7 => new(Command.Promote, network, node, actor),
        8 => new(Command.Demote, network, node, actor),
        9 => new(Command.Transfer, network, node, actor),
        10 or 11 => new(Command.SetTags, network, node, actor, $"t{random.Next(1000)}"),
        _ when random.Next(3) == 0 => new(Command.SetMaxMembers, network, 0, actor, $"{random.Next(3, 9)}"),
        _ => new(Command.SetDescription, network, 0, actor, $"d{random.Next(1000)}"),
    };

    // The first steps mostly succeed and show in every list of members. The last step is often rejected, so that they must be undone.
    private Request DrawTransaction(Random random, uint network, uint node, uint actor)
    {
        var joins = actor == 0 && random.Next(3) == 0;
        List<Request> steps = joins ? [new(Command.Join, network, node)] : [];
        steps.Add(new(Command.SetTags, network, node, actor, $"t{random.Next(1000)}"));
        var last = DrawChange(random, network, Pick(Nodes, random), actor);
        steps.Add(last.Actor == actor ? last : last with { Node = actor, Actor = actor });
        (uint, bool)[] conditions = [(node, !joins), (Pick(Nodes, random), random.Next(4) > 0)];
        return new(Command.Transaction, network, Actor: actor) { Steps = steps, Conditions = conditions[..random.Next(3)] };
    }

    private static uint Pick(IReadOnlyList<uint> from, Random random) => from[random.Next(from.Count)];
}
