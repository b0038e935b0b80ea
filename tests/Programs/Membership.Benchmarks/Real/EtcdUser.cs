using Membership.Benchmarks.Etcd;

namespace Membership.Benchmarks.Real;

/// <summary>A user of etcd that puts and gets a key of its own. Its certificate authenticates it.</summary>
internal sealed class EtcdUser(EtcdClient connection, int index) : IRealClient
{
    public static string NameOf(int index) => $"node-{index}";

    public ValueTask<string?> ChangeAsync() => new(connection.PutAsync(index));

    public ValueTask<string?> ReadAsync() => new(connection.GetAsync(index));

    public Task WatchAsync(int client, Action onChange) => connection.WatchAsync(client, onChange);

    public ValueTask DisposeAsync()
    {
        connection.Dispose();
        return default;
    }
}
