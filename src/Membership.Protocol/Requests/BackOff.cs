namespace Membership.Protocol.Requests;

/// <summary>The pauses between attempts. Each is twice as long as the previous one, up to a maximum. Each pause is then shortened at random, by at most half.</summary>
internal struct BackOff(TimeSpan min, TimeSpan max, TimeProvider time)
{
    private TimeSpan _next = min;

    /// <summary>Returns the next pause.</summary>
    public TimeSpan Next()
    {
        var pause = _next / 2 + _next / 2 * Random.Shared.NextDouble();
        _next = _next * 2 < max ? _next * 2 : max;
        return pause;
    }

    /// <summary>Waits for the next pause, and at least as long as the replica has demanded. A cancelled token ends the wait without an exception.</summary>
    public System.Runtime.CompilerServices.ConfiguredTaskAwaitable PauseAsync(CancellationToken stop, TimeSpan demanded = default)
    {
        var pause = Next();
        return Task.Delay(pause > demanded ? pause : demanded, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
