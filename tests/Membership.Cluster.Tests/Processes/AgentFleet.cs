using System.Collections.Concurrent;
using System.Text.Json;
using Membership.Client;
using Membership.Queries;
using Xunit;

namespace Membership.Cluster.Tests.Processes;

/// <summary>
/// The machines of several networks, in a process of <c>Membership.UpgradeHost</c>. Each view that they report is checked for a lost node, address or peer.
/// </summary>
internal sealed class AgentFleet(ProcessCluster cluster, string[] hosts, IMembership admin, NodeId owner) : IAsyncDisposable
{
    private readonly Dictionary<string, string> _joinKeys = [];
    private readonly ConcurrentDictionary<string, NetworkId[]> _networks = [];
    private readonly ConcurrentDictionary<string, View> _views = [];
    private readonly ConcurrentDictionary<string, uint> _nodes = [];
    private readonly ConcurrentDictionary<string, uint> _kicked = [];
    private readonly ConcurrentQueue<string> _violations = [];
    private ChildProcess? _process;
    private Task _reading = Task.CompletedTask;
    private int _round;

    private IEnumerable<string> Members => _joinKeys.Keys.Where(name => !_kicked.ContainsKey(name));

    /// <summary>Runs the machines in another program, with their keys and saved states.</summary>
    public async Task RunAsync(string program)
    {
        await StopAsync();
        _process = ChildProcess.Start([program, "agents", cluster.Folder, .. hosts], endsWithInput: true);
        _reading = _process.AskAsync(null, Observe);
        foreach (var (name, joinKey) in _joinKeys) _process.WriteLine($"start {name} {joinKey}");
    }

    /// <summary>Starts a new machine, without waiting for its enrolment. Returns its name.</summary>
    public string Add(NetworkId network, string joinKey)
    {
        var name = $"machine-{_joinKeys.Count}";
        _networks[name] = [network];
        _joinKeys.Add(name, joinKey);
        _process!.WriteLine($"start {name} {joinKey}");
        return name;
    }

    /// <summary>Adds an enrolled machine to a second network, and waits for its address there.</summary>
    public async Task AddToAsync(NetworkId network, string name)
    {
        _networks[name] = [.. _networks[name], network];
        (await admin.SetMemberAsync(network, new(_nodes[name]), Role.Member)).Require();
        await Wait.ForAsync(() => Task.FromResult(_views[name]), view => view.Addresses.ContainsKey(network.Value), $"the second address of {name}");
    }

    /// <summary>Kicks the oldest member that has no part in a collision of addresses. Its agent keeps trying to enrol.</summary>
    public async Task KickAsync()
    {
        var holders = _views.Values.SelectMany(view => view.Addresses.Values).CountBy(address => address).ToDictionary();
        var name = Members.First(name => _networks[name] is [_] && _views[name].Addresses.Values.All(address => holders.GetValueOrDefault(address) <= 1));
        var node = _kicked[name] = _nodes[name];
        (await admin.KickMemberAsync(_networks[name][0], new(node))).Require();
    }

    /// <summary>Whether a machine has been sent one address for two machines.</summary>
    public bool SeesAnAddressTwice(string name)
    {
        var view = _views[name];
        return view.PeerAddresses.Concat(view.Addresses.Values.Distinct()).CountBy(address => address).Any(address => address.Value > 1);
    }

    /// <summary>Checks that the member lists show the addresses that the machines use.</summary>
    public async Task AssertListedAddressesAsync()
    {
        var used = Members.SelectMany(name => _views[name].Addresses.Select(own => (Network: own.Key, Node: _nodes[name], Address: own.Value)));
        foreach (var network in used.GroupBy(own => own.Network))
        {
            var listed = await admin.EnumerateNodesAsync(new NetworkId(network.Key)).ToDictionaryAsync(member => member.Node.Value, member => member.IpAddress);
            Assert.All(network, own => Assert.Equal(own.Address, listed[own.Node]));
        }
    }

    /// <summary>Has each machine publish a new value, and waits until all members are current and see exactly the others, with those values.</summary>
    public async Task AssertConnectedAsync(string step)
    {
        _process!.WriteLine($"round {++_round}");
        (await admin.SetValueAsync(owner, "endpoint", $"{_round}")).Require();
        await Wait.ForAsync(
            () => Task.FromResult(FindLaggard()), laggard => laggard is null || !_violations.IsEmpty, $"the fleet after {step}", () => cluster.Logs);
        Assert.True(_violations.IsEmpty, $"After {step}:\n{string.Join('\n', _violations)}");
        foreach (var network in _networks.Values.SelectMany(networks => networks).Distinct())
        {
            Assert.Distinct(MembersOf(network).Select(name => _views[name].Addresses.GetValueOrDefault(network.Value)).OfType<string>());
            var registered = await admin.EnumerateNodesAsync(network).Where(member => member.Node != owner).Select(member => member.Node.Value).ToListAsync();
            Assert.Equal(MembersOf(network).Select(name => _nodes[name]).Order(), registered.Order());
        }
    }

    /// <summary>Waits until every member has renewed its lease.</summary>
    public Task WaitForRenewalsAsync() => Wait.ForAsync(
        async () => await admin.EnumerateNodesAsync(NodeSelection.All).Where(node => node.RenewedAt is not null).Select(node => node.Node.Value).ToListAsync(),
        renewed => Members.All(name => renewed.Contains(_nodes[name])),
        "every lease to be renewed");

    public async Task StopAsync()
    {
        if (_process is null) return;
        await _process.DisposeAsync();
        await _reading;
        Assert.True(await _process.Exit == 0, _process.Log);
        Assert.Empty(_violations);
    }

    public async ValueTask DisposeAsync() => await (_process?.KillAsync() ?? Task.CompletedTask);

    private IEnumerable<string> MembersOf(NetworkId network) => Members.Where(name => _networks[name].Contains(network));

    private string? FindLaggard()
    {
        if (_joinKeys.Keys.FirstOrDefault(name => !_views.ContainsKey(name)) is { } silent) return $"no report from {silent}";
        return _views.Values.FirstOrDefault(view => !IsSettled(view)) is { } laggard ? JsonSerializer.Serialize(laggard) : null;
    }

    private bool IsSettled(View view)
    {
        if (_kicked.ContainsKey(view.Name)) return view.Peers is [];
        if (view is not { IsCurrent: true, Node: { } own } || view.Round != _round) return false;
        var missing = _networks[view.Name].SelectMany(MembersOf).Select(name => _views[name].Node ?? 0).Append(owner.Value).ToHashSet();
        if (!missing.IsSupersetOf(view.Peers)) return false;
        missing.ExceptWith([own, .. view.Peers]);
        return _networks[view.Name] is [_] ? view.Failure is null && missing.Count == 0 : missing.All(peer => HasTakenAddress(peer, view));
    }

    // A machine in two networks is not sent a peer whose address it already uses for itself or for another peer.
    private bool HasTakenAddress(uint peer, View view) =>
        _views.Values.Where(other => other.Node == peer).SelectMany(other => other.Addresses.Values)
            .Intersect(view.PeerAddresses.Concat(view.Addresses.Values)).Any();

    // No line is an answer, so the process is read to its end.
    private bool Observe(string line)
    {
        if (line.StartsWith('{')) Check(JsonSerializer.Deserialize<View>(line)!);
        else _violations.Enqueue(line);
        return false;
    }

    private void Check(View view)
    {
        var before = _views.GetValueOrDefault(view.Name, view);
        if (!_kicked.ContainsKey(view.Name))
        {
            if ((view.Node ?? before.Node) is { } node && _nodes.GetOrAdd(view.Name, node) != view.Node)
                _violations.Enqueue($"{view.Name} changed from node {_nodes[view.Name]} to '{view.Node}'");
            foreach (var (network, address) in before.Addresses.Except(view.Addresses)) _violations.Enqueue($"{view.Name} lost {address} in network {network}");
            var lost = before.Peers.Except(view.Peers).Except(_kicked.Values).ToList();
            if (lost.Count > 0 && _networks[view.Name] is [_]) _violations.Enqueue($"{view.Name} dropped the members {string.Join(", ", lost)}");
        }

        _views[view.Name] = view;
    }

    /// <summary>A machine's report. <c>Round</c> is the oldest round among the values of its peers.</summary>
    private sealed record View(
        string Name, uint? Node, Dictionary<ushort, string> Addresses, bool IsCurrent, string? Failure, int Round, uint[] Peers, string[] PeerAddresses);
}
