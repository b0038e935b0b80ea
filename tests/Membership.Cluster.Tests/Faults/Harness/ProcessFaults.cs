using System.Diagnostics;
using Membership.Cluster.Tests.Support;
using Membership.Replication;

namespace Membership.Cluster.Tests.Faults.Harness;

/// <summary>Faults that end or pause processes, one at a time: kills, pauses, failing disks, damaged files and wiped folders.</summary>
/// <param name="cluster">The replicas.</param>
/// <param name="random">Determines the faults.</param>
/// <param name="counts">Counts the faults.</param>
/// <param name="say">Writes to the journal.</param>
/// <param name="ended">Called for each damaged replica that ended.</param>
internal sealed class ProcessFaults(FaultCluster cluster, Random random, RunCounts counts, Action<string> say, Action<ReplicaUnderTest> ended)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);

    private readonly ShuffledChoices<Counted> _kinds = new(
        random, Counted.DamagedFiles, Counted.DamagedFiles, Counted.DamageWhileRunning, Counted.Wipes, Counted.Kills, Counted.Pauses, Counted.FailedDisks);

    // The greatest number of replicas that the cluster can do without.
    private int Minority => cluster.Replicas.Count / 2;

    /// <summary>Applies the next fault and returns when the affected replicas have recovered.</summary>
    public async Task NextAsync()
    {
        await (_kinds.Draw() switch
        {
            Counted.DamagedFiles => DamageAsync(),
            Counted.DamageWhileRunning => DamageWhileRunningAsync(),
            Counted.Wipes => WipeDuringChangesAsync(),
            Counted.Kills => KillAsync(),
            Counted.Pauses => PauseAsync(),
            _ => FailDiskAsync(),
        });
    }

    private async Task KillAsync()
    {
        var victims = Draw(random.Next(1, cluster.Replicas.Count + 1));
        say($"kill {Names(victims)}");
        foreach (var victim in victims) victim.IsSupervised = false;
        await cluster.KillAsync(victims.Select(victim => victim.Id));
        counts.Add(Counted.Kills, victims.Count);
        await Task.Delay(random.Next(500));
        await RestartAsync(victims);
    }

    private async Task PauseAsync()
    {
        var victims = Draw(random.Next(5) switch { 0 => cluster.Replicas.Count, 1 => Minority + 1, 2 => Minority, _ => 1 });
        var length = TimeSpan.FromMilliseconds(random.Next(10) == 0 ? random.Next(5_000, 12_000) : random.Next(1_000, 3_000));
        say($"pause {Names(victims)} for {length.TotalMilliseconds:F0} ms");
        foreach (var victim in victims) victim.Process!.Signal(UnixSignal.Stop);
        counts.Add(Counted.Pauses, victims.Count);
        await Task.Delay(length);
        foreach (var victim in victims) victim.Process!.Signal(UnixSignal.Continue);
        await WaitForRecoveryAsync(victims);
    }

    private async Task FailDiskAsync()
    {
        var victim = Draw(1)[0];
        var state = random.Next(2) == 0 ? "full" : "broken";
        say($"disk of {victim.Id}: {state}");
        victim.IsSupervised = false;
        victim.Order($"disk {state}");
        counts.Add(Counted.FailedDisks);
        await Wait.UntilAsync(() => victim.HasEnded, $"replica {victim.Id} to end, as its disk is {state}", Limit);
        await victim.StartAsync(Limit);
        victim.IsSupervised = true;
        await WaitForRecoveryAsync([victim]);
    }

    private async Task DamageAsync()
    {
        var victim = Draw(1)[0];
        victim.IsSupervised = false;
        if (random.Next(4) == 0)
        {
            await cluster.KillAsync(victim.Id);
            counts.Add(Counted.Kills);
        }
        else
        {
            await victim.StopAsync(Limit);
        }

        // Usually damages one file. A failing disk damages several.
        var files = new HashSet<string>();
        for (var count = random.Next(2) == 0 ? 1 : random.Next(2, 5); count > 0 && Directory.Exists(victim.Folder); count--)
        {
            var damage = await DamageAsync(victim);
            files.Add(damage.File);
            say($"damage {victim.Id}, {damage}");
        }

        counts.Add(Counted.DamagedFiles, files.Count);
        await RecoverOrReplaceAsync(victim);
    }

    // Another replica falls behind first, so that it needs the files. The restart at the end finds the damage that no reader has met.
    private async Task DamageWhileRunningAsync()
    {
        var (victim, behind) = Draw(2) is [var one, var other] ? (one, other) : default;
        (victim.IsSupervised, behind.IsSupervised) = (false, false);
        await cluster.KillAsync(behind.Id);
        _ = await cluster.TransferAsync(victim);
        await Task.Delay(random.Next(4_000));
        for (var count = random.Next(1, 4); count > 0; count--)
        {
            try
            {
                say($"damage running {victim.Id} while {behind.Id} is behind, {Damage.DoWhileRunning(victim.Folder, random)}");
                counts.Add(Counted.DamageWhileRunning);
            }
            catch (Exception e) when (e is IOException or IndexOutOfRangeException)
            {
                // The replica has just deleted or locked the file, or no such file is left.
            }
        }

        await behind.StartAsync(Limit);
        behind.IsSupervised = true;
        await WaitForRecoveryAsync([behind]);
        await cluster.KillAsync(victim.Id);
        await RecoverOrReplaceAsync(victim);
    }

    // An operator first chooses the wrong replica. Then the wiped one loses its folder again while it is being added.
    private async Task WipeDuringChangesAsync()
    {
        // A cluster of five can spare a healthy voter beside the wiped one, unless a further voter is down.
        var drawn = Draw(Minority + 1);
        var (victim, healthy, down) = (drawn[0], drawn[1], drawn[2..]);
        say($"wipe {victim.Id}, and try to remove {healthy.Id}{(down.Count > 0 ? $" while {Names(down)} is down" : "")}");
        foreach (var replica in down.Append(victim)) replica.IsSupervised = false;
        await cluster.KillAsync(down.Select(replica => replica.Id));
        await cluster.WipeAsync(victim, Limit);
        if ((await cluster.RemoveAsync(healthy)).Code == Code.Ok) throw new InvalidOperationException($"{healthy.Id} was removed beside the wiped {victim.Id}.");
        if ((await cluster.TransferAsync(victim)).Code == Code.Ok) throw new InvalidOperationException($"The wiped {victim.Id} was made the leader.");

        _ = await cluster.RemoveAsync(victim);
        await RestartAsync(down);
        await cluster.WipeAsync(victim, Limit);
        var adding = cluster.AddAsync(victim);
        await Task.Delay(random.Next(1_000));
        await cluster.WipeAsync(victim, Limit);
        say($"  wiped {victim.Id} during its addition: {await adding}");
        counts.Add(Counted.Wipes);
        await ReplaceAsync(victim);
    }

    private async Task RecoverOrReplaceAsync(ReplicaUnderTest victim)
    {
        var isWhole = await HasRecoveredAsync(victim);
        victim.IsSupervised = isWhole;
        if (isWhole) return;
        say($"  refused, {victim.LastOutput}");
        counts.Add(Counted.DamageRefused);
        if (victim.HasEnded) ended(victim);
        await ReplaceAsync(victim);
    }

    // A replica that is stopped while its disk stalls leaves files open until its process ends.
    private async Task<Damage> DamageAsync(ReplicaUnderTest victim)
    {
        try
        {
            return Damage.Do(victim.Folder, random);
        }
        catch (IOException)
        {
            await cluster.KillAsync(victim.Id);
            return Damage.Do(victim.Folder, random);
        }
    }

    // An exit code that asks for another start says nothing about the folder. The next start does.
    private async Task<bool> HasRecoveredAsync(ReplicaUnderTest damaged)
    {
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < Limit;)
        {
            if (await damaged.StartAsync(Limit) && await cluster.WaitForRecoveryAsync(damaged, Limit)) return true;
            if (damaged.ExitCode != ReplicaExitCode.TryAgain) return false;
            say($"  {damaged.Id} has ended by itself, {damaged.LastOutput}");
        }

        throw new TimeoutException($"Replica {damaged.Id} ends again and again, and says that another start may help: {damaged.LastOutput}");
    }

    private async Task RestartAsync(List<ReplicaUnderTest> killed)
    {
        await Task.WhenAll(killed.Select(replica => replica.StartAsync(Limit)));
        foreach (var replica in killed) replica.IsSupervised = true;
        await WaitForRecoveryAsync(killed);
    }

    private async Task WaitForRecoveryAsync(IEnumerable<ReplicaUnderTest> replicas)
    {
        foreach (var replica in replicas)
        {
            if (!await cluster.WaitForRecoveryAsync(replica, Limit))
                throw new InvalidOperationException($"Replica {replica.Id} has lost its vote, and nobody touched its folder: {replica.LastOutput}");
        }
    }

    private async Task ReplaceAsync(ReplicaUnderTest replica)
    {
        say($"  replace {replica.Id}");
        counts.Add(Counted.Replacements);
        await cluster.ReplaceAsync(replica, Limit);
    }

    private List<ReplicaUnderTest> Draw(int count) => [.. cluster.Replicas.OrderBy(_ => random.Next()).Take(count)];

    private static string Names(IEnumerable<ReplicaUnderTest> replicas) => string.Join(", ", replicas.Select(replica => replica.Id));
}
