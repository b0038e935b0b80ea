using System.Diagnostics;

namespace Membership.DistantReaders;

/// <summary>The figures of the time between two moments.</summary>
internal sealed class Report
{
    // Questions for the status and for digests also cross the links. A link carries a stream if it has this share of the bytes of the fullest link.
    private const double StreamShare = 0.1;

    private readonly DistantCluster _cluster;
    private readonly Usage _before;
    private readonly Usage _after;
    private readonly Change[] _changes;
    private readonly Dictionary<(Server From, Server To), long> _bytes;
    private readonly (Server From, Server To)[] _streams;

    public Report(DistantCluster cluster, Usage before, Usage after, IEnumerable<Change> changes)
    {
        (_cluster, _before, _after) = (cluster, before, after);
        _changes = [.. changes.Where(change => change.Acknowledged >= before.Timestamp && change.Acknowledged < after.Timestamp)];
        _bytes = after.Bytes.ToDictionary(link => link.Key, link => link.Value - before.Bytes[link.Key]);
        var fullest = _bytes.Values.Max();

        // The opposite direction of a stream carries its pulls.
        var large = _bytes.Where(link => link.Value >= StreamShare * fullest);
        _streams = [.. large.Where(link => link.Value > _bytes.GetValueOrDefault((link.Key.To, link.Key.From))).Select(link => link.Key)];
    }

    public int StreamsOfVoters => _streams.Count(stream => _cluster.Voters.Contains(stream.From));

    private double Seconds => Stopwatch.GetElapsedTime(_before.Timestamp, _after.Timestamp).TotalSeconds;

    public void Print(IReadOnlyDictionary<Server, LagWatch> watches)
    {
        var answers = Spread(_changes.Select(change => Stopwatch.GetElapsedTime(change.Sent, change.Acknowledged).TotalMilliseconds));
        var busy = _cluster.All.Sum(server => ProcessorTimeOf(server).TotalSeconds) / Seconds;
        Console.WriteLine($"{_changes.Length / Seconds:F0} changes a second for {Seconds:F0} s. Their answers took {answers.P99:F0} ms (p99), and at most {answers.Max:F0} ms.");
        Console.WriteLine($"The slow links had a round trip of {2 * _cluster.Network.MeasuredOneWay.TotalMilliseconds:F0} ms, and lost {_cluster.Network.MeasuredLoss:P2} each way.");
        Console.WriteLine($"The replicas used {busy:F2} of {Environment.ProcessorCount} cores. Streams from the voters: {StreamsOfVoters}.");
        Console.WriteLine("replica  source   streams  sent B/change  CPU µs/change  lag p50 ms  lag p99 ms  lag max ms  age max ms");
        foreach (var server in _cluster.All)
        {
            var source = server == _cluster.Leader ? "(leads)" : string.Join(',', _streams.Where(stream => stream.To == server).Select(stream => stream.From.Id));
            var (streams, sent) = (_streams.Count(stream => stream.From == server), _bytes.Where(link => link.Key.From == server).Sum(link => link.Value));
            Console.Write($"{server.Id,-9}{source,-9}{streams,7}{(double)sent / _changes.Length,15:F1}{ProcessorTimeOf(server).TotalMicroseconds / _changes.Length,15:F0}");
            if (watches.TryGetValue(server, out var watch) && Spread(watch.LagsOf(_changes)) is var lag)
                Console.Write($"{lag.P50,12:F0}{lag.P99,12:F0}{lag.Max,12:F0}{watch.GreatestAgeAfter(_before.Timestamp),12:F0}");
            Console.WriteLine();
        }
    }

    private static (double P50, double P99, double Max) Spread(IEnumerable<double> values)
    {
        var sorted = values.Order().ToArray();
        return (sorted[sorted.Length / 2], sorted[(int)(sorted.Length * 0.99)], sorted[^1]);
    }

    private TimeSpan ProcessorTimeOf(Server server) => _after.ProcessorTime[server] - _before.ProcessorTime[server];
}
