using Membership.Cluster.Tests.Support;
using Membership.Replication;
using Membership.Replication.Hosting;
using Membership.Replication.Overload;
using Membership.Replication.Telemetry;
using Xunit;

namespace Membership.Cluster.Tests.Hosting;

/// <summary>A host that blocks the threads of the pool.</summary>
[Trait("Category", "Extended")]
public sealed class BusyHostTests
{
    [Fact]
    public Task The_minimum_of_a_blocked_pool_rises_until_the_replica_stops() => OwnProcess.RunAsync(RaiseAsync);

    [Fact]
    public Task Without_extra_threads_a_blocked_pool_stays_as_it_is_and_is_reported() => OwnProcess.RunAsync(ReportAsync);

    private static int Minimum
    {
        get
        {
            ThreadPool.GetMinThreads(out var workers, out _);
            return workers;
        }
    }

    private static async Task RaiseAsync()
    {
        var own = Minimum;
        await using var group = new ReplicaGroup(null!, 1);
        await using var replica = new MembershipReplica(group.OptionsOf("r1"), group.Log.For("r1"));
        await replica.StartAsync();
        await BlockUntilAsync(() => Minimum > own && group.Log.Events.Any(logged => logged.Id == 215));
        await replica.StopAsync();
        Assert.Equal(own, Minimum);
    }

    private static async Task ReportAsync()
    {
        var own = Minimum;
        await using var group = new ReplicaGroup(null!, 1) { Configure = options => options.ExtraThreadsMax = 0 };
        await using var replica = new MembershipReplica(group.OptionsOf("r1"), group.Log.For("r1"));
        await replica.StartAsync();
        await BlockUntilAsync(
            () => HealthFindings.ThreadPoolServes(ThreadPoolMonitor.Shared).Problem is not null && group.Log.Events.Any(logged => logged.Id == 217));
        Assert.Equal(own, Minimum);
    }

    // This thread checks the condition, so the wait needs no further thread of the pool.
    private static async Task BlockUntilAsync(Func<bool> condition)
    {
        var isOver = false;
        var blocking = Enumerable.Range(0, 1000).Select(_ => Task.Run(() =>
        {
            while (!Volatile.Read(ref isOver)) Thread.Sleep(20);
        })).ToArray();
        var hasHeld = SpinWait.SpinUntil(condition, Wait.Limit);
        Volatile.Write(ref isOver, true);
        await Task.WhenAll(blocking);
        Assert.True(hasHeld);
    }
}
