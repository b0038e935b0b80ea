using System.Diagnostics;
using Membership.Client;
using Membership.Protocol.Answers;

namespace Membership.DistantReaders;

/// <summary>Asks a reader for its revision again and again, to learn when it has each change.</summary>
internal sealed class LagWatch(Server reader)
{
    /// <summary>The pause between two questions. A lag is too high by up to this pause and the time of one question.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly List<(long Seen, StatusAnswer Status)> _answers = [];

    /// <summary>Asks until the load has ended, and the reader has all its changes.</summary>
    /// <exception cref="TimeoutException">The reader does not catch up.</exception>
    public async Task RunAsync(Task<Change[]> load)
    {
        while (!load.IsCompleted)
        {
            if (await reader.Client.GetStatusAsync() is Done<StatusAnswer> done) Note(done.Answer);
            await Task.Delay(Pause);
        }

        var last = (await load).Max(change => change.Revision);
        await reader.WaitForAsync("catch up", status => Note(status).Revision >= last);
    }

    /// <summary>Returns for each change the milliseconds from its acknowledgement to the first answer of the reader that includes it.</summary>
    public IEnumerable<double> LagsOf(IEnumerable<Change> changes)
    {
        var at = 0;
        foreach (var change in changes.OrderBy(change => change.Revision))
        {
            while (_answers[at].Status.Revision < change.Revision) at++;
            yield return double.Max(0, Stopwatch.GetElapsedTime(change.Acknowledged, _answers[at].Seen).TotalMilliseconds);
        }
    }

    /// <summary>Returns the greatest age in milliseconds that the reader itself has reported after a timestamp.</summary>
    public long? GreatestAgeAfter(long start) => _answers.Where(answer => answer.Seen >= start).Max(answer => answer.Status.LagMs);

    private StatusAnswer Note(StatusAnswer status)
    {
        _answers.Add((Stopwatch.GetTimestamp(), status));
        return status;
    }
}
