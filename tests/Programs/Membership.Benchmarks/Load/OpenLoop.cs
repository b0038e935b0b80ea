using System.Diagnostics;
using System.Threading.Channels;
using Membership.Benchmarks.Infrastructure;

namespace Membership.Benchmarks.Load;

/// <summary>
/// Operations that arrive at a fixed rate, even when earlier ones have no answer yet. The latency of an operation begins at its planned arrival, so it includes
/// the wait for a free client.
/// </summary>
internal static class OpenLoop
{
    /// <summary>Runs all operations that arrive in the given time. The clients take turns.</summary>
    /// <param name="clients">Each performs its next operation and returns null for a success, or an error message.</param>
    /// <param name="perSecond">The rate of arrivals.</param>
    /// <param name="length">The time in which operations arrive.</param>
    public static async Task<LoadResult> RunAsync(IEnumerable<Func<ValueTask<string?>>> clients, double perSecond, TimeSpan length)
    {
        var arrivals = Channel.CreateUnbounded<long>(new() { SingleWriter = true, AllowSynchronousContinuations = true });
        var tally = new Tally();
        var serving = Task.WhenAll(clients.Select(ServeAsync));
        await Task.Factory.StartNew(Arrive, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await serving;
        return tally.ToResult(length);

        void Arrive()
        {
            var began = Stopwatch.GetTimestamp();
            for (var i = 0; i < perSecond * length.TotalSeconds; i++)
            {
                var due = began + (long)(i / perSecond * Stopwatch.Frequency);
                PreciseSleep.Until(due);
                arrivals.Writer.TryWrite(due);
            }

            arrivals.Writer.Complete();
        }

        async Task ServeAsync(Func<ValueTask<string?>> client)
        {
            try
            {
                while (true)
                {
                    // Unlike WaitToReadAsync, this wakes only one client.
                    var due = await arrivals.Reader.ReadAsync();
                    tally.Add(due, await client());
                }
            }
            catch (ChannelClosedException)
            {
                // All operations have arrived.
            }
        }
    }
}
