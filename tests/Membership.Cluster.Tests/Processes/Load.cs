using System.Collections.Concurrent;
using Membership.Cluster.Tests.Replicas;

namespace Membership.Cluster.Tests.Processes;

/// <summary>
/// Workers that each own one node, rotate its key, and make it join and leave a network. Each worker knows its next outcome if every earlier request
/// was applied once: the key version counts the rotations, and a second join or leave would be refused.
/// </summary>
internal sealed class Load : IAsyncDisposable
{
    // A fault that follows a wait meets requests in flight.
    private const int BurstAfterWait = 100;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(40);

    private readonly PeerCluster _cluster;
    private readonly NetworkId _network;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentQueue<string> _violations = new();
    private readonly List<Task> _workers = [];
    private int _acknowledged;
    private volatile int _burstEnd;

    private Load(PeerCluster cluster, NetworkId network)
    {
        _cluster = cluster;
        _network = network;
    }

    public int AcknowledgedCount => Volatile.Read(ref _acknowledged);

    public IReadOnlyCollection<string> Violations => _violations;

    public static async Task<Load> StartAsync(PeerCluster cluster, int workers)
    {
        var ids = new RequestIds();
        var owner = await cluster.Client.SendAsync(ids.Make(Actor.Admin(), new RegisterNode(Registrations.NewKey())));
        var network = await cluster.Client.SendAsync(
            ids.Make(Actor.Admin(), new CreateNetwork { Creator = owner.Results.Node, Name = "load", JoinRule = JoinRule.Open }));
        var load = new Load(cluster, network.Results.Network);
        for (var i = 0; i < workers; i++) load._workers.Add(load.WorkAsync());
        return load;
    }

    /// <summary>Waits for the given number of further acknowledgements. The load is at full speed during this wait, and when it ends.</summary>
    public async Task WaitForAcknowledgementsAsync(int count)
    {
        var due = AcknowledgedCount + count;
        _burstEnd = int.MaxValue;
        await Wait.ForAsync(() => Task.FromResult(AcknowledgedCount), reached => reached >= due, $"{due} acknowledgements", () => _cluster.Logs);
        _burstEnd = AcknowledgedCount + BurstAfterWait;
    }

    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_workers);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_workers).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task WorkAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await WorkAsOneNodeAsync();
            }
            catch (TimeoutException)
            {
                // The outcome of the last request is unknown, because all replicas may be paused. The worker continues with another node.
            }
        }
    }

    private async Task WorkAsOneNodeAsync()
    {
        var ids = new RequestIds();
        var node = (await SendAsync(ids, new RegisterNode(Registrations.NewKey()))).Results.Node;
        for (var version = 2u; !_stop.IsCancellationRequested; version++)
        {
            var rotated = await SendAsync(ids, new RotateNodeKey(node, Registrations.NewKey()));
            if (rotated.Results.Number != version)
                _violations.Enqueue($"node {node}: key version {rotated.Results.Number} where {version} was due");
            await SendAsync(ids, new JoinNetwork(node, _network));
            await SendAsync(ids, new LeaveNetwork(node, _network));
        }
    }

    private async Task<Outcome> SendAsync(RequestIds ids, Mutation mutation)
    {
        var settled = ids.Last;
        var outcome = await _cluster.Client.SendAsync(ids.Make(Actor.Admin(), mutation) with { Settled = settled });
        if (!outcome.IsOk) _violations.Enqueue($"{mutation}: {outcome.Code.ToName()}");

        // At full speed, the load would take the processors from a replica that starts.
        if (Interlocked.Increment(ref _acknowledged) > _burstEnd) await Task.Delay(Pause);
        return outcome;
    }
}
