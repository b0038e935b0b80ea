using System.Collections.Concurrent;
using System.Net;
using Membership.Client;
using Membership.Protocol.Answers;
using Membership.Protocol.Signing;
using Membership.Registry.Wire;
using Membership.Replication;
using Membership.State;
using Membership.Testing;

namespace Membership.Registry.Tests.Limiting;

/// <summary>
/// The honest work of a fleet, a second tenant and an admin, in virtual time. Three replicas serve them over TCP, with the limits of the Kubernetes manifest.
/// </summary>
internal sealed class OrdinaryDay : IAsyncDisposable
{
    /// <summary>The fleet for which the manifest's limits must suffice. A smaller fleet gets its part of the state's limit.</summary>
    public const int FullFleet = 5_000;

    // A round is the manual's period of renewals. Session time advances by at most one step in an entry.
    private const int StepsOfRound = 10;
    private const int RoundsOfHour = 36;
    private const string Endpoint = "endpoint";
    private const string TenantToken = "the-token-of-the-second-tenant";

    private static readonly TimeSpan Step = TimeSpan.FromSeconds(10);
    private static readonly NewJoinKey FleetKey =
        new() { Enrols = true, Uses = NewJoinKey.Unlimited, Expiry = Expiry.Never, NodeLifetime = TimeSpan.FromMinutes(5), Tags = ["staff"] };

    // The manifest gives a container 512 MiB, of which the heap gets three quarters.
    private static readonly ProcessResources Container = new(384L << 20, long.MaxValue);

    private readonly MembershipTestCluster _cluster;
    private readonly NodeKey[] _laptops;
    private readonly List<RegistryServer> _servers = [];
    private readonly List<MembershipClient> _clients = [];
    private readonly List<Machine> _machines = [];
    private readonly ConcurrentDictionary<string, int> _failures = [];
    private MembershipClient _admin = null!;
    private MembershipClient _tenant = null!;
    private CreatedJoinKey _fleetKey = null!;
    private CreatedJoinKey _tenantKey = null!;
    private int _requests;

    private OrdinaryDay(MembershipTestCluster cluster)
    {
        _cluster = cluster;
        _laptops = [.. Enumerable.Range(0, 6).Select(_ => cluster.NewKey())];
    }

    /// <summary>The number of each kind of failure so far.</summary>
    public IReadOnlyDictionary<string, int> Failures => _failures;

    public int Requests => _requests;

    public StateSummary State => _cluster.Leader.Replica.Engine.Store.Summary;

    /// <summary>The greatest use of a shared room of the state so far.</summary>
    public RoomUse FullestRoom { get; private set; }

    /// <summary>Starts a cluster whose state size limit is sized for <paramref name="sizedFor"/> machines, or by default for the whole fleet.</summary>
    public static async Task<OrdinaryDay> StartAsync(int machines, uint? version = null, int? sizedFor = null)
    {
        var day = new OrdinaryDay(await MembershipTestCluster.StartAsync(3, new() { ConfigureReplica = Configure }));
        await day.PrepareAsync(machines);
        return day;

        void Configure(MembershipReplicaOptions options)
        {
            options.StateBytesMax = Container.StateBytes * (sizedFor ?? machines) / FullFleet;
            options.Limits = options.Limits with { NewestStateVersion = version ?? options.Limits.NewestStateVersion };
        }
    }

    /// <summary>Runs an hour. In the first one, the machines enrol, the admin applies a plan, and the fleet gets a new key.</summary>
    public async Task RunHourAsync(int hour)
    {
        for (var round = hour * RoundsOfHour; round < (hour + 1) * RoundsOfHour; round++)
        {
            if (round == 5) await ApplyPlanAsync();
            if (round == 10) await ReplaceKeyAsync();
            await RunRoundAsync(round, enrols: round is 0 or 10);
            await WorkAsTenantAsync(round);
        }

        await CheckMembersAsync();
        foreach (var replica in (await _admin.GetClusterStatusAsync()).Require())
        {
            if (StateWarnings.OfConnections(replica.ConnectionsPercent!.Value) is not null) Fail("health warns of connections");
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients) await client.DisposeAsync();
        foreach (var server in _servers) await server.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    private async Task PrepareAsync(int machines)
    {
        await Wait.UntilAsync(() => State.Limit.BytesMax > 0, "the limit of the state");
        foreach (var replica in _cluster.Replicas)
        {
            // All machines have the same address here.
            var wire = new WireOptions(Container) { EndPoint = new(IPAddress.Loopback, 0) };
            _servers.Add(new(replica.Handlers, wire with { ConnectionsPerSourceMax = wire.ConnectionsMax }, time: _cluster.Time));
            await _servers[^1].StartAsync();
        }

        _admin = Connect(ClientIdentity.AdminToken(MembershipTestCluster.AdminToken));
        _tenant = Connect(ClientIdentity.AdminToken(TenantToken));
        var owners = await _cluster.AddNodesAsync(2);
        var fleet = (await _admin.CreateNetworkAsync(new() { Creator = owners[0].Id, Name = "fleet", Enterprise = true })).Require().Network;
        var other = (await _admin.CreateNetworkAsync(new() { Creator = owners[1].Id, Name = "other", Enterprise = true, AdminToken = TenantToken })).Require();
        (await _admin.DeclareValueAsync(new(Endpoint) { Readers = ValueAccess.Peers, Writers = ValueAccess.Holder })).Require();
        _fleetKey = (await _admin.CreateJoinKeyAsync(fleet, FleetKey)).Require();
        _tenantKey = (await _admin.CreateJoinKeyAsync(other.Network, FleetKey)).Require();
        for (var number = 0; number < machines; number++) _machines.Add(new(number, _cluster.NewKey(), Connect(ClientIdentity.Anonymous)));
    }

    // Only the time limits differ from the defaults, because the machine that runs the test can be busy. Clients begin at different replicas.
    private MembershipClient Connect(ClientIdentity identity)
    {
        var servers = _servers.Select((_, i) => _servers[(i + _clients.Count) % _servers.Count]);
        _clients.Add(new(
            new()
            {
                Cluster = _cluster.Topology.ClusterId,
                Replicas = [.. servers.Select(server => new ReplicaEndPoint("127.0.0.1", server.EndPoint.Port))],
                TimeProvider = _cluster.Time,
                RequestLimit = Wait.Limit,
                AnswerLimit = Wait.Limit,
                ConnectLimit = Wait.Limit,
            },
            identity));
        return _clients[^1];
    }

    private async Task RunRoundAsync(int round, bool enrols)
    {
        foreach (var group in _machines.Chunk(_machines.Count / StepsOfRound))
        {
            ((ShiftedTime)_cluster.Time).Advance(Step);
            await Parallel.ForEachAsync(group, new ParallelOptions { MaxDegreeOfParallelism = 250 }, (machine, _) => RunAsync(machine, round, enrols));
            if (State.FullestRoom.Percent > FullestRoom.Percent) FullestRoom = State.FullestRoom;
        }
    }

    // Every tenth machine is on the move, so it has a new endpoint in each round, and its session never ends.
    private async ValueTask RunAsync(Machine machine, int round, bool enrols)
    {
        if (enrols && Check("enrolment", await machine.Client.EnrolNodeAsync(machine.Key, _fleetKey.Key)) is { } enrolled) machine.Node = enrolled.Node;
        var own = machine.Client.As(ClientIdentity.Node(machine.Node, machine.Key));
        Check("renewal", await own.RenewNodeAsync(machine.Node));
        if (enrols || machine.Number % 10 == 1 || (machine.Number + round) % 18 == 0)
            Check("endpoint", await own.SetValueAsync(machine.Node, Endpoint, $"192.0.2.1:{10_000 + round}"));
    }

    // A laptop of the second tenant enrols and gets a tag. Its lease runs out before it returns.
    private async Task WorkAsTenantAsync(int round)
    {
        if (Check("the tenant's enrolment", await _tenant.EnrolNodeAsync(_laptops[round % _laptops.Length], _tenantKey.Key)) is not { } laptop) return;
        Check("the tenant's tags", await _tenant.SetMemberTagsAsync(laptop.Network, laptop.Node, ["laptop"]));
    }

    private async Task ApplyPlanAsync()
    {
        var members = _machines.Where(machine => machine.IsGateway).Select(machine => new MemberDescription(machine.Node, Tags: ["gateway"]));
        var plan = await _admin.PlanAsync([new("fleet") { Members = [.. members] }]);
        await plan.ApplyInPartsAsync();
    }

    private async Task ReplaceKeyAsync()
    {
        (await _admin.RevokeJoinKeyAsync(_fleetKey.Network, _fleetKey.KeyId)).Require();
        _fleetKey = (await _admin.CreateJoinKeyAsync(_fleetKey.Network, FleetKey)).Require();
    }

    private async Task CheckMembersAsync()
    {
        var members = _admin.EnumerateNodesAsync(_fleetKey.Network);
        var tags = await members.ToDictionaryAsync(member => member.Address.Node, member => string.Join(',', member.Tags));
        foreach (var machine in _machines)
        {
            if (tags.GetValueOrDefault(machine.Node) != (machine.IsGateway ? "gateway" : "staff")) Fail("a machine has lost its place or its tags");
        }
    }

    private T? Check<T>(string request, ClientOutcome<T> outcome)
        where T : class
    {
        Interlocked.Increment(ref _requests);
        if (outcome is Done<T> done) return done.Answer;
        Fail($"{request}: {outcome.Code}");
        return null;
    }

    private void Fail(string failure) => _failures.AddOrUpdate(failure, 1, (_, count) => count + 1);

    private sealed record Machine(int Number, NodeKey Key, MembershipClient Client)
    {
        public NodeId Node { get; set; }

        public bool IsGateway => Number % 5 == 0;
    }
}
