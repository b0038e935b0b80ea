using System.Diagnostics;

namespace Membership.TestSupport;

/// <summary>Runs checks of code whose clock the test cannot stop, such as "the third request within a second is refused".</summary>
internal static class Promptly
{
    /// <summary>Runs a check that holds only if it takes less than the given time. If a longer run fails, the check is repeated.</summary>
    public static Task CheckAsync(TimeSpan time, Func<Task> check)
    {
        var since = new Stopwatch();
        return Wait.UntilAcceptedAsync(
            () =>
            {
                since.Restart();
                return check();
            },
            _ => since.Elapsed >= time,
            $"a check to pass within {time}");
    }
}
