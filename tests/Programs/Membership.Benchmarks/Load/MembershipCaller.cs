namespace Membership.Benchmarks.Load;

/// <summary>One client of a load. It owns a node, so it knows which operations change something.</summary>
internal sealed class MembershipCaller(NodeId node, int networks)
{
    private const int JoinedMax = 8;

    // Without a seed, because a seeded generator is ten times larger and there are a thousand callers.
    private readonly Random _random = new();
    private readonly List<NetworkId> _joined = [];
    private readonly HashSet<NetworkId> _inDoubt = [];
    private int _tags;

    /// <summary>Joins, leaves or changes tags. Returns null for a success.</summary>
    public ValueTask<string?> MutateAsync(IMembershipTarget target)
    {
        if (_joined.Count == 0 || (_joined.Count < JoinedMax && _random.Next(3) == 0)) return JoinAsync(target);
        var place = _random.Next(_joined.Count);
        if (_random.Next(2) == 0) return LeaveAsync(target, place);
        return target.SetTagsAsync(node, _joined[place], $"t{++_tags}");
    }

    private async ValueTask<string?> JoinAsync(IMembershipTarget target)
    {
        var network = AnyNetwork();
        while (_joined.Contains(network) || _inDoubt.Contains(network)) network = AnyNetwork();
        var failure = await target.JoinAsync(node, network);
        if (failure is null) _joined.Add(network);
        else Doubt(network);
        return failure;
    }

    private async ValueTask<string?> LeaveAsync(IMembershipTarget target, int place)
    {
        var network = _joined[place];
        _joined.RemoveAt(place);
        var failure = await target.LeaveAsync(node, network);
        if (failure is not null) Doubt(network);
        return failure;
    }

    // The outcome is unknown, so the network is avoided until too many networks are.
    private void Doubt(NetworkId network)
    {
        _inDoubt.Add(network);
        if (_inDoubt.Count > networks / 2) _inDoubt.Clear();
    }

    private NetworkId AnyNetwork() => new((ushort)(1 + _random.Next(networks)));
}

/// <summary>Performs the operations of a load. Each method returns null for a success, or an error message.</summary>
internal interface IMembershipTarget
{
    ValueTask<string?> JoinAsync(NodeId node, NetworkId network);

    ValueTask<string?> LeaveAsync(NodeId node, NetworkId network);

    ValueTask<string?> SetTagsAsync(NodeId node, NetworkId network, string tag);
}

/// <summary>The clients of a process. They are kept between runs, because each client remembers the networks of its node.</summary>
internal sealed class CallerPool
{
    private readonly List<MembershipCaller> _callers = [];

    /// <summary>Performs a run.</summary>
    /// <param name="order">The settings of the run.</param>
    /// <param name="targetOf">Returns the target for the client with the given index.</param>
    public Task<LoadResult> RunAsync(LoadOrder order, Func<int, IMembershipTarget> targetOf)
    {
        while (_callers.Count < order.Clients) _callers.Add(new(new(order.FirstNode + (uint)_callers.Count), order.Networks));
        var clients = new List<Func<ValueTask<string?>>>();
        for (var i = 0; i < order.Clients; i++)
        {
            var (caller, target) = (_callers[i], targetOf(i));
            clients.Add(() => caller.MutateAsync(target));
        }

        return ClosedLoop.RunAsync(clients, TimeSpan.FromSeconds(order.Seconds));
    }
}
