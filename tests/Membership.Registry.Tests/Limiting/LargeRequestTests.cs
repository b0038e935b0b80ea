using Membership.Registry.Admission;
using Membership.Registry.Wire;

namespace Membership.Registry.Tests.Limiting;

/// <summary>Large requests leave processors to small ones.</summary>
public sealed class LargeRequestTests
{
    [Fact]
    public async Task Large_requests_are_parsed_on_half_of_the_processors_and_a_small_one_does_not_wait()
    {
        var (queue, running) = (new LargeRequests(), 0);
        var large = Enumerable.Range(0, 4 * Environment.ProcessorCount).Select(_ => queue.ParseAsync(100_000, 0, CountRunning).AsTask()).ToArray();

        Assert.True(queue.ParseAsync(1_000, 0, static _ => default).AsTask().IsCompletedSuccessfully);
        Assert.All(await Task.WhenAll(large), read => Assert.InRange((int)read.Call!.Value, 1, Math.Max(1, Environment.ProcessorCount / 2)));

        ReadRequest CountRunning(int _)
        {
            var count = Interlocked.Increment(ref running);
            Thread.Sleep(5);
            Interlocked.Decrement(ref running);
            return new() { Call = (ulong)count };
        }
    }
}
