using System.Buffers;
using System.Diagnostics;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Reporting;
using Membership.Replication.Storage;

namespace Membership.Benchmarks.State;

/// <summary>
/// Measures the additional delay of mutations while a snapshot of a million memberships is written, or while a network with a million members is
/// deleted. An entry of 20 mutations arrives each millisecond, and the latest one counts.
/// </summary>
internal sealed class PauseBenchmark
{
    private const int MutationsPerEntry = 20;

    private static readonly Figure Result = new("snapshot_pause_ms", "ms", "<=5");

    private readonly Memberships _memberships;
    private readonly MembershipStore _store;
    private readonly SnapshotStore _snapshots;

    private PauseBenchmark(Memberships memberships, SnapshotStore snapshots)
    {
        _memberships = memberships;
        _store = new(memberships.Sample.State);
        _snapshots = snapshots;
    }

    public static int Run(Options options)
    {
        if (options.Wants("snapshot")) MeasureSnapshots(options);
        if (options.Wants("deletion")) DeletionPause.Measure(options);
        if (options.Wants("expiry")) ExpiryPause.Measure(options);
        return 0;
    }

    private static void MeasureSnapshots(Options options)
    {
        var folder = options.MakeFolder();
        try
        {
            var memberships = Memberships.Make();
            using var snapshots = new SnapshotStore(Path.Combine(folder.FullName, "snapshots"), memberships.Sample.State.ClusterId);
            new PauseBenchmark(memberships, snapshots).Run(options.Rounds(full: 7, quick: 3));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private void Run(int rounds)
    {
        // The first snapshot is the slowest, so it determines the length of the following runs.
        var writing = Stopwatch.StartNew();
        _snapshots.WriteAsync(_store.Current).GetAwaiter().GetResult();
        var length = TimeSpan.FromSeconds(Math.Ceiling(2 + 3 * writing.Elapsed.TotalSeconds));
        Console.WriteLine($"a snapshot alone takes {writing.Elapsed.TotalSeconds:0.00} s; runs of {length.TotalSeconds} s");
        RunOnce(length, withSnapshot: true);
        var pauses = new List<double>();
        for (var round = 1; round <= rounds; round++)
        {
            var without = RunOnce(length, withSnapshot: false);
            var with = RunOnce(length, withSnapshot: true);
            Console.WriteLine(
                $"round {round}: latest apply {without.Latest.TotalMilliseconds:0.0} ms without a snapshot, {with.Latest.TotalMilliseconds:0.0} ms with one; "
                + $"the garbage collector stopped all threads for {without.Collector.TotalMilliseconds:0} and {with.Collector.TotalMilliseconds:0} ms in total");
            pauses.Add((with.Latest - without.Latest).TotalMilliseconds);
        }

        Result.Print(new Spread(pauses));
    }

    private (TimeSpan Latest, TimeSpan Collector) RunOnce(TimeSpan length, bool withSnapshot)
    {
        var entries = MakeEntries((int)(length.TotalSeconds * SteadyEntries.PerSecond));
        return new SteadyEntries(_store).Run(entries, withSnapshot ? () => _store.ReadAsync(state => _snapshots.WriteAsync(state)) : null);
    }

    private List<ReadOnlySequence<byte>> MakeEntries(int count)
    {
        var (leaves, joins) = _memberships.LeaveAndJoin(count * MutationsPerEntry / 2);
        return _memberships.Sample.EncodeAll(leaves.Concat(joins), MutationsPerEntry);
    }
}
