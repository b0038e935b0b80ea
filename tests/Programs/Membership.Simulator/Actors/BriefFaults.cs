using Membership.Simulator.Cluster;
using Membership.Simulator.World;

namespace Membership.Simulator.Actors;

/// <summary>Causes faults that keep no voter silent for an election timeout.</summary>
internal sealed class BriefFaults(SimulatedCluster cluster, IReadOnlyList<Machine> voters, Machine leader)
{
    // A commit or an answer can wait for two flushes in a row. Together they stay below the shortest election timeout.
    private static readonly TimeSpan TwoFlushesMax = TimeSpan.FromMilliseconds(250);

    private readonly Chance _chance = cluster.Chance;

    /// <summary>Causes faults of one random kind, and returns when they have ended.</summary>
    public Task RunAsync() =>
        _chance.Pick<Func<Task>>(ReloadProxiesAsync, ReloadProxiesAsync, RestartProxyAsync, SlowFlushesAsync, SlowFlushesAsync, PauseAsync)();

    /// <summary>Closes connections several times. The closing end sees an error, and the other end sees an orderly close.</summary>
    public async Task ReloadProxiesAsync()
    {
        for (var reloads = _chance.Next(1, 6); reloads > 0; reloads--)
        {
            await cluster.WaitAsync(200, 600);

            // The first closing can hit this round, and the second one the handshake of the next connection.
            if (_chance.OneIn(2)) leader.Life!.Engine!.Cluster.StartRound();
            for (var closings = _chance.Next(1, 3); closings > 0; closings--)
            {
                await cluster.WaitAsync(0, 8);
                foreach (var machine in Choose("closed connections")) machine.Life!.Network.CloseConnections();
            }
        }
    }

    /// <summary>Slows two to five flushes of some logs.</summary>
    public Task SlowFlushesAsync() => Task.WhenAll(Choose("slow flushes").Select(machine => SlowAsync(machine.LogWrites)));

    private async Task SlowAsync(WriteSpeed writes)
    {
        var left = _chance.Next(2, 6);
        var length = _chance.OneIn(2) ? TwoFlushesMax / 2 : _chance.Ms(100, TwoFlushesMax.TotalMilliseconds);
        var former = (Length: TimeSpan.Zero, End: TimeSpan.Zero);
        writes.Spike = Draw;
        await cluster.WaitAsync(3_000, 5_000);
        writes.Spike = null;

        TimeSpan Draw()
        {
            if (left-- <= 0) return TimeSpan.Zero;
            var room = cluster.Time.Now <= former.End ? TwoFlushesMax - former.Length : TwoFlushesMax;
            var spike = length < room ? length : room;
            former = (spike, cluster.Time.Now + spike + TimeSpan.FromMilliseconds(cluster.Setting.WriteMsMax));
            return spike;
        }
    }

    // New connections are refused for a moment, too.
    private async Task RestartProxyAsync()
    {
        var links = cluster.Network.Links;
        var cutsBreak = links.CutsBreak;
        links.CutsBreak = true;
        foreach (var machine in Choose("refused connections"))
        {
            links.Isolate(machine.Id);
            machine.Life!.Network.CloseConnections();
        }

        await cluster.WaitAsync(10, 80);
        links.Mend();
        links.CutsBreak = cutsBreak;
    }

    private async Task PauseAsync()
    {
        var paused = Choose("pauses");
        foreach (var machine in paused) machine.Life!.Process.Pause();
        await cluster.WaitAsync(10, 150);
        foreach (var machine in paused) machine.Life!.Process.Resume(_chance);
    }

    private IReadOnlyList<Machine> Choose(string kind)
    {
        var chosen = _chance.Pick<IReadOnlyList<Machine>>([leader], [leader], [.. voters.Except([leader])], voters);
        cluster.Trace.Write("BRIEF", $"{kind} at {string.Join(' ', chosen)}");
        cluster.Trace.Count($"brief {kind}");
        return chosen;
    }
}
