using System.Runtime.ExceptionServices;

namespace Membership.Simulator.Cluster;

/// <summary>Lets code that the run does not await end the run with its exception.</summary>
internal static class SideWork
{
    /// <summary>Runs a check that a replica has called. The replica does not see the exception.</summary>
    public static void Check(this SimulatedCluster cluster, Action check)
    {
        try
        {
            check();
        }
        catch (Exception e)
        {
            Fail(cluster, e);
        }
    }

    /// <summary>Begins work in a later step.</summary>
    public static void RunBeside(this SimulatedCluster cluster, Func<Task> work) => cluster.Time.After(TimeSpan.Zero, () => work().ContinueWith(
        failed => Fail(cluster, failed.Exception!.InnerException!), CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default));

    private static void Fail(SimulatedCluster cluster, Exception failure) => cluster.Time.After(TimeSpan.Zero, () => ExceptionDispatchInfo.Throw(failure));
}
