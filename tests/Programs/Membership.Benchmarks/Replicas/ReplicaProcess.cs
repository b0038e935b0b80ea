using System.Text.Json;
using Membership.Benchmarks.Embedded;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Load;
using Membership.Protocol.Signing;
using Membership.Protocol.Tokens;
using Membership.Queries;
using Membership.Registry;
using Membership.Registry.Wire;
using Membership.Replication;
using Membership.State;
using Microsoft.Extensions.Logging;

namespace Membership.Benchmarks.Replicas;

/// <summary>The hidden mode <c>replica</c>: one replica that serves clients, and can run clients in its own process.</summary>
internal static class ReplicaProcess
{
    public const string Mode = "replica";

    // The number of concurrent proposals during the setup.
    private const int SeedsAtATime = 1024;

    public static async Task<int> RunAsync(string planText)
    {
        var plan = JsonSerializer.Deserialize<ReplicaPlan>(planText)!;
        // With cut links the package logs an error for each request. Faults that stop a replica are in its status.
        using var loggers = LoggerFactory.Create(log => log
            .SetMinimumLevel(LogLevel.Error)
            .AddFilter("DotNext", plan.Setup.CanBeCut ? LogLevel.None : LogLevel.Error)
            .AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace));
        using var secret = new ClusterSecret(new byte[ClusterSecret.Bytes]);
        var options = plan.ToOptions();
        options.SecretId = secret.Id;
        var links = new CuttableNetwork(options.Replicas);
        if (plan.Setup.CanBeCut) options.Peers = new() { Network = links };
        await using var replica = new MembershipReplica(options, loggers);
        await replica.StartAsync();
        var handlers = new RegistryHandlers(replica, new() { AdminTokens = { ReplicaPlan.AdminToken } }, secret);
        await using var server = Serve(handlers, plan, loggers);
        await server.StartAsync();
        var (callers, embedded) = (new CallerPool(), new EmbeddedCallers(replica, handlers.CreateClient()));
        await new CommandLoop()
            .On<object?>("status", _ => Task.FromResult<object>(Describe(replica)))
            .On<object?>("heap", _ => Task.FromResult<object>(GC.GetTotalMemory(forceFullCollection: true)))
            .On<SeedOrder>("seed", order => SeedAsync(replica, order))
            .On<LoadOrder>("load", async order => await callers.RunAsync(order, _ => new ReplicaTarget(replica)))
            .On<EmbeddedOrder>("embedded", async order => await embedded.RunAsync(order))
            .On<HostMix>("mix", async order => await embedded.MixAsync(order))
            .On<string[]>("cut", others =>
            {
                foreach (var other in others) links.Cut(other);
                return Task.FromResult<object>(true);
            })
            .On<object?>("mend", _ =>
            {
                links.Mend();
                return Task.FromResult<object>(true);
            })
            .RunAsync(ready: true);
        return 0;
    }

    private static RegistryServer Serve(RegistryHandlers handlers, ReplicaPlan plan, ILoggerFactory loggers)
    {
        var id = ReplicaPlan.IdOf(plan.Index);
        var wire = new WireOptions
        {
            EndPoint = ReplicaPlan.Loopback(plan.WirePort),
            CertificateFiles = plan.Setup.Tls is { } tls ? new(tls.CertificateOf(id), tls.KeyOf(id)) : null,
        };

        // Most benchmarks have few nodes, and each represents many.
        if (!plan.Setup.LimitsCallers) wire = wire with { NodeMutationsPerSecond = 1_000_000, NodeMutationsBurst = 10_000_000 };
        return new(handlers, wire, loggers);
    }

    private static ReplicaReport Describe(MembershipReplica replica)
    {
        var status = replica.Status;
        return new(status.Role == ReplicaRole.Leader, status.Leader is not null, status.Revision, status.AppliedIndex, status.Fault?.ToString());
    }

    private static async Task<object> SeedAsync(MembershipReplica replica, SeedOrder order)
    {
        var target = new ReplicaTarget(replica);
        foreach (var key in order.Keys) await ProposeAllAsync(target, [new RegisterNode(new(Convert.FromBase64String(key)))]);
        await ProposeAllAsync(target, Enumerable.Range(0, order.Nodes)
            .Select(_ => (Mutation)new RegisterNode(NewKey())));
        await ProposeAllAsync(target, Enumerable.Range(1, order.Networks).Select(i => (Mutation)new CreateNetwork
        {
            Creator = new(1),
            Name = $"net-{i}",
            Enterprise = true,
        }));
        return true;
    }

    private static PublicKey NewKey()
    {
        using var key = NodeKey.Create(stackalloc byte[NodeKey.SeedBytes]);
        return key.PublicKey;
    }

    private static Task ProposeAllAsync(ReplicaTarget target, IEnumerable<Mutation> mutations) => Parallel.ForEachAsync(
        mutations, new ParallelOptions { MaxDegreeOfParallelism = SeedsAtATime }, async (mutation, _) =>
        {
            if (await target.ProposeAsync(mutation) is { } failure) throw new InvalidOperationException(failure);
        });
}

/// <summary>The first content of a new cluster.</summary>
/// <param name="Keys">The public keys of the first nodes in base64. They are registered one after another, so that their ids follow this
/// order.</param>
/// <param name="Nodes">The number of additional nodes with random keys.</param>
/// <param name="Networks">The number of open enterprise networks of the first node, with ids from 1.</param>
internal sealed record SeedOrder(string[] Keys, int Nodes, int Networks);

/// <summary>The status of a replica.</summary>
internal sealed record ReplicaReport(bool IsLeader, bool HasLeader, ulong Revision, long AppliedIndex, string? Fault);

/// <summary>Performs operations by direct calls to a replica in this process.</summary>
internal sealed class ReplicaTarget(MembershipReplica replica) : IMembershipTarget
{
    public ValueTask<string?> JoinAsync(NodeId node, NetworkId network) => ProposeAsync(new JoinNetwork(node, network));

    public ValueTask<string?> LeaveAsync(NodeId node, NetworkId network) => ProposeAsync(new LeaveNetwork(node, network));

    public ValueTask<string?> SetTagsAsync(NodeId node, NetworkId network, string tag) =>
        ProposeAsync(new SetMemberTags(network, node, [tag]));

    public async ValueTask<string?> ReadTagsAsync(NodeId node, NetworkId network, bool isStale)
    {
        var code = isStale ? replica.Read((node, network), ReadTags) : await replica.ReadAsync((node, network), ReadTags);
        return code == Code.Ok ? null : code.ToText();
    }

    private static Code ReadTags(MembershipState state, (NodeId Node, NetworkId Network) of) =>
        new Viewer(state, Actor.Admin()).GetMemberTags(of.Network, of.Node).Code;

    public async ValueTask<string?> ProposeAsync(Mutation mutation)
    {
        var outcome = await replica.ProposeAsync(mutation, Actor.Admin());
        return outcome.IsOk ? null : $"{mutation.Kind}: {outcome.Code.ToText()}";
    }
}
