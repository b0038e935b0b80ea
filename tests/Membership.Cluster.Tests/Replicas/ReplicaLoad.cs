using Membership.Cluster.Tests.Support;
using Membership.Replication;
using Xunit;

namespace Membership.Cluster.Tests.Replicas;

/// <summary>Callers that register nodes continuously, each at one of the running replicas, and count the outcomes.</summary>
internal sealed class ReplicaLoad : IAsyncDisposable
{
    private readonly ReplicaGroup _group;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task[] _callers;
    private int _done;
    private int _unknown;

    public ReplicaLoad(ReplicaGroup group, int callers = 12)
    {
        _group = group;
        _callers = [.. Enumerable.Range(0, callers).Select(i => Task.Run(() => CallAsync(i)))];
    }

    /// <summary>Returns after the given number of further acknowledged changes.</summary>
    public Task AdvanceAsync(int count)
    {
        var goal = Volatile.Read(ref _done) + count;
        return Wait.UntilAsync(() => Volatile.Read(ref _done) >= goal, $"{count} further changes");
    }

    /// <summary>Stops the callers. Returns the numbers of acknowledged and unknown changes.</summary>
    public async Task<(int Done, int Unknown)> EndAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_callers);
        return (_done, _unknown);
    }

    public async ValueTask DisposeAsync()
    {
        await EndAsync();
        _stop.Dispose();
    }

    private async Task CallAsync(int caller)
    {
        while (!_stop.IsCancellationRequested)
        {
            var running = _group.Running.Where(replica => !replica.Fault.IsCompleted).ToArray();
            var outcome = await running[caller % running.Length].RegisterAsync();
            if (outcome.IsOk) Interlocked.Increment(ref _done);
            else await BackOffAsync(outcome.Code);
        }
    }

    // A stopping replica refuses requests at once. Without a pause, its callers would take the processor time of the others.
    private Task BackOffAsync(Code code)
    {
        Assert.True(code is Code.OutcomeUnknown or Code.Unavailable, $"{code}");
        if (code == Code.OutcomeUnknown) Interlocked.Increment(ref _unknown);
        return Task.Delay(TimeSpan.FromMilliseconds(20), CancellationToken.None);
    }
}
