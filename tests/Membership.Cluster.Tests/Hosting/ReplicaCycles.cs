using System.Collections.Concurrent;
using Membership.Testing;

namespace Membership.Cluster.Tests.Hosting;

/// <summary>Starts, uses and stops clusters, and prints each unobserved exception. It needs a process of its own, because other tests abandon tasks.</summary>
internal static class ReplicaCycles
{
    public const string Argument = "cycles";

    public static async Task<int> RunAsync(int cycles)
    {
        var seen = new ConcurrentQueue<Exception>();
        TaskScheduler.UnobservedTaskException += (_, e) => seen.Enqueue(e.Exception);
        for (var i = 0; i < cycles; i++)
        {
            await UseAsync(replicas: 1);
            await UseAsync(replicas: 3);
        }

        for (var i = 0; i < 3 * cycles; i++)
        {
            await Task.Delay(200);
            GC.Collect();
            GC.WaitForPendingFinalizers();
        }

        foreach (var same in seen.GroupBy(exception => $"{exception.InnerException}")) Console.WriteLine($"{same.Count()} times: {same.Key}");
        return seen.IsEmpty ? 0 : 1;
    }

    private static async Task UseAsync(int replicas)
    {
        await using var cluster = await MembershipTestCluster.StartAsync(replicas);
        await cluster.AddNodeAsync();
        if (replicas == 1) return;
        await cluster.Leader.KillAsync();
        await cluster.AddNodeAsync();
    }
}
