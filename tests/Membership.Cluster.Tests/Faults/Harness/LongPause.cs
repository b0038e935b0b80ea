using Membership.Cluster.Tests.Faults.Histories;

namespace Membership.Cluster.Tests.Faults.Harness;

/// <summary>
/// Pauses a replica for longer than the life of a session, by moving all clocks. Meanwhile the replica's sockets hold copies of requests with a token, which
/// other replicas have answered.
/// </summary>
/// <param name="cluster">The replicas.</param>
/// <param name="ask">Sends a change with a token through a new client that begins at the given replica, and records it in the history.</param>
/// <param name="say">Writes to the journal.</param>
internal sealed class LongPause(FaultCluster cluster, Func<int, Task<Reply>> ask, Action<string> say)
{
    private const int Visitors = 4;

    // One entry moves session time by at most this step.
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Length = TimeSpan.FromSeconds(220);
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);

    public async Task RunAsync(int victim)
    {
        // A client whose clock was doubted omits the time of its requests for a minute. Only a pause in real time protects such requests.
        await PassAsync(TimeSpan.FromSeconds(70), victim);
        var replica = cluster.Replicas[victim];
        say($"pause {replica.Id} for {Length.TotalSeconds} s of all clocks");
        replica.Process!.Signal(UnixSignal.Stop);
        await Task.WhenAll(Enumerable.Range(0, Visitors).Select(_ => ask(victim)));
        await PassAsync(Length, victim + 1);
        replica.Process!.Signal(UnixSignal.Continue);
        if (!await cluster.WaitForRecoveryAsync(replica, Limit)) throw new InvalidOperationException($"Replica {replica.Id} has lost its vote in a pause.");
    }

    private async Task PassAsync(TimeSpan length, int replica)
    {
        for (var passed = TimeSpan.Zero; passed < length; passed += Step)
        {
            cluster.Skip(Step);
            await ask(replica);
        }
    }
}
