using Membership.Registry.Authentication;

namespace Membership.Registry.Tests.Handlers;

public sealed class SignatureQueueTests
{
    [Fact]
    public async Task Other_work_overtakes_waiting_checks_and_cancelled_checks_are_skipped()
    {
        var queue = new SignatureQueue();
        using var gone = new CancellationTokenSource();
        var checks = Enumerable.Range(0, 5_000 * Environment.ProcessorCount).Select(_ => queue.RunAsync(Check, gone.Token)).ToArray();
        ThreadPool.QueueUserWorkItem(static source => source.Cancel(), gone, preferLocal: false);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(checks));
        Assert.InRange(checks.Count(check => check.IsCanceled), checks.Length / 2, checks.Length);

        static Identity Check()
        {
            Thread.Sleep(5);
            return Identity.Nobody;
        }
    }
}
