using Membership.Benchmarks.Load;
using Membership.Client;

namespace Membership.Benchmarks.Real;

/// <summary>The part of a load that one host runs.</summary>
/// <param name="Host">The index of the host.</param>
/// <param name="Hosts">The number of hosts.</param>
/// <param name="Fleet">The data of the cluster.</param>
/// <param name="Load">The load of all callers.</param>
internal sealed record HostOrder(int Host, int Hosts, Fleet Fleet, RealOrder Load);

/// <summary>The callers in the process of a replica.</summary>
internal sealed class HostCallers(IMembership membership)
{
    private (int Number, NodeClient Client)[]? _callers;

    public Task<LoadResult> RunAsync(HostOrder order)
    {
        _callers ??=
        [
            .. from number in Enumerable.Range(1, RealLoad.Clients)
               where number % order.Hosts == order.Host
               select (number, new NodeClient(FleetShare.OfCaller(order.Fleet, number), membership)),
        ];
        var operations = _callers.Select(caller => RealLoad.Mix(caller.Client, order.Load, caller.Number));
        return ClosedLoop.RunAsync([.. operations], TimeSpan.FromSeconds(order.Load.Seconds));
    }
}
