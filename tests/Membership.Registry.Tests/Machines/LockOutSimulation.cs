using Membership.Client;
using Membership.Queries;
using Membership.Replication.Offline;

namespace Membership.Registry.Tests.Machines;

/// <summary>Machines with a used-up join key must keep their nodes through failing disks, and through restores around their rotations.</summary>
public sealed class LockOutSimulation : IAsyncLifetime
{
    private const int Rounds = 40;

    private readonly MachineWorld _world = new();
    private readonly List<Agent> _agents = [];

    public static TheoryData<int> MoreSeeds => [.. Enumerable.Range(2, 8)];

    public async ValueTask InitializeAsync() => await _world.StartAsync();

    public async ValueTask DisposeAsync()
    {
        foreach (var agent in _agents) await agent.DisposeAsync();
        await _world.DisposeAsync();
    }

    // One machine for each file operation of a start and a rotation. Its disk fails from there until the next start.
    [Fact]
    public async Task A_disk_that_fails_at_any_operation_loses_no_node()
    {
        await AddAsync(24);
        foreach (var (operations, agent) in _agents.Index())
        {
            await agent.RestartAsync(operations);
            agent.Rotate();
        }

        await SettleAsync(agent => agent.Client.Current.IsCurrent && (agent.HasFailed || agent.HasRotated));
        Assert.Contains(_agents, agent => agent is { HasFailed: false, HasRotated: true });
        Assert.Contains(_agents, agent => agent is { HasFailed: true, HasRotated: true });

        foreach (var agent in _agents) await agent.RestartAsync();
        await SettleAsync();
    }

    [Fact]
    public Task Machines_keep_their_nodes_through_restores_around_rotations() => PlayAsync(new(1));

    [Theory]
    [Trait("Category", "Extended")]
    [MemberData(nameof(MoreSeeds))]
    public Task The_same_holds_for_more_seeds(int seed) => PlayAsync(new(seed));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restore_revives_no_key_for_good_even_if_the_machine_has_lost_its_state(bool losesState)
    {
        var agent = (await AddAsync(1))[0];
        var (backup, revived) = (await _world.BackUpAsync(), agent.Client.PublicKey);
        for (var i = 0; i < 3; i++) await agent.Client.RotateKeyAsync();
        var newest = agent.Client.PublicKey;

        await _world.RestoreAsync(backup);
        agent.JoinKey = await CreateKeyAsync();
        await agent.RestartAsync(change: folder => File.Delete(Path.Combine(folder, losesState ? "node.state" : "node.joined")));

        await SettleAsync();
        Assert.Equal(newest, (await _world.Admin.GetNodeAsync(agent.Node)).Require().PublicKey);
        Assert.Equal(agent.Node, (await _world.Admin.EnumerateNodesAsync(new NodeSelection(revived)).SingleAsync()).Node);
    }

    [Fact]
    public async Task A_folder_from_before_a_rotation_gets_the_remedy_and_its_logout_says_that_the_node_stays()
    {
        var agent = (await AddAsync(1))[0];
        var old = await File.ReadAllBytesAsync(Path.Combine(agent.Folder, "node.key"));
        await agent.Client.RotateKeyAsync();
        var newer = await File.ReadAllBytesAsync(Path.Combine(agent.Folder, "node.key"));
        agent.JoinKey = await CreateKeyAsync();

        await agent.RestartAsync(change: folder => File.WriteAllBytes(Path.Combine(folder, "node.key"), old));

        var failure = await Wait.ForAsync(() => agent.Client.Current.Failure, "the rejection");
        Assert.Contains("Put the newer node.key back", failure.Message, StringComparison.Ordinal);
        var logout = await Assert.ThrowsAsync<MembershipRequestException>(() => agent.Client.LeaveAsync());
        Assert.Contains($"deregister node {agent.Node}", logout.Message, StringComparison.Ordinal);

        await agent.RestartAsync(change: folder => File.WriteAllBytes(Path.Combine(folder, "node.key"), newer));
        await SettleAsync();
    }

    private async Task<string> CreateKeyAsync() => (await _world.Admin.CreateJoinKeyAsync(_world.Network, new() { Enrols = true })).Require().Key;

    private async Task<List<Agent>> AddAsync(int count)
    {
        for (var i = 0; i < count; i++) _agents.Add(new(_world, await CreateKeyAsync()));
        await SettleAsync(agent => agent.Client.Current.IsCurrent);
        foreach (var agent in _agents) (agent.Node, agent.Address) = (agent.Client.Current.Node!.Value, $"{agent.Client.Current.Networks[0].Address}");
        return _agents;
    }

    private async Task PlayAsync(Random random)
    {
        await AddAsync(4);
        List<Backup> backups = [await _world.BackUpAsync()];
        for (var round = 1; round <= Rounds; round++)
        {
            var agent = _agents[random.Next(_agents.Count)];
            switch (random.Next(10))
            {
                case < 4:
                    agent.Rotate();
                    break;
                case 4:
                    backups.Add(await _world.BackUpAsync());
                    break;
                case 5 or 6:
                    await agent.RestartAsync(operations: random.Next(30));
                    break;
                case 7:
                    agent.Faults[0] = random.GetItems([PathFault.None, PathFault.LostResponse], 1)[0];
                    break;
                default:
                    await _world.RestoreAsync(backups[random.Next(backups.Count)]);
                    break;
            }

            await StepAsync();
            if (round % 10 != 0) continue;
            foreach (var one in _agents) await one.MendAsync();
            await SettleAsync();
        }
    }

    private async Task StepAsync()
    {
        await _world.PassAsync(TimeSpan.FromSeconds(4));
        await Task.Delay(20);
        await Wait.UntilAsync(() => _agents.TrueForAll(agent => agent.Path.IsIdle), "the responses");
    }

    private async Task SettleAsync(Func<Agent, bool> isDone) => await Wait.ForAsync(
        async () =>
        {
            await StepAsync();
            return string.Join('\n', _agents.Where(agent => !isDone(agent)).Select(agent => $"{agent.Node}: {agent.Client.Current.Failure?.Message}"));
        },
        laggards => laggards is "",
        "all machines");

    // Each machine has its first node and address, and the registry has the key that is in its folder.
    private async Task SettleAsync()
    {
        await SettleAsync(agent => agent.Client.Current is { IsCurrent: true, Failure: null } && agent.HasStoredKey);
        var nodes = await _world.Admin.EnumerateNodesAsync(NodeSelection.All).Where(node => node.Node != _world.Owner).ToListAsync();
        var expected = _agents.Select(agent => (agent.Node, agent.Client.PublicKey)).OrderBy(one => one.Node);
        Assert.Equal(expected, nodes.Select(node => (node.Node, node.PublicKey!.Value)));
        Assert.All(_agents, agent => Assert.Equal(agent.Address, $"{agent.Client.Current.Networks[0].Address}"));
    }

    private sealed class Agent : IAsyncDisposable
    {
        private readonly TestFolder _folder = new();
        private readonly MachineWorld _world;
        private PublicKey _firstKey;
        private int _operationsLeft = int.MaxValue;
        private bool _hasStarted;

        public Agent(MachineWorld world, string joinKey)
        {
            (_world, JoinKey, Path) = (world, joinKey, new(world, Faults));
            Client = Start();
        }

        public PathFault[] Faults { get; } = new PathFault[1];

        public FaultyPath Path { get; }

        public MachineClient Client { get; private set; }

        public string JoinKey { get; set; }

        public NodeId Node { get; set; }

        public string Address { get; set; } = "";

        public string Folder => _folder["agent"];

        public bool HasFailed => Volatile.Read(ref _operationsLeft) < 0;

        public bool HasRotated => Client.PublicKey != _firstKey;

        public bool HasStoredKey
        {
            get
            {
                using var stored = Protocol.Signing.NodeKey.FromSeed(File.ReadAllBytes(System.IO.Path.Combine(Folder, "node.key")));
                return stored.PublicKey == Client.PublicKey && !File.Exists(System.IO.Path.Combine(Folder, "node.key.next"));
            }
        }

        // A rotation that fails at once has changed nothing.
        public void Rotate() => _ = Client.RotateKeyAsync();

        public async Task MendAsync()
        {
            Path.Mend();
            await RestartAsync();
        }

        public async Task RestartAsync(int operations = int.MaxValue, Action<string>? change = null)
        {
            await Client.DisposeAsync();
            change?.Invoke(Folder);
            _operationsLeft = operations;
            Client = Start();
        }

        public async ValueTask DisposeAsync()
        {
            await Client.DisposeAsync();
            Path.Dispose();
            _folder.Dispose();
        }

        private MachineClient Start()
        {
            _hasStarted = false;
            var options = new MachineClientOptions
            {
                Hosts = [new($"http://127.0.0.1:1/{MachineWorld.AllRoutes}")], JoinKey = JoinKey, Handler = Path, TimeProvider = new MachineTime(_world),
                FileProbe = Probe,
            };
            var client = new MachineClient(Folder, options);
            (_firstKey, _hasStarted) = (client.PublicKey, true);
            return client;
        }

        // No agent can start without reading these two.
        private void Probe(string file)
        {
            if (!_hasStarted && file is "node.key" or "node.leaving") return;
            if (Interlocked.Decrement(ref _operationsLeft) < 0) throw new IOException($"The disk has failed at {file}.");
        }
    }
}
