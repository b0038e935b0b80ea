using System.Buffers;
using System.Diagnostics;

namespace Membership.Benchmarks.State;

/// <summary>Applies one entry per millisecond and measures the greatest delay.</summary>
/// <param name="store">Applies the entries.</param>
internal sealed class SteadyEntries(MembershipStore store)
{
    public const int PerSecond = 1_000;

    /// <summary>Applies the given entries.</summary>
    /// <param name="entries">Entries whose mutations all succeed.</param>
    /// <param name="beside">Work that starts after an eighth of the entries.</param>
    /// <returns>The greatest delay, and the time for which the garbage collector stopped all threads.</returns>
    public (TimeSpan Latest, TimeSpan Collector) Run(IReadOnlyList<ReadOnlySequence<byte>> entries, Func<Task>? beside = null)
    {
        GC.Collect();
        var collector = GC.GetTotalPauseDuration();
        var other = Task.CompletedTask;
        var latest = TimeSpan.Zero;
        var clock = Stopwatch.StartNew();
        for (var i = 0; i < entries.Count; i++)
        {
            var due = TimeSpan.FromSeconds((double)i / PerSecond);
            // Sleeps instead of spinning, because other threads need the few cores.
            while (clock.Elapsed < due) Thread.Sleep(1);
            if (i == entries.Count / 8 && beside is not null) other = beside();
            Apply(entries[i]);
            latest = TimeSpan.FromTicks(Math.Max(latest.Ticks, (clock.Elapsed - due).Ticks));
        }

        if (!other.IsCompleted) Console.WriteLine("the concurrent work took longer than the entries");
        other.GetAwaiter().GetResult();
        return (latest, GC.GetTotalPauseDuration() - collector);
    }

    private void Apply(in ReadOnlySequence<byte> entry)
    {
        foreach (var outcome in store.Apply(store.AppliedIndex + 1, 1, entry).Outcomes)
        {
            if (!outcome.IsOk) throw new InvalidOperationException($"{outcome.Code}");
        }
    }
}
