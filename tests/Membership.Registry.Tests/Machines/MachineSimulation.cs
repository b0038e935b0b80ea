using System.Net;
using Membership.Client;
using Membership.Protocol.Signing;
using Membership.Replication.Offline;
using Microsoft.Extensions.Logging;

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

    // Twice the lease. It also outlasts the time for which a client avoids a connection.
    private const int StepsPerLastingFault = 45;

    private static readonly TimeSpan Step = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(90);

    private static readonly HttpStatusCode[] Rejections = [HttpStatusCode.Forbidden, HttpStatusCode.BadRequest, HttpStatusCode.MisdirectedRequest];

    private readonly PathFault[] _faults = new PathFault[Hosts];
    private readonly List<Machine> _machines = [];
    private readonly MachineThreads _threads = new();
    private HashSet<Machine> _kicked = [];

    /// <summary>Where a lasting fault is.</summary>
    public enum Place
    {
        /// <summary>In the pooled connection to the only address, as when a NAT has forgotten it or the name has moved away from a proxy.</summary>
        Connection,

        /// <summary>At the one of three hosts that the machine uses.</summary>
        Host,

        /// <summary>At that host, and the machine's logger throws when it hears of it.</summary>
        HostAndLogger,

        /// <summary>On the way to every host, for a machine that needs a long list.</summary>
        Link,
    }

    public static TheoryData<int> MoreSeeds => [.. Enumerable.Range(1, 6)];

    public static TheoryData<PathFault, Place> LastingFaults => new()
    {
        { PathFault.Silent, Place.Connection }, { PathFault.BadGateway, Place.Connection }, { PathFault.Rejected, Place.Connection },
        { PathFault.WebPage, Place.Connection }, { PathFault.Endless, Place.Connection }, { PathFault.Silent, Place.Host }, { PathFault.Rejected, Place.Host },
        { PathFault.WebPage, Place.Host }, { PathFault.Endless, Place.Host }, { PathFault.Refused, Place.HostAndLogger }, { PathFault.SlowLink, Place.Link },
    };

    // In this run, the restore brings back a node that had lapsed.
    [Fact]
    public Task Machines_agree_with_the_registry_whenever_the_faults_stop() => RunAsync(seed: 7);

    [Theory]
    [Trait("Category", "Extended")]
    [MemberData(nameof(MoreSeeds))]
    public Task The_same_holds_for_more_seeds(int seed) => RunAsync(seed);

    [Theory]
    [MemberData(nameof(LastingFaults))]
    public Task Machines_keep_their_nodes_and_catch_up_while_any_path_works(PathFault fault, Place place) => RunAsync(fault, place, seed: 7);

    [Theory]
    [Trait("Category", "Extended")]
    [MemberData(nameof(LastingFaults))]
    public async Task They_find_that_path_for_more_seeds(PathFault fault, Place place)
    {
        for (var seed = 1; seed <= 3; seed++) await new MachineSimulation().RunAsync(fault, place, seed);
    }

    private Task RunAsync(int seed) =>
        RunAsync((world, joinKey) => new(world, new(world, _faults), joinKey, Hosts, new FailingLogger()), world => PlayAsync(world, new(seed)));

    private Task RunAsync(PathFault fault, Place place, int seed)
    {
        var (hosts, logger) = (place is Place.Connection ? 1 : Hosts, place is Place.HostAndLogger ? new FailingLogger() : null);
        return RunAsync(
            (world, joinKey) => new(world, new(world, new PathFault[hosts]), joinKey, hosts, logger), world => EndureAsync(world, fault, place, new(seed)));
    }

    private async Task RunAsync(Func<MachineWorld, string, Machine> create, Func<MachineWorld, Task> play)
    {
        await using var world = new MachineWorld();
        await world.StartAsync();
        var fleetKey = new NewJoinKey { Enrols = true, Uses = NewJoinKey.Unlimited, Expiry = Expiry.Never, NodeLifetime = Lease };
        var joinKey = (await world.Admin.CreateJoinKeyAsync(world.Network, fleetKey)).Require().Key;
        _machines.AddRange(Enumerable.Range(0, Machines).Select(_ => create(world, joinKey)));
        try
        {
            await play(world);
        }
        finally
        {
            foreach (var machine in _machines) await machine.DisposeAsync();
        }
    }

    // The fault never stops. Machines publish only at its start, so a value that gets lost is not covered up by a later one.
    private async Task EndureAsync(MachineWorld world, PathFault fault, Place place, Random random)
    {
        await SettleAsync(world);
        if (place is Place.Link) await world.LengthenListAsync();
        for (var steps = random.Next(10); steps > 0; steps--) await StepAsync(world);
        await SettleAsync(world);
        var nodes = await FindNodesAsync();
        foreach (var (index, machine) in _machines.Index())
        {
            (machine.Path.KeepsStreams, machine.Path.Rejection) = (index % 2 == 0, Rejections[index % Rejections.Length]);
            if (place is Place.Connection) machine.Path.BreakPool(fault);
            else if (place is Place.Link) machine.Path.BreakAllHosts(fault);
            else machine.Path.BreakHost(fault);
            if (place is Place.Link || random.Next(4) == 0) await machine.RebootAsync(keepsState: place is not Place.Link);
        }

        // A machine needs time to notice a fault. But one without a state is current only after a whole list, and a slow link then soon breaks again.
        var firstCountedStep = place is Place.Link ? 0 : StepsPerLastingFault * 2 / 3;
        var late = _machines.ToHashSet();
        for (var step = 0; step < StepsPerLastingFault; step++)
        {
            if (step < Machines) _machines[step].Move($"{random.Next()}");
            await StepAsync(world);
            var present = await FindNodesAsync();
            Assert.True(nodes.SequenceEqual(present), $"A machine lost its node after {step * Step}.");
            if (step >= firstCountedStep) late.RemoveWhere(machine => machine.State.IsCurrent);
        }

        Assert.True(late.Count == 0, $"{late.Count} machines did not get current: {late.FirstOrDefault()?.State.Failure?.Message}");
        await AgreeAsync(world);

        Task<NodeId?[]> FindNodesAsync() => Task.WhenAll(_machines.Select(machine => machine.FindNodeAsync()));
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
                machine.Time.Error = TimeSpan.FromMinutes(random.Next(-600, 600));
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
            case 11:
                machine.Path.BreakPool(random.GetItems(Enum.GetValues<PathFault>(), 1)[0]);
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
        await _threads.WaitUntilIdleAsync();
        await Wait.UntilAsync(() => !_machines.Exists(machine => machine.AwaitsHost), "the responses");
        foreach (var machine in _machines) await machine.CheckAccessAsync();
        Assert.False(_machines.Exists(machine => machine.Path.HasReadTooMuch), "A machine read a response without a limit.");
    }

    private Task SettleAsync(MachineWorld world)
    {
        foreach (var machine in _machines) machine.Path.Mend();
        return AgreeAsync(world);
    }

    // Time stands still between the steps, until the real host has sent its pages.
    private async Task AgreeAsync(MachineWorld world)
    {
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

    private sealed class FailingLogger : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            throw new IOException("The logger's disk is full.");
    }

    private sealed class Machine : IAsyncDisposable
    {
        private readonly NodeKey _key = Handlers.TestNode.NewKey();
        private readonly MachineWorld _world;
        private readonly string _joinKey;
        private readonly int _hosts;
        private readonly ILogger? _logger;
        private MachineClient _client;
        private string _address = "first";
        private bool _hadPeers;

        public Machine(MachineWorld world, FaultyPath path, string joinKey, int hosts, ILogger? logger)
        {
            (_world, Path, _joinKey, _hosts, _logger) = (world, path, joinKey, hosts, logger);
            Time = new(world);
            _client = Start(saved: null);
        }

        public FaultyPath Path { get; }

        public MachineState State => _client.Current;

        /// <summary>True while the real host owes the machine a response, or the rest of its list.</summary>
        public bool AwaitsHost => !Path.IsIdle || (Path.IsReading && !State.IsCurrent);

        public MachineTime Time { get; }

        public void Move(string address) => _client.Publish("me/address", _address = address);

        public async Task RebootAsync(bool keepsState = true)
        {
            await _client.DisposeAsync();
            _client = Start(keepsState ? MachineState.FromJson(_client.Current.ToJson()) : null);
            _hadPeers &= keepsState;
        }

        public async Task<NodeId?> FindNodeAsync() =>
            (await _world.Admin.EnumerateNodesAsync(new Queries.NodeSelection(_key.PublicKey)).FirstOrDefaultAsync())?.Address.Node;

        /// <summary>The machine drops its peers if it is told that its access has ended, and only then. The owner is always a peer.</summary>
        public async Task CheckAccessAsync()
        {
            await Wait.UntilAsync(() => !Path.HasEnded || _client.Current.Peers.IsEmpty, "the machine to drop its peers");
            var hasPeers = !_client.Current.Peers.IsEmpty;
            if (_hadPeers && !hasPeers) Assert.True(Path.TakeEnding(), $"The machine dropped its peers without being told to: {State.Failure?.Message}");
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
                Hosts = [.. Enumerable.Range(1, _hosts).Select(port => new Uri($"http://127.0.0.1:{port}"))],
                JoinKey = _joinKey,
                PeersRoute = $"networks/{_world.Network}/peers",
                SavedState = saved,
                Handler = Path,
                TimeProvider = Time,
                Logger = _logger,
            });
            client.Publish("me/address", _address);
            return client;
        }
    }
}
