using Membership.Replication;
using Membership.Simulator.Actors;
using Membership.Simulator.Cluster;
using Membership.Simulator.Schedules;
using Membership.Simulator.World;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Membership.Simulator.Rules;

/// <summary>The rules about progress: a healthy, connected majority serves, and nothing disrupts it without a reason.</summary>
internal sealed class ProgressRules(SimulatedCluster cluster)
{
    /// <summary>The number of election timeouts after which a healthy, connected majority must serve steadily.</summary>
    public const int TimeoutsMax = 20;

    /// <summary>The number of further election timeouts that the core may need after a slow period of all voters.</summary>
    public const int RecoveryTimeoutsMax = 10;

    // On slow disks, the election timeout grows to about this many writes.
    private const double WritesPerTimeout = 7.2;

    // Source: internals/consensus.md. A leader with a slow disk serves slowly, and steps down only after this many writes.
    private const int SlowWritesMin = 10;

    private const ulong FirstSession = 1_000_000;

    // The time for which the core must serve under one leader. It is long enough for a replica to notice that it cannot serve.
    private static readonly TimeSpan SteadyMin = TimeSpan.FromSeconds(3);

    // Each probe waits for its own change and for those of the others, once to begin a new change and once to complete it.
    private static readonly TimeSpan LargestChangesMax = TimeSpan.FromSeconds(40);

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

    /// <inheritdoc cref="StabilityRules.CheckAsync"/>
    public async Task CheckBriefAsync() => await new StabilityRules(cluster).CheckAsync(await WaitForLeaderAsync(), faults => faults.RunAsync());

    /// <summary>Causes lasting faults, and ends them when the core has served steadily.</summary>
    /// <returns>The voter that has lost its folder; null for none.</returns>
    /// <exception cref="ViolationException">A rule is broken.</exception>
    public async Task<Machine?> CheckLastingAsync()
    {
        var leader = await WaitForLeaderAsync();
        var faults = new LastingFaults(cluster);
        var keptTerm = faults.SparesLeader && leader.Life!.Engine!.Watch.FindHindrance() is null ? TermOf(faults.Core) : default(long?);
        var bytesMax = cluster.Setting.HasLargestChanges ? Limits.Production.MutationBytesMax - 4_000 : cluster.Chance.Pick(0, 0, 8_000, 80_000);
        var probes = Voters.Select((machine, index) => new Probe(machine, FirstSession + (ulong)index, bytesMax)).ToList();
        var ended = new TaskCompletionSource();

        // While no changes flow, a voter that is cut off from the leader has a complete log. Only the protection of the leader keeps it from winning.
        var probing = ProbeAsync(pause: keptTerm is null ? TimeSpan.Zero : cluster.Chance.Ms(0, 1_500));
        await faults.BeginAsync();

        // A leader stays on a link of 55 kB/s. That carries the large changes of three probes within the clients' limit, but not those of five.
        if (faults.HasSlowLinks && probes.Count > 3) probes.ForEach(probe => probe.BytesMax = 3 * bytesMax / probes.Count);
        var steady = await WaitForSteadyServiceAsync(faults, probes);
        if (TermOf(faults.Core) > keptTerm) throw new ViolationException($"{leader} was deposed in term {keptTerm}, although it had a healthy majority.");
        var failing = probes.Where(probe => !probe.HasServedSince(steady) && !faults.Slowed.Contains(probe.Machine));
        await Task.WhenAll(failing.Select(probe => RequireNotReadyAsync(probe, steady)));
        faults.End();
        ended.SetResult();
        await probing;
        return faults.Wiped;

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

    // Returns the beginning of a period without a new term in which a majority has served. Under a leader of the core, that majority is the core.
    private async Task<TimeSpan> WaitForSteadyServiceAsync(LastingFaults faults, List<Probe> probes)
    {
        var (core, write) = (faults.Core, TimeSpan.FromMilliseconds(cluster.Setting.SlowDisksMs));
        var timeouts = core.Select(machine => faults.HasSlowPeriod ? Stage.ElectionTimeout : machine.Life!.Engine!.Cluster.LongestTimeout);
        var (timeout, timeoutsMax) = (timeouts.Append(WritesPerTimeout * write).Max(), TimeoutsMax + (faults.HasSlowPeriod ? RecoveryTimeoutsMax : 0));
        var (begun, since, term) = (Now, Now, TermOf(core));
        var length = SteadyMin + 10 * write;
        var forSlowLeader = TimeSpan.Zero;
        var (commitIndex, committedOverSlowLinks) = (0L, TimeSpan.Zero);
        while (true)
        {
            await cluster.WaitAsync(50, 150);
            var (isLedByCore, from) = (core.Contains(cluster.Leader), since + length / 3);
            if (faults.HasPausedCore && !isLedByCore && cluster.Leader is { } outsider) forSlowLeader = SlowWritesMin * outsider.LogWrites.Delay;
            if (!isLedByCore && cluster.Leader is { } leader && Stage.StatusOf(leader).CommitIndex is var index && index > commitIndex)
                (commitIndex, committedOverSlowLinks) = (index, Now - begun);
            var served = probes.Where(probe => !isLedByCore || core.Contains(probe.Machine))
                .Count(probe => probe.HasServedSince(from) && probe.HasCommittedLargeSince(from));
            if (TermOf(core) != term) (since, term) = (Now, TermOf(core));
            else if (Now - since < length) continue;
            else if (served >= core.Count) break;
            else if (Now - since < length + FindTransferTime(faults, isLedByCore)) continue;
            else since += timeout / 2;

            // A leader behind slow links may stay while it commits. The core that replaces it gets no more time in total than that leader had.
            var unused = FindTransferTime(faults, isLedByCore: false) - FindTransferTime(faults, isLedByCore || cluster.Leader is null);
            var forSlowLinks = committedOverSlowLinks < unused ? committedOverSlowLinks : unused;
            if (since - begun > (timeoutsMax * timeout) + forSlowLeader + forSlowLinks)
                throw new ViolationException($"No majority serves steadily after {timeoutsMax} election timeouts, although {string.Join(' ', core)} could.");
        }

        cluster.Trace.Count($"lasting faults overcome within {(int)Math.Ceiling((since - begun) / timeout / 5) * 5:D2} timeouts");
        return since;
    }

    // A leader may stay while bytes move. Requests then need more time, but must still end within the limit of their clients.
    private TimeSpan FindTransferTime(LastingFaults faults, bool isLedByCore) =>
        cluster.Setting.HasLargestChanges ? LargestChangesMax
        : !isLedByCore && faults.Slowed.Count > 0 ? TimeSpan.FromMilliseconds(cluster.Setting.RequestLimitMs) : TimeSpan.Zero;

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
