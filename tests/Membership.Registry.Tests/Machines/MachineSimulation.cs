using Membership.Client;
using Membership.Protocol.Signing;
using Membership.Replication.Offline;

namespace Membership.Registry.Tests.Machines;

/// <summary>
/// Drives machines through random faults on virtual time, against a real registry. The seed fixes the faults, but not the order of concurrent requests.
/// </summary>
public sealed class MachineSimulation
{
    private const int Hosts = 3;
    private const int Machines = 5;
    private const int Rounds = 4;
    private const int StepsPerRound = 30;

    private static readonly TimeSpan Step = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(90);

    private readonly PathFault[] _faults = new PathFault[Hosts];
    private readonly List<Machine> _machines = [];
    private HashSet<Machine> _kicked = [];

    public static TheoryData<int> MoreSeeds => [.. Enumerable.Range(1, 6)];

    // In this run, the restore brings back a node that had lapsed.
    [Fact]
    public Task Machines_agree_with_the_registry_whenever_the_faults_stop() => RunAsync(seed: 7);

    [Theory]
    [Trait("Category", "Extended")]
    [MemberData(nameof(MoreSeeds))]
    public Task The_same_holds_for_more_seeds(int seed) => RunAsync(seed);

    private async Task RunAsync(int seed)
    {
        var random = new Random(seed);
        await using var world = new MachineWorld();
        await world.StartAsync();
        var fleetKey = new NewJoinKey { Enrols = true, Uses = NewJoinKey.Unlimited, Expiry = Expiry.Never, NodeLifetime = Lease };
        var joinKey = (await world.Admin.CreateJoinKeyAsync(world.Network, fleetKey)).Require().Key;
        _machines.AddRange(Enumerable.Range(0, Machines).Select(_ => new Machine(world, new(world, _faults), joinKey)));
        try
        {
            await PlayAsync(world, random);
        }
        finally
        {
            foreach (var machine in _machines) await machine.DisposeAsync();
        }
    }

    // One round has the backup, a later one the restore, and any one an outage that outlasts the leases.
    private async Task PlayAsync(MachineWorld world, Random random)
    {
        var (backupAt, restoreAt, outageRound) = (random.Next(StepsPerRound), random.Next(StepsPerRound, Rounds * StepsPerRound), random.Next(Rounds));
        (Backup Data, Machine[] Kicked)? backup = null;
        for (var step = 0; step < Rounds * StepsPerRound; step++)
        {
            if (step == backupAt) backup = (await world.BackUpAsync(), [.. _kicked]);
            if (step == restoreAt)
            {
                await world.RestoreAsync(backup!.Value.Data);
                _kicked = [.. backup.Value.Kicked];
            }

            await DisturbAsync(world, random);
            await StepAsync(world);
            if (step % StepsPerRound < StepsPerRound - 1) continue;
            if (step / StepsPerRound == outageRound) await OutlastLeasesAsync(world, random);
            await SettleAsync(world);
        }

        Assert.Contains(_machines, machine => machine.Path.Endings > 0);
    }

    private async Task DisturbAsync(MachineWorld world, Random random)
    {
        var machine = _machines[random.Next(Machines)];
        switch (random.Next(20))
        {
            case < 6:
                _faults[random.Next(Hosts)] = random.GetItems(Enum.GetValues<PathFault>(), 1)[0];
                break;
            case 6:
                machine.ClockError = TimeSpan.FromMinutes(random.Next(-600, 600));
                break;
            case 7:
                await machine.RebootAsync();
                break;
            case 8 or 9:
                machine.Move($"{random.Next()}");
                break;
            case 10 when _kicked.Count < 2 && await machine.FindNodeAsync() is { } node:
                if ((await world.Admin.KickMemberAsync(world.Network, node)).IsDone) _kicked.Add(machine);
                break;
        }
    }

    private async Task OutlastLeasesAsync(MachineWorld world, Random random)
    {
        await SettleAsync(world);
        random.GetItems([PathFault.Refused, PathFault.Silent, PathFault.BadGateway], _faults.AsSpan());
        for (var time = TimeSpan.Zero; time < Lease + (2 * Step); time += Step) await StepAsync(world);
    }

    private async Task StepAsync(MachineWorld world)
    {
        await world.PassAsync(Step);
        await Task.Delay(1);
        await Wait.UntilAsync(() => _machines.TrueForAll(machine => machine.Path.IsIdle), "the responses");
        foreach (var machine in _machines) await machine.CheckAccessAsync();
    }

    // Time stands still between the steps, until the real host has sent its pages.
    private async Task SettleAsync(MachineWorld world)
    {
        Array.Clear(_faults);
        await Wait.ForAsync(
            async () =>
            {
                await StepAsync(world);
                await Task.Delay(20);
                return string.Concat(await Task.WhenAll(_machines.Select(machine => machine.FindDifferenceAsync(_kicked.Contains(machine)))));
            },
            differences => differences is "",
            "all machines to agree with the registry");
    }

    private sealed class Machine : TimeProvider, IAsyncDisposable
    {
        private readonly NodeKey _key = Handlers.TestNode.NewKey();
        private readonly MachineWorld _world;
        private readonly string _joinKey;
        private MachineClient _client;
        private string _address = "first";
        private bool _hadPeers;

        public Machine(MachineWorld world, FaultyPath path, string joinKey)
        {
            (_world, Path, _joinKey) = (world, path, joinKey);
            _client = Start(saved: null);
        }

        public FaultyPath Path { get; }

        public TimeSpan ClockError { get; set; }

        public override long TimestampFrequency => _world.Timers.TimestampFrequency;

        public override DateTimeOffset GetUtcNow() => _world.Clock.GetUtcNow() + ClockError;

        public override long GetTimestamp() => _world.Timers.GetTimestamp();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            _world.Timers.CreateTimer(callback, state, dueTime, period);

        public void Move(string address) => _client.Publish("me/address", _address = address);

        public async Task RebootAsync()
        {
            await _client.DisposeAsync();
            _client = Start(MachineState.FromJson(_client.Current.ToJson()));
        }

        public async Task<NodeId?> FindNodeAsync() =>
            (await _world.Admin.EnumerateNodesAsync(new Queries.NodeSelection(_key.PublicKey)).FirstOrDefaultAsync())?.Address.Node;

        /// <summary>The machine drops its peers if it is told that its access has ended, and only then. The owner is always a peer.</summary>
        public async Task CheckAccessAsync()
        {
            await Wait.UntilAsync(() => !Path.HasEnded || _client.Current.Peers.IsEmpty, "the machine to drop its peers");
            var hasPeers = !_client.Current.Peers.IsEmpty;
            if (_hadPeers && !hasPeers) Assert.True(Path.TakeEnding(), "The machine dropped its peers without being told to.");
            _hadPeers = hasPeers;
        }

        public async Task<string> FindDifferenceAsync(bool isKicked)
        {
            var (state, node) = (_client.Current, await FindNodeAsync());
            var description = $"Node {node}: {state.ToJson()}, {state.Failure?.Message}\n";
            if (isKicked) return state is { Peers.IsEmpty: true, Failure: MembershipRequestException { Code: Code.JoinTokenInvalid } } ? "" : description;
            if (node is null || state.Node != node || state is not { IsCurrent: true, Failure: null }) return description;
            var peers = (await _world.Admin.GetPeersAsync(new(node.Value) { Values = [MachineWorld.Address] })).Require();
            var stored = await _world.Admin.GetValueAsync(node.Value, MachineWorld.Address);
            var isPublished = stored.IsDone && $"{stored.Require().Content}" == _address;
            var isSame = peers.Select(peer => MachineWorld.Render(peer).ToJsonString()).SequenceEqual(state.Peers.Values.Select(peer => peer.GetRawText()));
            return isPublished && isSame ? "" : description;
        }

        public async ValueTask DisposeAsync()
        {
            await _client.DisposeAsync();
            Path.Dispose();
            _key.Dispose();
        }

        private MachineClient Start(MachineState? saved)
        {
            var client = new MachineClient(_key, new()
            {
                Hosts = [.. Enumerable.Range(1, Hosts).Select(port => new Uri($"http://localhost:{port}"))],
                JoinKey = _joinKey,
                PeersRoute = $"networks/{_world.Network}/peers",
                SavedState = saved,
                Handler = Path,
                TimeProvider = this,
            });
            client.Publish("me/address", _address);
            return client;
        }
    }
}
