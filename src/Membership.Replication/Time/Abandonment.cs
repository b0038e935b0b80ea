// The client compiles this file, too, because it must not depend on the replica's packages.
#if CLIENT
namespace Membership.Client;
#else
namespace Membership.Replication;
#endif

/// <summary>For tasks that may fail when nobody waits for them any more.</summary>
internal static class Abandonment
{
    /// <summary>Keeps a failure of the task from the host's <see cref="TaskScheduler.UnobservedTaskException"/>. Returns the same task.</summary>
    public static T MayBeAbandoned<T>(this T task)
        where T : Task
    {
        if (!task.IsCompletedSuccessfully)
        {
            _ = task.ContinueWith(
                static failed => failed.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default);
        }

        return task;
    }
}
