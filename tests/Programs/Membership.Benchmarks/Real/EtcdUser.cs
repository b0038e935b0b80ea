using Membership.Benchmarks.Etcd;

namespace Membership.Benchmarks.Real;

/// <summary>A user of etcd, which has a key for each membership. A change is a plain put. The user's certificate authenticates it.</summary>
internal sealed class EtcdUser(EtcdClient connection, FleetShare share) : IRealClient
{
    public static string NameOf(int index) => $"node-{index}";

    public static int CountKeys(Fleet fleet) => KeyOf(fleet.Nodes + 1, 0);

    public ValueTask<string?> ChangeAsync() => new(connection.PutAsync(KeyOf(share.DrawChange().Node, 0)));

    public ValueTask<string?> RenewAsync() => throw new NotSupportedException("etcd does not write the renewal of a lease to its log.");

    public ValueTask<string?> ReadAsync()
    {
        var (node, _, index) = share.DrawMembership();
        return new(connection.GetAsync(KeyOf(node, index)));
    }

    public Task WatchAsync(int node, Action onChange) => connection.WatchAsync(KeyOf(node, 0), onChange);

    public ValueTask DisposeAsync()
    {
        connection.Dispose();
        return default;
    }

    private static int KeyOf(int node, int index) => (node * Fleet.NetworksOfNode) + index;
}
