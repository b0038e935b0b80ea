using Membership.Registry.Admission;
using Membership.Registry.Authentication;

namespace Membership.Registry.Tests.Handlers;

public sealed class SignatureQueueTests
{
    [Fact]
    public async Task A_check_that_is_alone_runs_at_once_but_one_caller_cannot_keep_its_thread()
    {
        var (queue, caller, atOnce) = (new SignatureQueue(), Environment.CurrentManagedThreadId, 0);
        using var release = new ManualResetEventSlim();

        var checks = Enumerable.Range(0, 100).Select(_ => queue.RunAsync(Check, CancellationToken.None)).ToArray();
        var counted = atOnce;
        release.Set();

        await Task.WhenAll(checks);
        Assert.InRange(counted, 1, 32);

        Identity Check()
        {
            if (Environment.CurrentManagedThreadId == caller) atOnce++;
            else release.Wait();
            return Identity.Nobody;
        }
    }

    [Fact]
    public async Task Other_work_overtakes_waiting_checks_and_cancelled_checks_are_skipped()
    {
        var (queue, caller, cancelled) = (new SignatureQueue(), Environment.CurrentManagedThreadId, new TaskCompletionSource());
        using var gone = new CancellationTokenSource(Wait.Limit);
        using var release = gone.Token.Register(cancelled.SetResult);
        var checks = Enumerable.Range(0, 5_000 * Environment.ProcessorCount).Select(_ => queue.RunAsync(Check, gone.Token)).ToArray();
        Volatile.Write(ref caller, 0);
        ThreadPool.QueueUserWorkItem(static source => source.Cancel(), gone, preferLocal: false);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(checks));

        // The caller runs the first checks itself. After that, one check for each processor can start.
        Assert.InRange(checks.Count(check => !check.IsCanceled), 1, 32 + Environment.ProcessorCount);

        Identity Check()
        {
            if (Environment.CurrentManagedThreadId != Volatile.Read(ref caller)) cancelled.Task.Wait();
            return Identity.Nobody;
        }
    }
}
