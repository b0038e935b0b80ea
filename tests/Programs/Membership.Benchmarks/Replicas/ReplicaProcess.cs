using System.Text.Json;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Real;
using Membership.Protocol.Tokens;
using Membership.Registry;
using Membership.Registry.Wire;
using Membership.Replication;
using Microsoft.Extensions.Logging;

namespace Membership.Benchmarks.Replicas;

/// <summary>The hidden mode <c>replica</c>: one replica that serves clients, and can run clients in its own process.</summary>
internal static class ReplicaProcess
{
    public const string Mode = "replica";

    public static async Task<int> RunAsync(string planText)
    {
        var plan = JsonSerializer.Deserialize<ReplicaPlan>(planText, CommandJson.ForBuild)!;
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
        var membership = handlers.CreateClient();
        var callers = new HostCallers(membership);
        await new CommandLoop()
            .On<object?>("status", _ => Task.FromResult<object>(Describe(replica)))
            .On<object?>("heap", _ => Task.FromResult<object>(GC.GetTotalMemory(forceFullCollection: true)))
            .On<object?>("read", async _ => (await membership.Within(Wait.Limit).GetNetworkAsync(new(1))).Require() is not null)
            .On<SeedOrder>("seed", async order => await order.RunAsync(membership))
            .On<Fleet>("fleet", async fleet => await fleet.SeedAsync(membership))
            .On<HostOrder>("mix", async order => await callers.RunAsync(order))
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
}

/// <summary>The status of a replica.</summary>
internal sealed record ReplicaReport(bool IsLeader, bool HasLeader, ulong Revision, long AppliedIndex, string? Fault);
