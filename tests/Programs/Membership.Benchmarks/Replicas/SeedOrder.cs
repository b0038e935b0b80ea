using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.Benchmarks.Replicas;

/// <summary>The first content of a new cluster.</summary>
/// <param name="Nodes">The number of nodes with random keys.</param>
/// <param name="Networks">The number of open enterprise networks of the first node, with ids from 1.</param>
internal sealed record SeedOrder(int Nodes, int Networks)
{
    private static readonly ParallelOptions AtOnce = new() { MaxDegreeOfParallelism = 1024 };

    /// <summary>Adds the content as an admin.</summary>
    public async Task<bool> RunAsync(IMembership membership)
    {
        await Parallel.ForAsync(0, Nodes, AtOnce, async (_, cancel) => (await membership.RegisterNodeAsync(NewKey(), cancel: cancel)).Require());
        await Parallel.ForAsync(1, Networks + 1, AtOnce, async (number, cancel) =>
            (await membership.CreateNetworkAsync(
                new() { Creator = new(1), Name = $"net-{number}", Enterprise = true, JoinRule = JoinRule.Open }, cancel)).Require());
        return true;
    }

    private static PublicKey NewKey()
    {
        using var key = NodeKey.Create(stackalloc byte[NodeKey.SeedBytes]);
        return key.PublicKey;
    }
}
