using System.Diagnostics;

namespace Membership.Benchmarks.Load;

/// <summary>Clients that each send their next operation when the previous one is answered.</summary>
internal static class ClosedLoop
{
    // An operation that always completes synchronously would block its thread for the whole run, and the clients on it.
    private const int OperationsInARow = 64;

    /// <summary>Runs all clients for the given time. Operations that end later do not count.</summary>
    /// <param name="clients">Each performs its next operation and returns null for a success, or an error message.</param>
    /// <param name="length">The length of the run.</param>
    public static async Task<LoadResult> RunAsync(IReadOnlyCollection<Func<ValueTask<string?>>> clients, TimeSpan length)
    {
        var end = Stopwatch.GetTimestamp() + (long)(length.TotalSeconds * Stopwatch.Frequency);
        var tally = new Tally();
        await Task.WhenAll(clients.Select(client => Task.Run(() => RunAsync(client, tally, end))));
        return tally.ToResult(length);
    }

    private static async Task RunAsync(Func<ValueTask<string?>> client, Tally tally, long end)
    {
        for (var inARow = 0; ;)
        {
            var start = Stopwatch.GetTimestamp();
            var operation = client();
            inARow = operation.IsCompleted ? inARow + 1 : 0;
            var failure = await operation;
            if (Stopwatch.GetTimestamp() >= end) return;
            tally.Add(start, failure);
            if (inARow < OperationsInARow) continue;
            inARow = 0;
            await Task.Yield();
        }
    }
}
