using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.BadDay;

/// <summary>The machines of one network, and all that happens to them. One task at a time calls its methods.</summary>
internal sealed class Fleet(Site site, Ledger ledger, Random random)
{
    /// <summary>The lease of an ephemeral machine.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(40);

    private static readonly TimeSpan KickedStay = TimeSpan.FromSeconds(15);

    // The agent gives up a silent stream after 25 s.
    private static readonly TimeSpan StreamSilenceMax = TimeSpan.FromSeconds(25);

    private readonly List<RecordedMachine> _running = [];
    private readonly List<RecordedMachine> _kicked = [];
    private readonly List<Task> _pending = [];
    private (NetworkId Id, NodeId Owner) _network;
    private (string Permanent, string Ephemeral) _keys;
    private int _started;
    private volatile bool _isDayOver;

    /// <summary>The numbers of the events so far.</summary>
    public SortedDictionary<string, int> Events { get; } = new(StringComparer.Ordinal);

    public async Task StartAsync(int machines)
    {
        using var key = NodeKey.Create(new byte[NodeKey.SeedBytes]);
        var owner = (await site.Admin.RegisterNodeAsync(key.PublicKey)).Require().Node;
        _network = ((await site.Admin.CreateNetworkAsync(new() { Creator = owner, Name = "fleet", Enterprise = true, JoinRule = JoinRule.Invite })).Require()
            .Network, owner);
        _keys = (await CreateKeyAsync(lease: null), await CreateKeyAsync(Lease));
        for (var i = 0; i < machines; i++) Add();
    }

    public void MoveOne()
    {
        Pick().Move();
        Count("new endpoints");
    }

    /// <summary>Kicks a machine, switches an ephemeral one off for good, or reboots one. A new machine replaces each that goes.</summary>
    public async Task ChangeOneAsync(bool mayLetLeasesEnd)
    {
        var (machine, choice) = (Pick(), random.Next(3));
        if (machine.Node == 0) return;
        if (choice == 0)
        {
            await machine.DisposeAsync();
            machine.Start();
            Count("reboots");
            return;
        }

        _running.Remove(machine);
        var departure = ledger.Expect(machine.Node);
        if (choice == 1 && machine.JoinKey == _keys.Ephemeral && mayLetLeasesEnd)
        {
            await machine.DisposeAsync();
            Count("ended leases");
        }
        else
        {
            _pending.Add(KickAsync(machine, departure));
            _kicked.Add(machine);
            Count("kicks");
        }

        Add();
    }

    /// <summary>Counts the machines that have not both renewed and received a change since this time.</summary>
    public int CountUnserved(TimeSpan since) => _running.Count(machine => machine.CreatedAt < since && !machine.IsServedSince(since));

    /// <summary>Retires each kicked machine as soon as it has dropped its peers.</summary>
    public void EndDay() => _isDayOver = true;

    /// <summary>Returns the first difference between the machines and the state; null for none.</summary>
    public async Task<string?> FindDifferenceAsync()
    {
        await Task.WhenAll(_pending);
        var selection = new Queries.PeerSelection(_network.Owner) { Values = ["wireguard.key", "wireguard.endpoint"] };
        var state = (await site.Admin.GetPeersAsync(selection)).Require()
            .ToDictionary(peer => peer.Node.Value, peer => $"PublicKey = {peer.ValueOf("wireguard.key")}\nEndpoint = {peer.ValueOf("wireguard.endpoint")}\n");
        if (state.Count != _running.Count) return $"The network has {state.Count} machines, and {_running.Count} run.";
        if (_kicked.Find(machine => machine.PeerCount > 0) is { } kicked) return $"The kicked node {kicked.Node} still has peers.";
        foreach (var machine in _running)
        {
            if (state.GetValueOrDefault(machine.Node) != $"PublicKey = {machine.Tunnel.Key}\nEndpoint = {machine.Tunnel.Endpoint}\n")
                return $"The state lacks the tunnel of node {machine.Node}.";

            // The owner is a peer without a tunnel.
            if (machine.PeerCount != state.Count) return $"Node {machine.Node} has {machine.PeerCount} peers instead of {state.Count}.";
            var wrong = state.FirstOrDefault(peer =>
                peer.Key != machine.Node && machine.ConfigOf(peer.Key)?.Contains(peer.Value, StringComparison.Ordinal) != true);
            if (wrong.Key != 0) return $"Node {machine.Node} has another configuration for node {wrong.Key} than the state.";
        }

        return null;
    }

    private RecordedMachine Pick() => _running[random.Next(_running.Count)];

    private void Count(string name) => Events[name] = Events.GetValueOrDefault(name) + 1;

    // Every third machine is ephemeral. Of ten clocks, one is two minutes ahead and one as much behind.
    private void Add()
    {
        var error = TimeSpan.FromMinutes((++_started % 10) switch { 1 => 2, 2 => -2, _ => 0 });
        _running.Add(new(site, ledger, _started % 3 == 0 ? _keys.Ephemeral : _keys.Permanent, error));
        _running[^1].Start();
    }

    // The kicked machine tries to return for a while, and is then retired.
    private async Task KickAsync(RecordedMachine machine, Departure departure)
    {
        (await site.Admin.KickMemberAsync(_network.Id, new(machine.Node))).Require();
        departure.KickedAt = ledger.Now;
        await WaitAsync(KickedStay, until: () => _isDayOver && machine.PeerCount == 0);
        if (site.SilentHost is not null) await WaitAsync(StreamSilenceMax, until: () => machine.PeerCount == 0);
        await machine.DisposeAsync();
        _ = await site.Admin.DeregisterNodeAsync(new(machine.Node));
    }

    private async Task WaitAsync(TimeSpan longest, Func<bool> until)
    {
        var end = ledger.Now + longest;
        while (ledger.Now < end && !until()) await Task.Delay(TimeSpan.FromMilliseconds(250));
    }

    private async Task<string> CreateKeyAsync(TimeSpan? lease) =>
        (await site.Admin.CreateJoinKeyAsync(
            _network.Id, new() { Enrols = true, NodeLifetime = lease, Uses = NewJoinKey.Unlimited, Expiry = Expiry.Never })).Require().Key;
}
