namespace Membership.Cluster.Tests.Faults.Harness;

/// <summary>Faults of readers: kills, wiped folders, pauses and cut links. No voter depends on a reader, so they overlap with the faults of the voters.</summary>
/// <param name="cluster">The replicas.</param>
/// <param name="random">Determines the faults.</param>
/// <param name="counts">Counts the faults.</param>
/// <param name="say">Writes to the journal.</param>
internal sealed class ReaderFaults(FaultCluster cluster, Random random, RunCounts counts, Action<string> say)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);

    private readonly ShuffledChoices<Counted> _kinds = new(
        random, Counted.ReaderKills, Counted.ReaderWipes, Counted.ReaderPauses, Counted.ReaderPauses, Counted.ReaderCuts, Counted.ReaderCuts, Counted.ReaderCuts);

    /// <summary>Applies the next fault and returns when it is over. The reader may still be behind.</summary>
    public async Task NextAsync()
    {
        if (cluster.Readers.Count == 0) return;
        var (kind, victim) = (_kinds.Draw(), cluster.Readers[random.Next(cluster.Readers.Count)]);

        // A reader leaves a silent source after 2 s, so some faults are longer.
        var length = TimeSpan.FromMilliseconds(random.Next(500, 3_000));
        counts.Add(kind);
        await (kind switch
        {
            Counted.ReaderPauses => PauseAsync(victim, length),
            Counted.ReaderCuts => CutAsync(victim, length),
            _ => RestartAsync(victim, isWiped: kind == Counted.ReaderWipes),
        });
    }

    private async Task RestartAsync(ReplicaUnderTest reader, bool isWiped)
    {
        say($"{(isWiped ? "wipe" : "kill")} the reader {reader.Id}");
        reader.IsSupervised = false;
        await cluster.KillAsync(reader.Id);
        if (isWiped) cluster.Wipe(reader.Id);
        if (!await reader.StartAsync(Limit)) throw new InvalidOperationException($"The reader {reader.Id} does not start again: {reader.LastOutput}");
        reader.IsSupervised = true;
    }

    private async Task PauseAsync(ReplicaUnderTest reader, TimeSpan length)
    {
        say($"pause the reader {reader.Id} for {length.TotalMilliseconds:F0} ms");
        reader.Process!.Signal(UnixSignal.Stop);
        await Task.Delay(length);
        reader.Process!.Signal(UnixSignal.Continue);
    }

    // A reader that has lost only its source still reaches the leader. Its linearizable reads must then wait for the entries.
    private async Task CutAsync(ReplicaUnderTest reader, TimeSpan length)
    {
        var scope = random.Next(3);
        ReplicaUnderTest[] others = [.. cluster.Readers.Where(other => other != reader && scope != 0), .. cluster.Replicas.Where(_ => scope != 1)];
        say($"cut the reader {reader.Id} off from {string.Join(", ", others.Select(other => other.Id))} for {length.TotalMilliseconds:F0} ms");
        var links = others.SelectMany(other => new[] { cluster.Network[reader.Id, other.Id], cluster.Network[other.Id, reader.Id] }).ToList();
        links.ForEach(link => link.Cut());
        await Task.Delay(length);
        links.ForEach(link => link.Mend());
    }
}
