using System.Diagnostics;

namespace Membership.EndToEnd.Infrastructure;

internal static class Wait
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <summary>Reads a value again and again, until it is as expected.</summary>
    /// <param name="read">Reads the value.</param>
    /// <param name="isExpected">Checks the value.</param>
    /// <param name="description">The expected event, for the error after the time limit.</param>
    /// <param name="logs">Returns the logs for that error.</param>
    public static async Task<T> ForAsync<T>(Func<Task<T>> read, Func<T, bool> isExpected, string description, Func<string>? logs = null)
    {
        for (var clock = Stopwatch.StartNew(); ;)
        {
            var value = await read();
            if (isExpected(value)) return value;
            if (clock.Elapsed > Limit) throw new TimeoutException($"Timed out waiting for {description}. The last value was {value}.\n{logs?.Invoke()}");
        }
    }
}
