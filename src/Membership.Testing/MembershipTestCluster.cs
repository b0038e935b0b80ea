using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Security.Cryptography;
using Membership.Client;
using Membership.Protocol.Signing;
using Membership.Protocol.Tokens;
using Membership.Registry;
using Membership.Replication;
using Membership.State;
using Membership.Testing.Replicas;
using Membership.Testing.Requests;

namespace Membership.Testing;

/// <summary>
/// A cluster of real replicas for one test. The replicas connect in memory, and keep their files in a temporary folder. A leader stays until the test kills it,
/// cuts it off or transfers its leadership. Tests can therefore run in parallel, even on a busy machine.
/// </summary>
/// <remarks>Requests may run at any time. Kills, restarts, cuts and advances of one cluster run one after another.</remarks>
public sealed class MembershipTestCluster : IAsyncDisposable
{
    /// <summary>An admin token that every replica and every host of the cluster accepts, for example at the HTTP API.</summary>
    public const string AdminToken = "admin-token-of-the-test-cluster";

    // The timestamps of the clock count nanoseconds, and would overflow after 292 years.
    private static readonly TimeSpan AdvanceMax = TimeSpan.FromDays(200 * 365);

    private readonly MembershipTestClusterOptions _options;
    private readonly ShiftedTime _time = new();
    private readonly ConcurrentBag<NodeKey> _keys = [];
    private volatile ImmutableList<TestReplica> _readers = [];
    private int _lastKey;
    private int _lastReader;

    private MembershipTestCluster(int count, MembershipTestClusterOptions options)
    {
        _options = options;
        ProofTimes = new(_time);
        var set = new ReplicaSet(count, "test") { Loggers = options.Loggers, Configure = Configure };
        foreach (var address in set.Addresses) set.Clocks[address.Id] = _time;

        // On a silent link, a leader would wait for the long timeouts of these replicas.
        set.Links.CutsBreak = true;
        Topology = new(set);
        Replicas = [.. set.Addresses.Select(address => new TestReplica(this, address.Id))];
        Client = NewClient(() => (Replicas.FirstOrDefault(replica => Topology.HasMajority(replica.Id))
            ?? Replicas.FirstOrDefault(replica => replica.IsRunning))?.Handlers);
    }

    /// <summary>The cluster id, which is <c>test</c>. An <see cref="Enrolment"/> is signed for this id.</summary>
    public string ClusterId => Topology.ClusterId;

    /// <summary>All voters, including those that were killed. Their ids are <c>r1</c>, <c>r2</c> and so on.</summary>
    public IReadOnlyList<TestReplica> Replicas { get; }

    /// <summary>The readers of <see cref="AddReaderAsync"/>, including those that were killed. Their ids are <c>reader1</c>, <c>reader2</c> and so on.</summary>
    public IReadOnlyList<TestReplica> Readers => _readers;

    /// <summary>The replica that leads a majority.</summary>
    /// <exception cref="InvalidOperationException">No replica does. The message describes each replica.</exception>
    public TestReplica Leader => Topology.Leader is { } id
        ? Replicas.First(replica => replica.Id == id)
        : throw new InvalidOperationException($"The cluster has no leader. {this}");

    /// <summary>The voters that run and reach the leader.</summary>
    /// <exception cref="InvalidOperationException">The cluster has no leader.</exception>
    public IReadOnlyList<TestReplica> Followers => [.. Replicas.Except([Leader]).Where(replica => Topology.HasMajority(replica.Id))];

    /// <summary>
    /// A client that acts as an admin. It moves to another replica when the test kills or cuts off the one in use. Without a majority, its changes and
    /// confirmed reads end at once with <see cref="Code.Unavailable"/>.
    /// </summary>
    public IMembership Client { get; }

    /// <summary>The clock of all replicas, clients and hosts. It runs, and <see cref="AdvanceAsync"/> moves it ahead.</summary>
    public TimeProvider Time => _time;

    internal Topology Topology { get; }

    internal PlannedFailures Failures { get; } = new();

    internal ProofTimes ProofTimes { get; }

    internal ClusterSecret Secret { get; } = new(RandomNumberGenerator.GetBytes(ClusterSecret.Bytes));

    /// <summary>Starts a new cluster, and returns when all replicas follow a leader.</summary>
    /// <param name="replicas">The number of replicas: 1, 3 or 5.</param>
    /// <param name="options">Further options; null for none.</param>
    /// <exception cref="ArgumentException">The number or an option is wrong.</exception>
    public static async Task<MembershipTestCluster> StartAsync(int replicas = 3, MembershipTestClusterOptions? options = null)
    {
        if (replicas is not (1 or 3 or 5)) throw new ArgumentOutOfRangeException(nameof(replicas), replicas, "A cluster has 1, 3 or 5 replicas.");
        var cluster = new MembershipTestCluster(replicas, options ?? new());
        try
        {
            await cluster.Topology.StartAsync(cluster.Serve).ConfigureAwait(false);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Adds a reader, which is a replica without a vote. Returns when the reader has applied all committed changes.</summary>
    /// <param name="sources">The voters or readers from which the reader prefers to copy the log; none for any voter.</param>
    /// <exception cref="InvalidOperationException">The cluster has no majority.</exception>
    /// <exception cref="ClusterChangeException">The cluster already has 100 readers.</exception>
    public async Task<TestReplica> AddReaderAsync(params TestReplica[] sources)
    {
        ArgumentNullException.ThrowIfNull(sources);
        TestReplica? reader = null;
        await Topology.AddReaderAsync(() => (reader = new(this, $"reader{++_lastReader}")).Id, [.. sources.Select(source => source.Id)], replica =>
        {
            _readers = _readers.Add(reader!);
            Serve(replica);
        }).ConfigureAwait(false);
        return reader!;
    }

    /// <summary>Returns a new key, which the cluster disposes. Each cluster returns the same keys in the same order, so they are not secret.</summary>
    public NodeKey NewKey()
    {
        Span<byte> seed = stackalloc byte[NodeKey.SeedBytes];
        BinaryPrimitives.WriteInt32LittleEndian(seed, Interlocked.Increment(ref _lastKey));
        var key = NodeKey.FromSeed(seed);
        _keys.Add(key);
        return key;
    }

    /// <summary>Registers a node with a new key.</summary>
    /// <exception cref="InvalidOperationException">The cluster has no majority.</exception>
    public async Task<TestNode> AddNodeAsync() => (await AddNodesAsync(1).ConfigureAwait(false))[0];

    /// <summary>Registers nodes with new keys, in the order of the result.</summary>
    /// <param name="count">The number of nodes.</param>
    /// <exception cref="InvalidOperationException">The cluster has no majority.</exception>
    public async Task<IReadOnlyList<TestNode>> AddNodesAsync(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        var lane = (await Topology.LeaderAsync().ConfigureAwait(false)).OpenLane();
        return await Task.WhenAll(Enumerable.Range(0, count).Select(async _ =>
        {
            var key = NewKey();
            var outcome = await lane.ProposeAsync(new RegisterNode(key.PublicKey), Actor.Admin()).ConfigureAwait(false);
            return outcome.IsOk
                ? new TestNode(outcome.Results.Node, key, Client)
                : throw new InvalidOperationException($"The cluster did not register a node: {outcome.Code.ToName()}. {this}");
        })).ConfigureAwait(false);
    }

    /// <summary>Returns a state with every acknowledged change, for example for <see cref="StateRules.Check"/>.</summary>
    /// <exception cref="InvalidOperationException">The cluster has no majority.</exception>
    public async Task<MembershipState> ReadAsync() => await (await Topology.LeaderAsync().ConfigureAwait(false)).ReadAsync().ConfigureAwait(false);

    /// <summary>
    /// Moves <see cref="Time"/> ahead at once, and commits an entry with the new time. Invites, join keys, memberships and nodes then have
    /// expired if their expiry has passed. Timers do not fire earlier. The outcomes that are kept for retries age by at most 10 s.
    /// </summary>
    /// <remarks>
    /// A <see cref="MachineClient"/> of this process whose peers are current keeps its lease, at the cost of one more entry per lifetime. Dispose it first to
    /// let the lease lapse. An <see cref="Enrolment"/> that this process creates without a time counts as created at <see cref="Time"/>.
    /// </remarks>
    /// <param name="time">The time that passes.</param>
    /// <exception cref="InvalidOperationException">The cluster has no majority.</exception>
    public Task AdvanceAsync(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(time, AdvanceMax - _time.Skipped);
        return Topology.ChangeAsync(async () =>
        {
            var leader = await Topology.LeaderAsync().ConfigureAwait(false);
            await ConnectedLeases.AdvanceAsync(leader, _time.Advance, time).ConfigureAwait(false);
            var lane = leader.OpenLane();

            // The state machine rejects a request of 1970. So its entry carries the time, and leaves no record, session or event.
            var outcome = await lane.ProposeAsync(new Proposal(new(1, 1), default, Actor.Admin(), new DeleteNetwork(new(1))) { IssuedAt = 1 }).ConfigureAwait(false);
            if (outcome.Code != Code.RequestExpired)
                throw new InvalidOperationException($"The cluster did not commit the new time: {outcome.Code.ToName()}. {this}");
        });
    }

    /// <summary>Heals all partitions, and returns when the running replicas have caught up.</summary>
    public Task HealAsync() => Topology.HealAsync();

    /// <summary>
    /// Makes the next change fail, at any replica, client or host. The caller gets the failure at once and without retries. Each call plans the failure
    /// of one more change. Changes through a <see cref="ProposalLane"/>, the cursors of subscriptions and the methods of this class are not affected.
    /// </summary>
    /// <param name="failure">The kind of failure.</param>
    public void FailNextChange(ChangeFailure failure)
    {
        if (!Enum.IsDefined(failure)) throw new ArgumentOutOfRangeException(nameof(failure), failure, "This is not a kind of failure.");
        Failures.Plan(failure);
    }

    /// <summary>Describes each replica in one sentence.</summary>
    public override string ToString() => Topology.ToString();

    /// <summary>Stops all replicas and deletes their files. Dispose the hosts of the cluster first.</summary>
    public async ValueTask DisposeAsync()
    {
        await Topology.DisposeAsync().ConfigureAwait(false);
        while (_keys.TryTake(out var key)) key.Dispose();
        Secret.Dispose();
        ProofTimes.Dispose();
    }

    /// <summary>Returns a client that asks <paramref name="choose"/> for a replica before each attempt.</summary>
    internal IMembership NewClient(Func<RegistryHandlers?> choose) =>
        MembershipClient.InProcess(Topology.ClusterId, _time, new ClientRoute(Topology, Failures, choose).CallAsync);

    /// <summary>Gives a replica that has just started its registry.</summary>
    internal void Serve(MembershipReplica replica)
    {
        var options = new RegistryOptions { AdminTokens = { AdminToken }, FindTimeOfProof = ProofTimes.Find };
        _options.ConfigureRegistry?.Invoke(options);
        replica.Intercept = Failures.InterceptAsync;
        Replicas.Concat(Readers).First(known => known.Id == replica.Status.ReplicaId).Handlers = new(replica, options, Secret, _time);
    }

    private void Configure(MembershipReplicaOptions options)
    {
        (options.SecretId, options.RequestLimitMs) = (Secret.Id, 30_000);
        options.Peers = options.Peers with { BackOffMax = options.Peers.BackOffMin };

        // A skipped month must pass for memberships and nodes, too. A real cluster would take it for an outage.
        options.Limits = options.Limits with { RunningStepMaxMs = long.MaxValue };
        _options.ConfigureReplica?.Invoke(options);
    }
}
