using Membership.Client;

namespace Membership.Registry.Admission;

/// <summary>Lets one request pay for its enrolment once, however often the host's route tries it. Dispose it when the request ends.</summary>
/// <remarks>All tries of a request have the same join key, so further ones tell a guesser nothing new. Thread-safe.</remarks>
internal sealed class EnrolmentPayment(Gate gate, PublicKey machine, RequestSource source) : IDisposable
{
    private readonly SemaphoreSlim _paying = new(1, 1);
    private Permit? _permit;
    private bool _wasKeyWrong;
    private volatile bool _hasEnrolled;

    private TokenChecks Checks => gate.Budgets.Value.Tokens;

    /// <summary>Charges the enrolment to the rate limits, unless an earlier try has.</summary>
    /// <exception cref="MembershipRequestException">A rate limit has rejected the request.</exception>
    public async Task PayAsync(CancellationToken token)
    {
        await _paying.WaitAsync(token).ConfigureAwait(false);
        try
        {
            _permit ??= await EnterAsync(token).ConfigureAwait(false);
        }
        finally
        {
            _paying.Release();
        }
    }

    /// <summary>Records the outcome of a try.</summary>
    public void Record(Code? code)
    {
        if (code == Code.Ok) _hasEnrolled = true;
        if (code != Code.JoinTokenInvalid) return;
        var wasCounted = Interlocked.Exchange(ref _wasKeyWrong, true);
        if (!wasCounted) Checks.CountFailure(source.Address);
    }

    public void Dispose()
    {
        if (_wasKeyWrong && !_hasEnrolled) _permit?.End(new(Code.JoinTokenInvalid, 0));
        _permit?.Dispose();
        _paying.Dispose();
    }

    private async Task<Permit> EnterAsync(CancellationToken token)
    {
        await Checks.WaitToCheckAsync(source.Address, token).ConfigureAwait(false);
        var permit = await gate.EnterAsync(Actor.ForKey(machine), signed: null, source, Cost.OfEnrolment, token).ConfigureAwait(false);
        if (permit.Refusal is not { } refusal) return permit;
        permit.Dispose();
        throw new MembershipRequestException(Rejection.From(refusal), requestId: null);
    }
}
