using System.Globalization;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Watch;

namespace Membership.Benchmarks.Etcd;

/// <summary>Watchers of one prefix, each with its own connection. They are spread over the members, as the streams of a <see cref="PeerCrowd"/> are.</summary>
internal sealed class EtcdCrowd(EtcdGroup group, EtcdClient writer) : IDisposable
{
    private readonly List<EtcdClient> _clients = [writer];
    private readonly List<Arrivals> _watchers = [];
    private int _changes;

    public async Task OpenAsync(int watchers)
    {
        for (var i = 0; i < watchers; i++)
        {
            _clients.Add(await EtcdClient.ConnectAsync(group.ClientPorts[i % group.ClientPorts.Length]));
            var arrivals = new Arrivals();
            arrivals.Reading = await _clients[^1].WatchAllAsync(arrivals.Add);
            _watchers.Add(arrivals);
        }
    }

    /// <summary>Writes an endpoint to random keys at a fixed rate.</summary>
    public Task<FanOut> ChangeAsync(int perSecond, TimeSpan length) => FanOut.MeasureAsync(
        perSecond,
        length,
        async () => (await writer.PutAsync(Random.Shared.Next(_watchers.Count), string.Create(CultureInfo.InvariantCulture, $"192.0.2.2:{++_changes}")),
            _watchers),
        () => group.ProcessIds.Sum(id => ProcessUsage.CpuSecondsOf(id)));

    public void Dispose() => _clients.ForEach(client => client.Dispose());
}
