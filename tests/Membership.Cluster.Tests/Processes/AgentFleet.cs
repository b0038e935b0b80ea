using System.Collections.Concurrent;
using System.Text.Json;
using Membership.Client;
using Membership.Queries;
using Xunit;

namespace Membership.Cluster.Tests.Processes;

/// <summary>
/// A network's machines, in a process of <c>Membership.UpgradeHost</c>. Each view that they report is checked for a lost node, address or peer.
/// </summary>
internal sealed class AgentFleet(ProcessCluster cluster, string[] hosts, IMembership admin, NetworkId network, NodeId owner) : IAsyncDisposable
{
    private readonly Dictionary<string, string> _joinKeys = [];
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

    /// <summary>Starts a new machine, without waiting for its enrolment.</summary>
    public void Add(string joinKey)
    {
        var name = $"machine-{_joinKeys.Count}";
        _joinKeys.Add(name, joinKey);
        _process!.WriteLine($"start {name} {joinKey}");
    }

    /// <summary>Kicks the oldest member. Its agent keeps trying to enrol.</summary>
    public async Task KickAsync()
    {
        var name = Members.First();
        var node = _kicked[name] = _nodes[name];
        (await admin.KickMemberAsync(network, new(node))).Require();
    }

    /// <summary>Has each machine publish a new value, and waits until all members are current and see exactly the others, with those values.</summary>
    public async Task AssertConnectedAsync(string step)
    {
        _process!.WriteLine($"round {++_round}");
        (await admin.SetValueAsync(owner, "endpoint", $"{_round}")).Require();
        await Wait.ForAsync(
            () => Task.FromResult(FindLaggard()), laggard => laggard is null || !_violations.IsEmpty, $"the fleet after {step}", () => cluster.Logs);
        Assert.True(_violations.IsEmpty, $"After {step}:\n{string.Join('\n', _violations)}");
        Assert.Distinct(Members.Select(name => _views[name].Address).OfType<string>());
        var registered = await admin.EnumerateNodesAsync(network).Where(member => member.Node != owner).Select(member => member.Node.Value).ToListAsync();
        Assert.Equal(Members.Select(name => _nodes[name]).Order(), registered.Order());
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

    private string? FindLaggard()
    {
        if (_joinKeys.Keys.FirstOrDefault(name => !_views.ContainsKey(name)) is { } silent) return $"no report from {silent}";
        var nodes = Members.Select(name => _views[name].Node ?? 0).Append(owner.Value).ToHashSet();
        return _views.Values.FirstOrDefault(view => !IsSettled(view)) is { } laggard ? JsonSerializer.Serialize(laggard) : null;

        bool IsSettled(View view) => _kicked.ContainsKey(view.Name)
            ? view.Peers is []
            : view is { IsCurrent: true, Failure: null, Node: { } own } && view.Round == _round && nodes.SetEquals([own, .. view.Peers]);
    }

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
            if ((before.Address ?? view.Address) != view.Address) _violations.Enqueue($"{view.Name} moved from {before.Address} to '{view.Address}'");
            var lost = before.Peers.Except(view.Peers).Except(_kicked.Values).ToList();
            if (lost.Count > 0) _violations.Enqueue($"{view.Name} dropped the members {string.Join(", ", lost)}");
        }

        _views[view.Name] = view;
    }

    /// <summary>A machine's report. <c>Round</c> is the oldest round among the values of its peers.</summary>
    private sealed record View(string Name, uint? Node, string? Address, bool IsCurrent, string? Failure, int Round, uint[] Peers);
}
