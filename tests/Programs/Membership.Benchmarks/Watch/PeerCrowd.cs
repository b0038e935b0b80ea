using System.Globalization;
using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.Benchmarks.Watch;

/// <summary>Networks whose members each follow their peers. The streams are spread over the replicas.</summary>
/// <param name="ports">The ports at which the replicas serve clients.</param>
/// <param name="leaderPort">The port that receives the changes.</param>
internal sealed class PeerCrowd(int[] ports, int leaderPort) : IAsyncDisposable
{
    private const int NodesInTransaction = 50;
    private const int OpenedAtOnce = 6;

    private readonly MembershipClient _admin = WatchProcess.Connect(leaderPort);
    private readonly List<List<NodeId>> _networks = [];
    private readonly Dictionary<NodeId, BarePeerStream> _streams = [];
    private NetworkId _lastNetwork;
    private TeamRules? _rules;
    private int _changes;

    /// <summary>The number of lists that streams have received after their first one.</summary>
    public int NewLists => _streams.Values.Sum(stream => stream.Lists - 1);

    public async Task AddNetworksAsync(int count, int size)
    {
        (await _admin.DeclareValueAsync(new(BarePeerStream.Value) { Readers = ValueAccess.Peers })).Require();
        for (var left = count; left > 0; left--)
        {
            List<NodeId> members = [(await _admin.RegisterNodeAsync(NewKey())).Require().Node];
            var network = (await _admin.CreateNetworkAsync(
                new() { Creator = members[0], Name = $"mesh-{_networks.Count}", Enterprise = true, JoinRule = JoinRule.Open }))
                .Require().Network;
            _lastNetwork = network;
            foreach (var part in Enumerable.Range(1, size - 1).Chunk(NodesInTransaction))
            {
                var transaction = new Transaction();
                foreach (var node in part.Select(_ => transaction.RegisterNode(NewKey()))) transaction.JoinNetwork(node, network).SetValue(node, BarePeerStream.Value, "192.0.2.1:1");
                (await _admin.RunTransactionAsync(transaction)).Require();
            }

            _networks.Add(await _admin.EnumerateNodesAsync(network).Select(member => member.Address.Node).ToListAsync());
        }
    }

    /// <summary>Divides the only network into teams, before its streams are open.</summary>
    public async Task FormTeamsAsync()
    {
        foreach (var part in _networks.Single().Chunk(NodesInTransaction))
        {
            var transaction = new Transaction();
            foreach (var node in part) transaction.SetMemberTags(_lastNetwork, node, [TeamRules.TagOf(node)]);
            (await _admin.RunTransactionAsync(transaction)).Require();
        }

        await SetRulesAsync(TeamRules.Apart);
    }

    /// <summary>Opens the missing streams, and returns when each has its list.</summary>
    /// <param name="atOnce">The number of streams that wait for their lists at the same time.</param>
    /// <param name="retriesMax">See <see cref="BarePeerStream.RetriesMax"/>.</param>
    public Task OpenAsync(int atOnce = OpenedAtOnce, int retriesMax = 0) => Parallel.ForEachAsync(
        _networks.SelectMany(members => members)
            .Where(node => !_streams.ContainsKey(node) && _streams.TryAdd(node, new() { AddsIds = _rules is not null, RetriesMax = retriesMax })).ToList(),
        new ParallelOptions { MaxDegreeOfParallelism = atOnce },
        async (node, _) => await _streams[node].OpenAsync(ports[node.Value % ports.Length], node));

    /// <summary>Closes the streams. Throws when one of them has ended earlier.</summary>
    public void Close()
    {
        foreach (var stream in _streams.Values)
        {
            stream.Arrivals.Check();
            stream.Dispose();
        }

        _streams.Clear();
    }

    /// <summary>Sets values of random members at a fixed rate.</summary>
    public Task<FanOut> ChangeAsync(int perSecond, TimeSpan length, Func<double> cpuSeconds) => FanOut.MeasureAsync(perSecond, length, SendAsync, cpuSeconds);

    /// <summary>Changes the rules of the teams, and waits for the new lists. Throws when a list is wrong.</summary>
    public async Task<FanOut> ChangeRulesAsync(TeamRules rules, Func<double> cpuSeconds)
    {
        // A hub keeps its peers, so it gets no page.
        var members = _networks.Single();
        var affected = members.Where(node => !TeamRules.IsHub(node)).Select(node => _streams[node].Arrivals);
        var change = await FanOut.MeasureAsync(1, TimeSpan.FromSeconds(1), async () => (await SetRulesAsync(rules), affected), cpuSeconds);
        var wrong = members.Count(node => _streams[node].IdSum != PeersOf(node, members).Sum(peer => (long)peer.Value));
        return wrong == 0 ? change : throw new InvalidOperationException($"{wrong} lists are wrong after a change of the rules.");
    }

    /// <summary>Kicks members of the only network at a fixed rate. Their own streams are closed first.</summary>
    public Task<FanOut> KickAsync(int perSecond, TimeSpan length, Func<double> cpuSeconds)
    {
        var members = _networks.Single();
        var targets = new Queue<NodeId>(members.Skip(TeamRules.Hubs).Shuffle().Take((int)Math.Ceiling(perSecond * length.TotalSeconds)));
        foreach (var node in targets)
        {
            members.Remove(node);
            _streams[node].Dispose();
            _streams.Remove(node);
        }

        return FanOut.MeasureAsync(perSecond, length, SendKickAsync, cpuSeconds);

        async Task<(ulong Revision, IEnumerable<Arrivals> Streams)> SendKickAsync()
        {
            var node = targets.Dequeue();
            var outcome = await _admin.KickMemberAsync(_lastNetwork, node);
            outcome.Require();
            return (outcome.Revision, PeersOf(node, members).Select(peer => _streams[peer].Arrivals));
        }
    }

    /// <summary>Returns the Raft term.</summary>
    public async Task<long> ReadTermAsync() => (await _admin.GetStatusAsync()).Require().Term;

    public ValueTask DisposeAsync()
    {
        foreach (var stream in _streams.Values) stream.Dispose();
        return _admin.DisposeAsync();
    }

    private static PublicKey NewKey()
    {
        using var key = NodeKey.Create(stackalloc byte[NodeKey.SeedBytes]);
        return key.PublicKey;
    }

    private async Task<(ulong Revision, IEnumerable<Arrivals> Streams)> SendAsync()
    {
        var members = _networks[Random.Shared.Next(_networks.Count)];
        var node = members[Random.Shared.Next(members.Count)];
        var outcome = await _admin.SetValueAsync(node, BarePeerStream.Value, string.Create(CultureInfo.InvariantCulture, $"192.0.2.2:{++_changes}"));
        outcome.Require();
        return (outcome.Revision, PeersOf(node, members).Select(peer => _streams[peer].Arrivals));
    }

    private async Task<ulong> SetRulesAsync(TeamRules rules)
    {
        _rules = rules;
        var outcome = await _admin.SetPeerRulesAsync(_lastNetwork, rules.ToPeerRules());
        outcome.Require();
        return outcome.Revision;
    }

    private IEnumerable<NodeId> PeersOf(NodeId node, List<NodeId> members) => members.Where(member => _rules?.Connects(node, member) ?? member != node);
}
