using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Replicas;
using Membership.Client;

namespace Membership.Benchmarks.Watch;

/// <summary>The hidden mode <c>watch</c>: many watchers in their own process.</summary>
internal sealed class WatchProcess
{
    public const string Mode = "watchers";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private readonly Lock _sync = new();
    private readonly List<BareWatcher> _watchers = [];
    private readonly List<BareWatcher> _ended = [];
    private string? _firstFailure;

    public static async Task<int> RunAsync()
    {
        var watchers = new WatchProcess();
        await new CommandLoop()
            .On<WatchOrder>("open", order => Task.FromResult<object>(watchers.Open(order)))
            .On<object?>("report", _ => Task.FromResult<object>(watchers.Report()))
            .RunAsync(ready: true);
        return 0;
    }

    /// <summary>Creates a client of one replica.</summary>
    public static MembershipClient Connect(int port) => new(
        new() { Cluster = ReplicaPlan.ClusterId, Replicas = [new("127.0.0.1", port)] }, ClientIdentity.AdminToken(ReplicaPlan.AdminToken));

    // The watchers end with the process.
    private bool Open(WatchOrder order)
    {
        for (var i = 0; i < order.Count; i++) _watchers.Add(new(order.Ports[i % order.Ports.Length], 1 + i % order.Networks, order.Revision));
        new Thread(Look) { IsBackground = true }.Start();
        return true;
    }

    private WatchReport Report()
    {
        lock (_sync)
        {
            var all = _watchers.Concat(_ended).ToArray();
            return new(all.Sum(watcher => watcher.Bytes), all.Sum(watcher => watcher.Pages), all.Sum(watcher => watcher.Gaps), _ended.Count, _firstFailure);
        }
    }

    private void Look()
    {
        while (true)
        {
            lock (_sync) _watchers.RemoveAll(HasEnded);
            Thread.Sleep(Pause);
        }
    }

    private bool HasEnded(BareWatcher watcher)
    {
        try
        {
            watcher.Look();
            return false;
        }
        catch (Exception e)
        {
            _firstFailure ??= e.Message;
            _ended.Add(watcher);
            return true;
        }
    }
}

/// <summary>The watchers to start.</summary>
/// <param name="Count">The number of watchers, each with its own connection.</param>
/// <param name="Ports">The ports of the replicas that serve them.</param>
/// <param name="Networks">The number of watched networks, with ids from 1.</param>
/// <param name="Revision">The first revision.</param>
internal sealed record WatchOrder(int Count, int[] Ports, int Networks, ulong Revision);

/// <summary>The totals of all watchers.</summary>
/// <param name="Bytes">The received bytes.</param>
/// <param name="Pages">The number of answers.</param>
/// <param name="Gaps">The number of times that requested events were gone.</param>
/// <param name="Failures">The number of watchers that ended.</param>
/// <param name="FirstFailure">The message of the first failure.</param>
internal sealed record WatchReport(long Bytes, long Pages, int Gaps, int Failures, string? FirstFailure);
