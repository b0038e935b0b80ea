using Membership.Simulator.Actors;
using Membership.Simulator.Cluster;
using Membership.Simulator.Rules;
using Membership.Simulator.World;

namespace Membership.Simulator;

/// <summary>The result of a run.</summary>
/// <param name="Violation">The rule that was broken; null when the run has passed.</param>
/// <param name="Trace">The hash and the counts of the run.</param>
internal sealed record SimulationResult(string? Violation, Trace Trace);

/// <summary>One run: a cluster is founded, serves clients under short faults and recovers. It must then serve during lasting faults.</summary>
internal sealed class Simulation
{
    // Readers make a run slower, so only every third seed has them.
    private const int SeedsPerReaderRun = 3;

    private static readonly TimeSpan FaultTime = TimeSpan.FromSeconds(6);

    // The time after the last fault within which the cluster must have completed all changes, answered all clients and converged.
    private static readonly TimeSpan RecoveryMax = TimeSpan.FromSeconds(40);

    // ProgressRules has its own, shorter limits.
    private static readonly TimeSpan LastingMax = TimeSpan.FromMinutes(5);

    private readonly SimulatedCluster _cluster;
    private readonly Operator _operator;
    private readonly Users _users;
    private TimeSpan _limit = RecoveryMax;

    private Simulation(SimulatedCluster cluster) => (_cluster, _operator, _users) = (cluster, new(cluster), new(cluster));

    /// <summary>Runs a seed. The caller must not be the thread of the pool.</summary>
    /// <param name="seed">Determines the whole run.</param>
    /// <param name="folder">An unused path for the data folders.</param>
    /// <param name="output">Receives the trace; null for none.</param>
    public static SimulationResult Run(int seed, string folder, TextWriter? output) =>
        Run(seed, folder, output, hasReaders: seed % SeedsPerReaderRun == 0, cluster => new Simulation(cluster).Run());

    /// <summary>Runs any story on a new cluster, and removes the cluster afterwards.</summary>
    public static SimulationResult Run(int seed, string folder, TextWriter? output, bool hasReaders, Action<SimulatedCluster> play)
    {
        var (time, chance) = (new VirtualTime(), new Chance(seed));
        var cluster = new SimulatedCluster(time, chance, new(time, output), folder, hasReaders);
        try
        {
            play(cluster);
            return new(null, cluster.Trace);
        }
        catch (Exception e)
        {
            var violation = e is ViolationException ? e.Message : $"{e}";
            cluster.Trace.Write("BROKEN", violation);
            return new(violation, cluster.Trace);
        }
        finally
        {
            Release(cluster);
            if (Directory.Exists(folder)) Directory.Delete(folder, recursive: true);
        }
    }

    // A frozen leader has a real timer of the package, which would keep the whole run in memory.
    private static void Release(SimulatedCluster cluster)
    {
        var time = new VirtualTime();
        cluster.Trace.End();
        time.After(TimeSpan.Zero, () =>
        {
            foreach (var life in cluster.All.SelectMany(machine => machine.Lives))
            {
                life.Kill();
                life.Engine?.Cluster.Dispose();
            }
        });
        time.Run(static () => true);
    }

    private void Run()
    {
        var (rules, readerRules) = (new RaftRules(_cluster), new ReaderRules(_cluster));
        Task? story = null;
        _cluster.Time.After(TimeSpan.Zero, () => story = PlayAsync());
        _cluster.Time.Run(() =>
        {
            rules.Check();
            readerRules.Check();
            if (_cluster.Time.Now > _limit) throw new ViolationException($"The cluster has not recovered. {Describe()}");
            return story is not { IsCompleted: true };
        });
        story!.GetAwaiter().GetResult();
    }

    private async Task PlayAsync()
    {
        _cluster.Chance.SeedShared();
        _cluster.Trace.Write("RUN", $"{_cluster.Setting}");
        _cluster.Trace.Count($"runs with {_cluster.Setting.Founders} founders");
        if (_cluster.Readers.Count > 0) _cluster.Trace.Count("runs with readers");
        var founding = Task.WhenAll(_operator.FoundAsync(), _users.PrepareAsync());

        // In some runs the faults begin during the founding.
        var progress = new ProgressRules(_cluster);
        if (!_cluster.Chance.OneIn(8)) await founding;
        if (founding.IsCompleted && _cluster.Chance.OneIn(4)) await progress.CheckCalmAsync();
        if (founding.IsCompleted && _cluster.Chance.OneIn(3)) await progress.CheckBriefAsync();
        var until = _cluster.Time.Now + FaultTime;
        var serving = ServeAsync(founding, until);
        await new Nemesis(_cluster).RunAsync(until);
        _cluster.Trace.Write("RUN", "the faults have ended");
        _limit = _cluster.Time.Now + RecoveryMax;
        await serving;
        await _users.FinishAsync();
        if (_cluster.Chance.OneIn(8))
        {
            _limit = _cluster.Time.Now + RecoveryMax;
            await _users.RaceAsync();
        }

        await ConvergeAsync();
        _limit = _cluster.Time.Now + LastingMax;
        var wiped = await progress.CheckLastingAsync();
        _limit = _cluster.Time.Now + RecoveryMax;
        if (wiped is not null) await _operator.RejoinAsync(wiped);
        await ConvergeAsync();
        FinalRules.Check(_cluster.InUse, _users);
    }

    private async Task ConvergeAsync()
    {
        while (!FinalRules.HaveConverged(_cluster.InUse)) await _cluster.WaitAsync(10, 50);
    }

    private async Task ServeAsync(Task founding, TimeSpan until)
    {
        await founding;
        await Task.WhenAll(_users.RunAsync(until), _operator.RunAsync(until), new ReaderOperator(_cluster, _operator).RunAsync(until));
    }

    private string Describe() => $"The operator tries to {_operator.Doing ?? "do nothing"}." + string.Concat(_cluster.InUse.Select(machine =>
        machine.Life is { Started.IsCompletedSuccessfully: true, Replica.Status: var status } life
            ? $"\n  {machine}: {status.Role} of {life.Engine!.Cluster.Members.Count}, term {status.Term}, leader {status.Leader ?? "none"}, "
                + $"last {status.LastIndex}, commit {status.CommitIndex}, applied {status.AppliedIndex} {status.MissingVote}{status.Source}"
            : $"\n  {machine}: has not started {machine.Life?.Started.Exception?.InnerException?.Message}"));
}
