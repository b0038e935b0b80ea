namespace Membership.Client;

/// <summary>The pauses between attempts. Each is twice as long as the previous one, up to a maximum. Each pause is then shortened at random, by at most half.</summary>
internal struct BackOff(MembershipClientOptions options)
{
    private TimeSpan _next = options.BackOffMin;

    /// <summary>Waits for the next pause, and at least as long as the replica has demanded. A cancelled token ends the wait without an exception.</summary>
    public System.Runtime.CompilerServices.ConfiguredTaskAwaitable PauseAsync(CancellationToken stop, TimeSpan demanded = default)
    {
        var pause = _next / 2 + _next / 2 * Random.Shared.NextDouble();
        _next = _next * 2 < options.BackOffMax ? _next * 2 : options.BackOffMax;
        return Task.Delay(pause > demanded ? pause : demanded, options.TimeProvider, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
