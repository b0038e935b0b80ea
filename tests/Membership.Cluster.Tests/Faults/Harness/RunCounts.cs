using System.Globalization;

namespace Membership.Cluster.Tests.Faults.Harness;

/// <summary>The events that a run counts, in the order of the final table.</summary>
internal enum Counted
{
    Kills,
    Pauses,
    LongPauses,
    DiskStalls,
    FailedDisks,
    ClockSteps,
    SlowLinks,
    CutLinks,
    DamagedFiles,
    DamageRefused,
    DamageWhileRunning,
    Wipes,
    Replacements,
    ReaderKills,
    ReaderWipes,
    ReaderPauses,
    ReaderCuts,
    Restarts,
    Operations,
    ReadsChecked,
    ReadsAtReaders,
    ChangesAtReaders,
    TransactionsDone,
    TransactionsRefused,
    UnknownOutcomes,
    Violations,
}

/// <summary>Counts faults, operations and violations.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class RunCounts
{
    private readonly int[] _counts = new int[Enum.GetValues<Counted>().Length];

    public int this[Counted what] => Volatile.Read(ref _counts[(int)what]);

    public void Add(Counted what, int count = 1) => Interlocked.Add(ref _counts[(int)what], count);

    /// <summary>Returns the table.</summary>
    public override string ToString() => string.Join(
        Environment.NewLine, Enum.GetValues<Counted>().Select(what => string.Create(CultureInfo.InvariantCulture, $"{NameOf(what),-36}{this[what],10}")));

    private static string NameOf(Counted what) => what switch
    {
        Counted.Kills => "kills",
        Counted.Pauses => "pauses",
        Counted.LongPauses => "pauses beyond a session",
        Counted.DiskStalls => "disk stalls",
        Counted.FailedDisks => "full and failing disks",
        Counted.ClockSteps => "clock steps",
        Counted.SlowLinks => "phases of slow links",
        Counted.CutLinks => "phases of cut links",
        Counted.DamagedFiles => "damaged files",
        Counted.DamageRefused => "  of them refused",
        Counted.DamageWhileRunning => "damaged files of running replicas",
        Counted.Wipes => "wipes during changes of voters",
        Counted.Replacements => "replicas replaced",
        Counted.ReaderKills => "kills of readers",
        Counted.ReaderWipes => "wipes of readers",
        Counted.ReaderPauses => "pauses of readers",
        Counted.ReaderCuts => "cuts around readers",
        Counted.Restarts => "replicas that ended by themselves",
        Counted.Operations => "operations",
        Counted.ReadsChecked => "reads checked",
        Counted.ReadsAtReaders => "reads that readers answered",
        Counted.ChangesAtReaders => "changes that readers forwarded",
        Counted.TransactionsDone => "transactions done",
        Counted.TransactionsRefused => "transactions refused",
        Counted.UnknownOutcomes => "unknown outcomes",
        _ => "violations",
    };
}
