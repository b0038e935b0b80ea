using System.Collections.Concurrent;

namespace Membership.Registry.Tests.Machines;

/// <summary>
/// Tells a test when its machines have done all that they can do at the present virtual time. Otherwise the clock would run on while a machine waits for a
/// CPU or the JIT compiler, and the machine would see timeouts that the test has not planned.
/// </summary>
internal sealed class MachineThreads
{
    private readonly ConcurrentDictionary<int, bool> _isRunning = [];

    /// <summary>Tracks every task that the calling test starts from now on.</summary>
    public MachineThreads() => _ = new AsyncLocal<bool>(OnSwitch) { Value = true };

    public Task WaitUntilIdleAsync() => Wait.UntilAsync(AreIdleAsync, "the machines to pause");

    // A dedicated thread, such as a replica's log writer, stays in the test's context even while it waits.
    private void OnSwitch(AsyncLocalValueChangedArgs<bool> change) =>
        _isRunning[Environment.CurrentManagedThreadId] = change.CurrentValue && Thread.CurrentThread.IsThreadPoolThread;

    private async ValueTask<bool> AreIdleAsync()
    {
        // Work that was queued earlier starts first.
        await Task.Factory.StartNew(static () => { }, CancellationToken.None, TaskCreationOptions.PreferFairness, TaskScheduler.Default);
        return !_isRunning.Any(static thread => thread.Value && thread.Key != Environment.CurrentManagedThreadId);
    }
}
