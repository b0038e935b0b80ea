using System.Diagnostics;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Load;
using Membership.Benchmarks.Real;
using Membership.Benchmarks.Replicas;
using Membership.Client;
using Membership.Protocol.Requests;
using Membership.Queries;
using Membership.Replication;
using Membership.State;

namespace Membership.Benchmarks.Embedded;

/// <summary>The work that both embedded APIs can do.</summary>
internal enum EmbeddedWork
{
    Changes,
    RoleCheck,
    StaleRoleCheck,
    BoundedRoleCheck,
    StaleList,
}

/// <summary>One run of one API.</summary>
/// <param name="Work">The work.</param>
/// <param name="IsDirect">True for <see cref="MembershipReplica"/>, and false for <see cref="IMembership"/>.</param>
/// <param name="Callers">The number of callers.</param>
/// <param name="Seconds">The length of the run.</param>
internal sealed record EmbeddedOrder(EmbeddedWork Work, bool IsDirect, int Callers, double Seconds);

/// <summary>The calls a second of one run, and the allocated bytes of the whole process for each call.</summary>
internal sealed record EmbeddedRate(double PerSecond, double Bytes);

/// <summary>The share of the real mix that one host runs.</summary>
/// <param name="Host">The index of the host.</param>
/// <param name="Hosts">The number of hosts.</param>
/// <param name="Load">The load of all clients.</param>
internal sealed record HostMix(int Host, int Hosts, RealOrder Load)
{
    /// <summary>Runs a load in all hosts, and returns the sum of their rates.</summary>
    public static async Task<double> RunAsync(ReplicaGroup hosts, RealOrder load) =>
        (await Task.WhenAll(hosts.Processes.Select((host, i) => host.AskAsync<LoadResult>("mix", new HostMix(i, hosts.Count, load)))))
        .Sum(result => result.RateWithoutFailures());
}

/// <summary>The callers in the process of a replica.</summary>
internal sealed class EmbeddedCallers(MembershipReplica replica, IMembership membership)
{
    private const int Members = 1000;

    private static readonly QueryOptions Stale = new() { Consistency = Consistency.Stale };
    private static readonly QueryOptions Bounded = Stale with { MaxLagMs = 1000 };
    private static readonly ListOptions Page = new() { Consistency = Consistency.Stale, Limit = Members };

    private readonly Dictionary<int, NodeClient> _mix = [];
    private NodeId[] _nodes = [];
    private NetworkId _full;
    private NetworkId _busy;

    public async Task<EmbeddedRate> RunAsync(EmbeddedOrder order)
    {
        if (_nodes.Length == 0) await PrepareAsync();
        var call = order.IsDirect ? Direct(order.Work) : Typed(order.Work);

        // A stale read takes less time than a precise timestamp and a histogram would.
        var (bytes, clock, end) = (GC.GetTotalAllocatedBytes(precise: true), Stopwatch.StartNew(), Environment.TickCount64 + (long)(1000 * order.Seconds));
        var counts = await Task.WhenAll(_nodes[..order.Callers].Select(node => Task.Run(async () =>
        {
            var count = 0L;
            for (; Environment.TickCount64 < end; count++)
            {
                if (!await call(node)) throw new InvalidOperationException($"A call of {order} failed.");
            }

            return count;
        })));
        return new(counts.Sum() / clock.Elapsed.TotalSeconds, (GC.GetTotalAllocatedBytes(precise: true) - bytes) / (double)counts.Sum());
    }

    /// <summary>Runs this host's callers of the real mix. The host has authenticated each as its node.</summary>
    public Task<LoadResult> MixAsync(HostMix order)
    {
        foreach (var index in Enumerable.Range(1, RealLoad.Clients).Where(index => index % order.Hosts == order.Host && !_mix.ContainsKey(index)))
            _mix[index] = new(index, membership);
        return ClosedLoop.RunAsync([.. _mix.Select(caller => RealLoad.Mix(caller.Value, order.Load, caller.Key))], TimeSpan.FromSeconds(order.Load.Seconds));
    }

    private static QueryResult<RoleAnswer> RoleOf(MembershipState state, (NetworkId Network, NodeId Node) of) => new Viewer(state, Actor.Admin()).GetMemberRole(of.Network, of.Node);

    private Func<NodeId, ValueTask<bool>> Typed(EmbeddedWork work) => work switch
    {
        EmbeddedWork.Changes => async node => (await membership.JoinNetworkAsync(node, _busy)).IsDone && (await membership.LeaveNetworkAsync(node, _busy)).IsDone,
        EmbeddedWork.RoleCheck => async node => (await membership.GetMemberRoleAsync(_full, node)).IsDone,
        EmbeddedWork.StaleRoleCheck => async node => (await membership.GetMemberRoleAsync(_full, node, Stale)).IsDone,
        EmbeddedWork.BoundedRoleCheck => async node => (await membership.GetMemberRoleAsync(_full, node, Bounded)).IsDone,
        _ => async _ => (await membership.ListNodesAsync(_full, Page)).IsDone,
    };

    // The replica has no bounded read, so the stale read stands for it.
    private Func<NodeId, ValueTask<bool>> Direct(EmbeddedWork work) => work switch
    {
        EmbeddedWork.Changes => async node =>
            (await replica.ProposeAsync(new JoinNetwork(node, _busy), Actor.Admin())).IsOk && (await replica.ProposeAsync(new LeaveNetwork(node, _busy), Actor.Admin())).IsOk,
        EmbeddedWork.RoleCheck => async node => (await replica.TryReadAsync((_full, node), RoleOf)).Answer is not null,
        EmbeddedWork.StaleRoleCheck or EmbeddedWork.BoundedRoleCheck => node => new(replica.Read((_full, node), RoleOf).IsOk),
        _ => _ => new(replica.Read(_full, static (state, network) => new Viewer(state, Actor.Admin()).ListNodes(network, Members)).IsOk),
    };

    private async Task PrepareAsync()
    {
        _nodes = await Task.WhenAll(Enumerable.Range(-Members, Members).Select(async number =>
        {
            using var key = NodeClient.KeyOf(number);
            return (await membership.RegisterNodeAsync(key.PublicKey)).Require().Node;
        }));
        _full = (await membership.CreateNetworkAsync(new() { Creator = _nodes[^1], Name = "full" })).Require().Network;
        _busy = (await membership.CreateNetworkAsync(new() { Creator = _nodes[^1], Name = "busy" })).Require().Network;
        await Task.WhenAll(_nodes[..^1].Select(async node => (await membership.JoinNetworkAsync(node, _full)).Require()));
    }
}
