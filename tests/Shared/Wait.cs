using System.Diagnostics;

namespace Membership.TestSupport;

/// <summary>Waits for conditions. The time limit only ends a test that has failed, so it is long enough for a busy machine.</summary>
internal static class Wait
{
    /// <summary>The default time limit.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan RequestStep = TimeSpan.FromMilliseconds(25);

    /// <summary>Returns when the condition holds. After the limit, throws an exception that names the condition.</summary>
    public static Task UntilAsync(Func<bool> condition, string what, TimeSpan? limit = null) =>
        PollAsync(() => new ValueTask<bool>(condition()), holds => holds, _ => $"Timed out waiting for {what}.", Step, limit ?? Limit);

    /// <inheritdoc cref="UntilAsync(Func{bool}, string, TimeSpan?)"/>
    public static Task UntilAsync(Func<ValueTask<bool>> condition, string what) =>
        PollAsync(condition, holds => holds, _ => $"Timed out waiting for {what}.", Step, Limit);

    /// <summary>Returns the first value that is not null.</summary>
    public static async Task<T> ForAsync<T>(Func<T?> find, string what)
        where T : class =>
        (await PollAsync(() => new ValueTask<T?>(find()), found => found is not null, _ => $"Timed out waiting for {what}.", Step, Limit))!;

    /// <summary>Repeats a request until its result is as expected.</summary>
    /// <param name="read">Makes the request.</param>
    /// <param name="isExpected">Checks the result.</param>
    /// <param name="what">The expected event, for the error after the time limit.</param>
    /// <param name="logs">Returns the logs for that error.</param>
    public static Task<T> ForAsync<T>(Func<Task<T>> read, Func<T, bool> isExpected, string what, Func<string>? logs = null) => PollAsync(
        () => new ValueTask<T>(read()), isExpected, last => $"Timed out waiting for {what}. The last value was {last}.\n{logs?.Invoke()}", RequestStep, Limit);

    /// <summary>Repeats an action until it is no longer refused. Other exceptions pass through.</summary>
    public static Task UntilAcceptedAsync(Func<Task> action, Func<Exception, bool> isRefusal, string what) => ForAsync(
        async () =>
        {
            try
            {
                await action();
                return null;
            }
            catch (Exception e) when (isRefusal(e))
            {
                return e;
            }
        },
        refusal => refusal is null,
        what);

    private static async Task<T> PollAsync<T>(Func<ValueTask<T>> read, Func<T, bool> isExpected, Func<T, string> describe, TimeSpan step, TimeSpan limit)
    {
        for (var since = Stopwatch.GetTimestamp(); ; await Task.Delay(step))
        {
            // The time is read first. So a pause of the whole process cannot end the wait without a last look.
            var isLast = Stopwatch.GetElapsedTime(since) > limit;
            var value = await read();
            if (isExpected(value)) return value;
            if (isLast) throw new TimeoutException(describe(value));
        }
    }
}
