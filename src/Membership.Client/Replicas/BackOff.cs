namespace Membership.Client;

/// <summary>The pauses between attempts. Each is twice as long as the previous one, up to a maximum. Each pause is then shortened at random, by at most half.</summary>
internal struct BackOff(MembershipClientOptions options)
{
    private TimeSpan _next = options.BackOffMin;

    /// <summary>Waits for the next pause, or until the token is cancelled. It throws no exception, because the caller checks its deadline.</summary>
    public System.Runtime.CompilerServices.ConfiguredTaskAwaitable PauseAsync(CancellationToken stop)
    {
        var pause = _next / 2 + _next / 2 * Random.Shared.NextDouble();
        _next = _next * 2 < options.BackOffMax ? _next * 2 : options.BackOffMax;
        return Task.Delay(pause, options.TimeProvider, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
