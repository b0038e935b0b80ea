using System.Text.Json;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Load;
using Membership.Benchmarks.Replicas;
using Membership.Replication;

namespace Membership.Benchmarks.MachineLimits;

/// <summary>
/// The hidden mode <c>bare-raft</c>: the Raft package with its own log and an empty state machine. A follower flushes the log before it answers.
/// </summary>
internal static class BareRaftProcess
{
    public const string Mode = "bare-raft";

    private const int CommandBytes = 100;

    public static async Task<int> RunAsync(string planText)
    {
        var plan = JsonSerializer.Deserialize<ReplicaPlan>(planText)!;
        await using var log = new FlushingLog(plan.Folder, new EmptyStateMachine());
        await using var cluster = new RaftCluster(Configure(plan)) { AuditTrail = log };
        await cluster.StartAsync();
        var proposer = new BareProposer(cluster, log);
        Task? proposing = null;
        await new CommandLoop()
            .On<object?>("status", _ => Task.FromResult<object>(new Replicas.ReplicaReport(
                !cluster.LeadershipToken.IsCancellationRequested, cluster.Leader is not null, Revision: 0, AppliedIndex: 0, Fault: null)))
            .On<LoadOrder>("load", async order =>
            {
                proposing ??= Task.Run(proposer.RunAsync);
                var clients = Enumerable.Range(0, order.Clients).Select(_ => ToClient(proposer)).ToList();
                var load = ClosedLoop.RunAsync(clients, TimeSpan.FromSeconds(order.Seconds));
                if (await Task.WhenAny(load, proposing) == proposing) await proposing;
                return await load;
            })
            .RunAsync(ready: true);
        await cluster.StopAsync();
        return 0;
    }

    /// <summary>Runs a load with the given number of callers in the leader's process.</summary>
    public static async Task<LoadResult> LoadAsync(ReplicaGroup group, int callers, TimeSpan length) =>
        await group.Processes[await group.LeaderAsync()].AskAsync<LoadResult>("load", new LoadOrder(Operation.Mutations, callers, length.TotalSeconds, 0, 0));

    private static Func<ValueTask<string?>> ToClient(BareProposer proposer) => async () =>
    {
        await proposer.ProposeAsync(new byte[CommandBytes]);
        return null;
    };

    // The timeouts are the defaults of MembershipReplicaOptions.
    private static RaftCluster.TcpConfiguration Configure(ReplicaPlan plan)
    {
        var options = plan.ToOptions();
        var configuration = new RaftCluster.TcpConfiguration(options.RaftListen)
        {
            ConfigurationStorage = null!,
            ColdStart = false,
            LowerElectionTimeout = options.ElectionTimeoutMinMs,
            UpperElectionTimeout = options.ElectionTimeoutMaxMs,
            HeartbeatThreshold = options.HeartbeatThreshold,
            RequestTimeout = options.RequestTimeout,
            ConnectTimeout = options.RequestTimeout,
        };
        var seed = ((InMemoryClusterConfigurationStorage<System.Net.EndPoint>)configuration.ConfigurationStorage).CreateInitialConfigurationBuilder();
        seed.UnionWith(options.Replicas.Select(replica => replica.RaftEndPoint));
        seed.Build();
        return configuration;
    }
}
