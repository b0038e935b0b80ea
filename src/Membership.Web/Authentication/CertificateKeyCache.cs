using System.Collections.Immutable;
using Membership.Client;

namespace Membership.Web.Authentication;

/// <summary>The keys that verify certificates. Requests share one fetch, and cause at most one in ten seconds.</summary>
/// <param name="registry">Publishes the keys.</param>
/// <param name="refresh">The age at which the keys are fetched again.</param>
/// <param name="time">The clock.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class CertificateKeyCache(IMembership registry, TimeSpan refresh, TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    // This is the longest lifetime of a certificate. A gateway that is cut off for longer must not trust a key that may be revoked.
    private static readonly TimeSpan AgeMax = TimeSpan.FromDays(1);

    private readonly Lock _sync = new();
    private (ImmutableArray<CertificateKey> Keys, long At)? _known;
    private (Task Task, long At)? _fetch;
    private bool _isDown;

    /// <summary>Returns the keys; none when the registry has not answered for a day.</summary>
    /// <param name="missesKey">True when a certificate names a key that the last result lacks.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async ValueTask<ImmutableArray<CertificateKey>> GetAsync(bool missesKey, CancellationToken cancel)
    {
        Task fetch;
        lock (_sync)
        {
            if (!missesKey && KeysYoungerThan(refresh) is { IsEmpty: false } fresh) return fresh;
            if (_fetch is not { } last || (last.Task.IsCompleted && time.GetElapsedTime(last.At) >= Pause))
                _fetch = (Task.Run(FetchAsync, CancellationToken.None), time.GetTimestamp());

            // During an outage, requests do not wait for each new attempt.
            if (_isDown && !missesKey && KeysYoungerThan(AgeMax) is { IsEmpty: false } kept) return kept;
            fetch = _fetch.Value.Task;
        }

        await fetch.WaitAsync(cancel);
        lock (_sync) return KeysYoungerThan(AgeMax);
    }

    private ImmutableArray<CertificateKey> KeysYoungerThan(TimeSpan age) => _known is { } known && time.GetElapsedTime(known.At) < age ? known.Keys : [];

    // The read is linearizable, because a replica that is cut off could still publish a revoked key.
    private async Task FetchAsync()
    {
        var outcome = await registry.Within(Pause).GetCertificateKeysAsync();
        lock (_sync)
        {
            _isDown = !outcome.IsDone;
            if (outcome.IsDone) _known = (outcome.Require(), time.GetTimestamp());
        }
    }
}
