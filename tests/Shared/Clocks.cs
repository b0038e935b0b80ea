using Microsoft.Extensions.Time.Testing;

namespace Membership.TestSupport;

/// <summary>Reads and moves the clocks of tests.</summary>
internal static class Clocks
{
    extension(TimeProvider time)
    {
        public long UnixSeconds => time.GetUtcNow().ToUnixTimeSeconds();
    }

    /// <summary>Moves the clock in steps until the task has ended. A single leap would miss a timer that is set later.</summary>
    public static async Task<T> RunUntilAsync<T>(this FakeTimeProvider time, Task<T> task, TimeSpan step)
    {
        await time.RunUntilEndedAsync(task, step);
        return await task;
    }

    /// <summary>Moves the clock in steps until the task has ended, with or without an exception.</summary>
    public static Task RunUntilEndedAsync(this FakeTimeProvider time, Task task, TimeSpan step) =>
        time.RunUntilAsync(() => task.IsCompleted, step, "the task to end");

    /// <summary>Moves the clock in steps until the condition holds.</summary>
    public static Task RunUntilAsync(this FakeTimeProvider time, Func<bool> condition, TimeSpan step, string what) => Wait.UntilAsync(
        () =>
        {
            if (condition()) return true;
            time.Advance(step);
            return false;
        },
        what);
}
