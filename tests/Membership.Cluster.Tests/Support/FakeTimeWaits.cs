using Microsoft.Extensions.Time.Testing;

namespace Membership.Cluster.Tests.Support;

/// <summary>Lets virtual time pass for code on other threads.</summary>
internal static class FakeTimeWaits
{
    /// <summary>Advances the clock in steps until a task has ended. One step is not enough, because another thread may not have started its timer yet.</summary>
    public static async Task AdvanceUntilAsync(this FakeTimeProvider time, Task task, TimeSpan step, TimeSpan? limit = null) => await Wait.UntilAsync(
        () =>
        {
            if (!task.IsCompleted) time.Advance(step);
            return task.IsCompleted;
        },
        "a timer to end the task",
        limit);
}
