using System.Diagnostics;
using Membership.Client;
using Membership.Protocol.Requests;

namespace Membership.DistantReaders;

/// <summary>Asks a reader for its revision again and again, to learn when it has each change.</summary>
/// <remarks>The question is a stale query. A question for the status would wait for a linearizable read over the slow link.</remarks>
internal sealed class LagWatch(Server reader)
{
    /// <summary>The pause between two questions. A lag is too high by up to this pause and the time of one question.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan CatchUpMax = TimeSpan.FromMinutes(2);
    private static readonly QueryOptions Stale = new() { Consistency = Consistency.Stale };

    private readonly List<(long Seen, ulong Revision, TimeSpan? Age)> _answers = [];

    /// <summary>Asks until the load has ended, and the reader has all its changes.</summary>
    /// <exception cref="TimeoutException">The reader does not catch up.</exception>
    public async Task RunAsync(Task<Change[]> load)
    {
        while (!load.IsCompleted) await AskAsync();
        var (last, clock) = ((await load).Max(change => change.Revision), Stopwatch.StartNew());
        while (await AskAsync() < last)
        {
            if (clock.Elapsed > CatchUpMax) throw new TimeoutException($"{reader.Id} does not catch up:\n{reader.Process.Log}");
        }
    }

    /// <summary>Returns for each change the milliseconds from its acknowledgement to the first answer of the reader that includes it.</summary>
    public IEnumerable<double> LagsOf(IEnumerable<Change> changes)
    {
        var at = 0;
        foreach (var change in changes.OrderBy(change => change.Revision))
        {
            while (_answers[at].Revision < change.Revision) at++;
            yield return double.Max(0, Stopwatch.GetElapsedTime(change.Acknowledged, _answers[at].Seen).TotalMilliseconds);
        }
    }

    /// <summary>Returns the greatest age in milliseconds that the reader itself has reported after a timestamp.</summary>
    public double? GreatestAgeAfter(long start) => _answers.Where(answer => answer.Seen >= start).Max(answer => answer.Age?.TotalMilliseconds);

    private async Task<ulong> AskAsync()
    {
        await Task.Delay(Pause);
        var outcome = await reader.Client.GetValueAsync(Scope.Cluster, SteadyLoad.NameOf(0), Stale);
        if (outcome.IsDone) _answers.Add((Stopwatch.GetTimestamp(), outcome.Revision, outcome.Age));
        return outcome.Revision;
    }
}
