using System.Collections.Concurrent;
using System.Net;
using Membership.Registry.Requests;
using Membership.Registry.Wire;

namespace Membership.Registry.Admission;

/// <summary>Slows the checks of tokens from a source whose credentials fail often.</summary>
/// <remarks>Thread-safe. Sources without recent failures are removed.</remarks>
internal sealed class TokenChecks(WireOptions options, TimeProvider time, LimitReached? report = null)
{
    // After too many failures, the replica checks only 100 tokens a second for a source. Guessing a random token of eight lower-case letters then takes
    // decades.
    private const int ChecksPerSecond = 100;
    private const int ChecksBurst = 10;

    // The source stays limited for this time, so that a pause does not allow another burst of guesses. The limit does not delay a source that sends few
    // tokens.
    private static readonly TimeSpan SlowFor = TimeSpan.FromMinutes(10);

    private readonly Budget _failures = new(options.FailedCredentialsPerMinute / 60.0, options.FailedCredentialsPerMinute, time);

    // This budget runs in real time, because waiting checks must go on while a test's clock stands still.
    private readonly Budget _checks = new(ChecksPerSecond, ChecksBurst, TimeProvider.System, debtMax: double.MaxValue);
    private readonly ConcurrentDictionary<Payer, long> _slowed = [];

    /// <summary>Returns true when few credentials of the source have failed lately.</summary>
    public bool MayCheckAtOnce(IPAddress? address)
    {
        if (!_slowed.TryGetValue(Payer.Of(address), out var since)) return true;
        return time.GetElapsedTime(since) >= SlowFor;
    }

    /// <summary>
    /// Waits until the replica may check another token from the source. The wait ends at once unless many tokens of the source have failed lately. A valid
    /// token waits, too, because a faster response would reveal that the token is valid.
    /// </summary>
    public async ValueTask WaitToCheckAsync(IPAddress? address, CancellationToken token)
    {
        if (MayCheckAtOnce(address)) return;
        var source = Payer.Of(address);
        var turn = Task.Delay(_checks.Charge(source, 1), TimeProvider.System, token);
        await turn.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (turn.IsCanceled) _checks.Charge(source, -1);
        token.ThrowIfCancellationRequested();
    }

    /// <summary>Lets a connection wait for one check at a time, so that it cannot use up the checks of its whole source.</summary>
    /// <param name="address">The source.</param>
    /// <param name="oneAtATime">The semaphore of the connection.</param>
    /// <param name="isProven">Returns true when another request has proven the token on the same connection in the meantime. The wait then ends.</param>
    /// <param name="token">Cancels the wait.</param>
    public async ValueTask WaitToCheckAsync(IPAddress? address, SemaphoreSlim oneAtATime, Func<bool> isProven, CancellationToken token)
    {
        await oneAtATime.WaitAsync(token).ConfigureAwait(false);
        try
        {
            if (!isProven()) await WaitToCheckAsync(address, token).ConfigureAwait(false);
        }
        finally
        {
            oneAtATime.Release();
        }
    }

    /// <summary>Counts an invalid credential.</summary>
    public void CountFailure(IPAddress? address)
    {
        if (address is null) return;
        if (_failures.Take(Payer.Of(address)) == TimeSpan.Zero) return;
        foreach (var (source, since) in _slowed)
        {
            if (time.GetElapsedTime(since) >= SlowFor) _slowed.TryRemove(source, out _);
        }

        _slowed[Payer.Of(address)] = time.GetTimestamp();
        report?.Invoke(nameof(options.FailedCredentialsPerMinute), address);
    }
}
