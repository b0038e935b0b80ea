using System.Diagnostics;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.Watch;

/// <summary>The times at which one stream has received its revisions. Thread-safe.</summary>
internal sealed class Arrivals
{
    private readonly List<(ulong Revision, long At)> _all = [];

    /// <summary>Ends with the stream.</summary>
    public Task Reading { get; set; } = Task.CompletedTask;

    public void Add(ulong revision)
    {
        lock (_all) _all.Add((revision, Stopwatch.GetTimestamp()));
    }

    /// <summary>Throws when the stream has ended.</summary>
    public void Check()
    {
        if (!Reading.IsCompleted) return;
        Reading.GetAwaiter().GetResult();
        throw new InvalidOperationException("A stream has ended.");
    }

    /// <summary>Returns the timestamp of the first page with this revision or a later one; null before that page.</summary>
    public long? Of(ulong revision)
    {
        Check();
        lock (_all)
        {
            var place = ~_all.BinarySearch((revision, 0));
            return place < _all.Count ? _all[place].At : null;
        }
    }
}

/// <summary>The milliseconds that changes take, and the servers' processor time for each.</summary>
/// <param name="Answer">From the request to its acknowledgement.</param>
/// <param name="FromAnswer">From the acknowledgement until the last affected stream has the change.</param>
/// <param name="FromRequest">The same from the request.</param>
/// <param name="CpuMs">The processor time of all servers until the last stream has the last change, divided by the number of changes.</param>
internal sealed record FanOut(Spread Answer, Spread FromAnswer, Spread FromRequest, double CpuMs)
{
    /// <summary>The number of changes that were refused. The times leave them out.</summary>
    public int Refused { get; init; }

    /// <summary>Makes changes at a fixed rate, whether or not the earlier ones were acknowledged.</summary>
    /// <param name="perSecond">The rate.</param>
    /// <param name="length">The length of the run.</param>
    /// <param name="change">Makes a change, and returns its revision and the streams that must receive it. The revision of a refused change is 0.</param>
    /// <param name="cpuSeconds">Returns the processor time of the servers.</param>
    public static async Task<FanOut> MeasureAsync(
        int perSecond, TimeSpan length, Func<Task<(ulong Revision, IEnumerable<Arrivals> Streams)>> change, Func<double> cpuSeconds)
    {
        var (sent, cpu) = (new List<Task<Change>>(), cpuSeconds());
        await Task.Factory.StartNew(
            () =>
            {
                var start = Stopwatch.GetTimestamp();
                for (var i = 0; i < perSecond * length.TotalSeconds; i++)
                {
                    PreciseSleep.Until(start + i * Stopwatch.Frequency / perSecond);
                    sent.Add(SendAsync());
                }
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        var changes = Array.FindAll(await Task.WhenAll(sent), one => one.Revision > 0);
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5));

        // A refused change may still take effect. A further one shows when the servers have caught up, so that the next run finds them idle.
        var last = changes.Length == sent.Count ? changes.MaxBy(one => one.Revision)! : null;
        while (last is not { Revision: > 0 }) last = await SendAsync().WaitAsync(limit.Token);
        await LastArrivalAsync(last);
        cpu = cpuSeconds() - cpu;
        var arrivals = new List<long>();
        foreach (var one in changes) arrivals.Add(await LastArrivalAsync(one));
        return new(
            new(changes.Select(one => Between(one.SentAt, one.At))), new(changes.Zip(arrivals, (one, at) => Between(one.At, at))),
            new(changes.Zip(arrivals, (one, at) => Between(one.SentAt, at))), 1000 * cpu / sent.Count)
        {
            Refused = sent.Count - changes.Length,
        };

        static double Between(long from, long to) => Stopwatch.GetElapsedTime(from, to).TotalMilliseconds;

        async Task<Change> SendAsync()
        {
            var sentAt = Stopwatch.GetTimestamp();
            var (revision, streams) = await change();
            return new(revision, streams, sentAt, Stopwatch.GetTimestamp());
        }

        async Task<long> LastArrivalAsync(Change one)
        {
            var latest = one.At;
            foreach (var stream in one.Streams)
            {
                while (stream.Of(one.Revision) is null) await Task.Delay(10, limit.Token);
                latest = Math.Max(latest, stream.Of(one.Revision)!.Value);
            }

            return latest;
        }
    }

    private sealed record Change(ulong Revision, IEnumerable<Arrivals> Streams, long SentAt, long At);
}
