using System.Net;
using System.Reflection;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Membership.Cluster.Tests.Log;
using Membership.Cluster.Tests.Support;
using Membership.Replication.Storage;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Membership.Cluster.Tests.RaftPackage;

/// <summary>The settings of one node of a <see cref="TestCluster"/>.</summary>
internal sealed record ClusterSetup
{
    /// <summary>Opens the log; null for a <see cref="DurableLog"/>.</summary>
    public Func<string, ListStateMachine, IPersistentState>? Log { get; init; }

    /// <summary>By default, a request fails only when the test breaks its link.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromDays(1);

    public int WarmupRounds { get; init; } = 10;

    /// <summary>Wraps the log before the cluster receives it.</summary>
    public Func<IPersistentState, IPersistentState>? Trail { get; init; }
}

/// <summary>One Raft node on loopback in this process, with its log. Only the test ends its election timeout.</summary>
internal sealed class TestNode(string folder, IPEndPoint address, Links links, ClusterSetup setup) : IAsyncDisposable
{
    private const int DayMs = 24 * 60 * 60 * 1000;
    private const double HeartbeatMs = 20;
    private const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly string ballast = new('b', 1 << 20);

    public IPEndPoint Address => address;

    public string Folder => folder;

    public ListStateMachine Machine { get; private set; } = new();

    public IPersistentState Log { get; private set; } = null!;

    public RaftCluster Raft { get; private set; } = null!;

    public bool Running { get; private set; }

    public long Applied => Log is DurableLog durable ? durable.LastAppliedIndex : ((WriteAheadLog)Log).LastAppliedIndex;

    public bool Leads => Running && !Raft.LeadershipToken.IsCancellationRequested;

    /// <summary>Starts the node with its initial members.</summary>
    public async Task StartAsync(
        IEnumerable<EndPoint> members, bool coldStart = false, IClusterConfigurationStorage<EndPoint>? storage = null, ListSnapshot? snapshot = null)
    {
        Machine = new ListStateMachine(snapshot);
        Log = setup.Log?.Invoke(folder, Machine) ?? Logs.Durable(folder, Machine);
        var configuration = new RaftCluster.CustomTransportConfiguration(
            address,
            new SocketTransportFactory(Options.Create(new SocketTransportOptions()), NullLoggerFactory.Instance),
            links.FactoryFor(address))
        {
            ConfigurationStorage = storage!,
            ColdStart = coldStart,
            LowerElectionTimeout = DayMs,
            UpperElectionTimeout = DayMs,
            HeartbeatThreshold = HeartbeatMs / DayMs,
            RequestTimeout = setup.RequestTimeout,
            ConnectTimeout = setup.RequestTimeout,
            WarmupRounds = setup.WarmupRounds,
        };
        if (configuration.ConfigurationStorage is InMemoryClusterConfigurationStorage<EndPoint> inMemory)
        {
            var seed = inMemory.CreateInitialConfigurationBuilder();
            seed.UnionWith(members);
            seed.Build();
        }

        Raft = new RaftCluster(configuration) { AuditTrail = setup.Trail?.Invoke(Log) ?? Log };

        // Every silence is longer than this timeout of -1 ms, so a follower votes even right after a request of a leader.
        PackageField("electionTimeout").SetValue(Raft, Timeout.Infinite);
        await Raft.StartAsync();
        Running = true;
    }

    /// <summary>Ends the election timeout. Does nothing unless the node is a follower that has not begun its pre-vote.</summary>
    public void Stand()
    {
        var state = PackageField("state").GetValue(Raft)!;
        if (state.GetType().GetProperty("IsExpired", Hidden)?.GetValue(state) is false)
            state.GetType().GetMethod("StartServing", Hidden)!.Invoke(state, [TimeSpan.Zero]);
    }

    /// <summary>Ends the election timeout whenever the node is a follower, until the condition holds.</summary>
    public Task StandUntilAsync(Func<bool> condition, string what) => Wait.UntilAsync(
        () =>
        {
            if (condition()) return true;
            Stand();
            return false;
        },
        what);

    /// <summary>Makes this node the leader, and returns when its first entry is committed.</summary>
    public async Task<TestNode> LeadAsync()
    {
        await StandUntilAsync(() => Leads, "the node to lead");
        return this;
    }

    /// <summary>Sends a request that changes nothing. It follows this node's earlier requests to the other node on the same connection.</summary>
    public Task AskAsync(TestNode other) =>
        ((IClusterMember)Raft.Members.Single(member => member.EndPoint.Equals(other.Address))).GetMetadataAsync(refresh: true).AsTask().WaitAsync(Logs.Soon);

    /// <summary>Proposes an entry with the last term of this node's log, and returns when the entry is applied here.</summary>
    public async Task ReplicateAsync(string payload, CancellationToken token = default) =>
        await Raft.ReplicateAsync(Logs.Entry(await Log.LastTermAsync(), payload), token);

    /// <summary>Proposes entries of 1 MiB, several at a time, until the given number is applied here.</summary>
    public Task ReplicateBallastAsync(int mebibytes) => Parallel.ForAsync(
        0, mebibytes, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (_, token) => await ReplicateAsync(ballast, token));

    public async Task StopAsync()
    {
        if (!Running)
            return;
        Running = false;
        Machine.Stall.Release();
        await Raft.StopAsync();
        await Raft.DisposeAsync();
        await ((IAsyncDisposable)Log).DisposeAsync();
    }

    public async ValueTask DisposeAsync() => await StopAsync();

    private static FieldInfo PackageField(string name) => typeof(RaftCluster).BaseType!.GetField(name, Hidden)!;
}

/// <summary>Several nodes with links between them.</summary>
internal sealed class TestCluster : IAsyncDisposable
{
    private readonly TestFolder folder = new();

    public TestCluster(int nodes, ClusterSetup? setup = null)
        : this([.. Enumerable.Repeat(setup ?? new ClusterSetup(), nodes)])
    {
    }

    private TestCluster(ClusterSetup[] setups)
    {
        var addresses = LoopbackPorts.Take(setups.Length);
        Nodes = [.. setups.Select((setup, i) => new TestNode(folder[$"node-{i}"], addresses[i], Links, setup))];
    }

    public Links Links { get; } = new();

    public TestNode[] Nodes { get; }

    public TestFolder Folder => folder;

    public IEnumerable<EndPoint> Addresses => Nodes.Select(node => node.Address);

    public static Task<TestCluster> StartAsync(int nodes, ClusterSetup? setup = null) =>
        StartAsync([.. Enumerable.Repeat(setup ?? new ClusterSetup(), nodes)]);

    /// <summary>Starts nodes with different settings.</summary>
    public static async Task<TestCluster> StartAsync(params ClusterSetup[] setups)
    {
        var cluster = new TestCluster(setups);
        foreach (var node in cluster.Nodes)
            await node.StartAsync(cluster.Addresses);
        return cluster;
    }

    /// <summary>Makes the first node the leader.</summary>
    public Task<TestNode> LeaderAsync() => Nodes[0].LeadAsync();

    public TestNode[] Others(params TestNode[] than) => [.. Nodes.Except(than)];

    /// <summary>Makes the requests from and to the node wait.</summary>
    public void Isolate(TestNode node) => ForLinksOf(node, Links.Cut);

    /// <summary>Makes the requests from and to the node fail, including those that wait.</summary>
    public void Disconnect(TestNode node) => ForLinksOf(node, Links.Break);

    public async ValueTask DisposeAsync()
    {
        // The package stops only after its requests have ended.
        foreach (var node in Nodes)
            Disconnect(node);
        foreach (var node in Nodes)
            await node.StopAsync();
        folder.Dispose();
    }

    private void ForLinksOf(TestNode node, Action<EndPoint, EndPoint> change)
    {
        foreach (var other in Others(node))
        {
            change(node.Address, other.Address);
            change(other.Address, node.Address);
        }
    }
}
