using Membership.Protocol.Requests;

namespace Membership.Replication.Requests;

/// <summary>Proposes changes with an idempotency key. Every way to propose uses this class, so a key works through all of them.</summary>
/// <remarks>
/// The state machine compares fingerprints for equality, but one change can have several (<see cref="KeyedContent"/>). If the key was stored with another
/// fingerprint of the same change, the proposal is sent again with that fingerprint. Thread-safe.
/// </remarks>
internal sealed class KeyedProposals(MembershipStore store, ReadBarrier reads)
{
    /// <summary>Sends a proposal that has a valid shape and no fingerprint. The fingerprint is computed from the mutation.</summary>
    public Task<Outcome> SendAsync(Proposal proposal, Func<Proposal, Task<Outcome>> send, CancellationToken token)
    {
        if (!KeyedContent.IsKey(proposal.RequestId)) return send(proposal.WithFingerprint());
        var content = KeyedContent.Of(proposal.Mutation);
        return SendAsync(proposal with { Fingerprint = content.Fingerprint }, content, send, canGoElsewhere: false, token);
    }

    /// <summary>Sends a proposal that has a key and a fingerprint. The first call of <paramref name="send"/> happens before this method returns.</summary>
    public async Task<Outcome> SendAsync(Proposal proposal, KeyedContent content, Func<Proposal, Task<Outcome>> send, bool canGoElsewhere, CancellationToken token)
    {
        var outcome = await send(proposal).ConfigureAwait(false);
        if (outcome.Code != Code.RequestIdReused) return outcome;
        try
        {
            await reads.ConfirmAsync(canGoElsewhere, token).ConfigureAwait(false);
            var stored = store.Read(proposal, (state, sent) => content.FindStored(state, sent.Actor, sent.RequestId));
            return stored is { } fingerprint ? await send(proposal with { Fingerprint = fingerprint }).ConfigureAwait(false) : outcome;
        }
        catch (Exception e) when (e is ReplicaUnavailableException or OperationCanceledException)
        {
            // The stored outcome may belong to this change.
            return new(Code.OutcomeUnknown, 0);
        }
    }
}
