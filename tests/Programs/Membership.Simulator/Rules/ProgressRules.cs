using Membership.Replication;
using Membership.Simulator.Actors;
using Membership.Simulator.Cluster;
using Membership.Simulator.World;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Membership.Simulator.Rules;

/// <summary>The rules about progress: a healthy, connected majority serves, and nothing disrupts it without a reason.</summary>
internal sealed class ProgressRules(SimulatedCluster cluster)
{
    /// <summary>The number of election timeouts after which a healthy, connected majority must serve steadily.</summary>
    public const int TimeoutsMax = 20;

    // On slow disks, the election timeout grows to about this many writes.
    private const double WritesPerTimeout = 7.2;

    private const ulong FirstSession = 1_000_000;

    // The time for which the core must serve under one leader. It is long enough for a replica to notice that it cannot serve.
    private static readonly TimeSpan SteadyMin = TimeSpan.FromSeconds(3);

    private TimeSpan Now => cluster.Time.Now;

    private List<Machine> Voters => [.. cluster.Machines.Where(machine => machine.IsInUse)];

    /// <summary>Without a fault, the term does not rise, and a transfer of leadership takes exactly one term.</summary>
    /// <exception cref="ViolationException">A rule is broken.</exception>
    public async Task CheckCalmAsync()
    {
        var leader = await WaitForLeaderAsync();
        var (term, successor) = (TermOf(Voters), cluster.Chance.Pick(Voters));
        await cluster.WaitAsync(0, 700);
        cluster.Trace.Write("RUN", $"a transfer from {leader} to {successor} without a fault");
        try
        {
            await cluster.Chance.Pick(Voters).Life!.Replica.TransferLeadershipAsync(successor.Id);
        }
        catch (Exception e) when (e is ClusterChangeException or ReplicaUnavailableException)
        {
            throw new ViolationException($"The transfer to {successor} has failed without a fault: {e.Message}");
        }

        await cluster.WaitAsync(0, 700);
        var expected = successor == leader ? term : term + 1;
        if (TermOf(Voters) != expected || cluster.Leader != successor)
            throw new ViolationException($"Without a fault, {cluster.Leader} leads in term {TermOf(Voters)}, and not {successor} in term {expected}.");
        cluster.Trace.Count("transfers without a fault");
    }

    /// <summary>Causes lasting faults, and ends them when the core has served steadily.</summary>
    /// <exception cref="ViolationException">A rule is broken.</exception>
    public async Task CheckLastingAsync()
    {
        var leader = await WaitForLeaderAsync();
        var faults = new LastingFaults(cluster);
        var keptTerm = faults.SparesLeader && leader.Life!.Engine!.Voter!.Fitness.FindHindrance() is null ? TermOf(faults.Core) : default(long?);
        var (probes, ended) = (Voters.Select((machine, index) => new Probe(machine, FirstSession + (ulong)index)).ToList(), new TaskCompletionSource());

        // While no changes flow, a voter that is cut off from the leader has a complete log. Only the protection of the leader keeps it from winning.
        var probing = ProbeAsync(pause: keptTerm is null ? TimeSpan.Zero : cluster.Chance.Ms(0, 1_500));
        await faults.BeginAsync();
        var steady = await WaitForSteadyServiceAsync(faults.Core, probes);
        if (TermOf(faults.Core) > keptTerm) throw new ViolationException($"A minority has deposed {leader}, which led in term {keptTerm}.");
        await Task.WhenAll(probes.Where(probe => !probe.HasServedSince(steady)).Select(probe => RequireNotReadyAsync(probe, steady)));
        faults.End();
        ended.SetResult();
        await probing;

        async Task ProbeAsync(TimeSpan pause)
        {
            await cluster.WaitAsync(pause);
            await Task.WhenAll(probes.Select(probe => probe.RunAsync(ended.Task)));
        }
    }

    private static long TermOf(IEnumerable<Machine> machines) => machines.Max(machine => machine.Life?.Engine?.Term ?? 0);

    private async Task<Machine> WaitForLeaderAsync()
    {
        while (true)
        {
            if (cluster.Leader is { } leader && Voters.All(machine => machine.Life is { Serves: true, Engine: { Cluster.IsVoter: true } engine } && engine.LeaderId == leader.Id))
                return leader;
            await cluster.WaitAsync(10, 50);
        }
    }

    // Returns the beginning of a period without a new term in which the core has served. A leader outside the core may reach only some of its members.
    private async Task<TimeSpan> WaitForSteadyServiceAsync(IReadOnlyList<Machine> core, List<Probe> probes)
    {
        var write = TimeSpan.FromMilliseconds(cluster.Setting.SlowDisksMs);
        var timeout = core.Select(machine => machine.Life!.Engine!.Cluster.LongestTimeout).Append(WritesPerTimeout * write).Max();
        var (begun, since, term) = (Now, Now, TermOf(core));
        var length = SteadyMin + 10 * write;
        while (true)
        {
            await cluster.WaitAsync(50, 150);
            var served = probes.Count(probe => core.Contains(probe.Machine) && probe.HasServedSince(since + length / 3));
            if (TermOf(core) != term) (since, term) = (Now, TermOf(core));
            else if (Now - since < length) continue;
            else if (served >= (core.Contains(cluster.Leader) ? core.Count : 1)) break;
            else since += timeout / 2;
            if (since - begun > TimeoutsMax * timeout)
                throw new ViolationException($"The healthy, connected voters {string.Join(' ', core)} do not serve steadily after {TimeoutsMax} election timeouts.");
        }

        cluster.Trace.Count($"lasting faults overcome within {(int)Math.Ceiling((since - begun) / timeout / 5) * 5:D2} timeouts");
        return since;
    }

    // A replica whose own disk is slow serves too slowly for a probe, and one with stretched timeouts needs longer to notice a fault.
    private async Task RequireNotReadyAsync(Probe probe, TimeSpan since)
    {
        if (probe.Machine is not { Life: { Serves: true, Process.IsRunning: true, Engine.Cluster.Stretch: 1 } life, LogWrites.Delay.Ticks: 0 } machine) return;
        for (var looks = 0; looks < 10; looks++)
        {
            var health = await life.CheckReadyAsync();
            if (health.Status == HealthStatus.Unhealthy || probe.HasServedSince(since)) return;
            await cluster.WaitAsync(300, 500);
        }

        throw new ViolationException($"{machine} is ready, but does not serve.");
    }
}
