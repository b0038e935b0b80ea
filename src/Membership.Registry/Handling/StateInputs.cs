using Membership.Protocol.Requests;
using Membership.Protocol.Tokens;
using Membership.Queries;

namespace Membership.Registry.Handling;

/// <summary>
/// Provides the values that complete a mutation from the present state, and records whether this state rejects the join token. Each attempt uses a new
/// instance.
/// </summary>
/// <param name="records">Returns the tokens in the state. Called only when they are needed.</param>
/// <param name="secret">The cluster's secret.</param>
/// <param name="keys">Generates join keys; null for a request that creates none.</param>
internal sealed class StateInputs(Func<CredentialRecords> records, ClusterSecret secret, JoinKeySecrets? keys = null) : IProposalInputs
{
    /// <summary>True when the state does not accept the given join token. The state may be behind, so it must be confirmed before the proposal.</summary>
    public bool HasInvalidToken { get; private set; }

    public string ClusterId => records().ClusterId;

    public TokenVerifier MakeVerifier(string token) => secret.MakeVerifier(token);

    public TokenProof? MakeProof(NetworkId network, string token)
    {
        var present = records().JoinToken(network);
        TokenProof? proof = present is { } verifier ? secret.MakeProof(token, verifier) : null;
        HasInvalidToken |= proof?.Mac != present?.Verifier.Mac || present is null;
        return proof;
    }

    public TokenProof? MakeProofFor(TokenVerifier verifier, string token) => secret.MakeProof(token, new(TokenProof.OfEarlierStep, verifier));

    (uint Id, TokenVerifier Verifier) IProposalInputs.MakeJoinKey() => keys!.Create();

    TokenMac IProposalInputs.MakeProof(JoinKeyText key)
    {
        // With one secret, the proof does not depend on the state.
        if (secret.Other is null) return secret.MakeKeyProof(key, stored: null);
        var stored = records().JoinKey(key.Network, key.Id);
        HasInvalidToken |= stored is null;
        return secret.MakeKeyProof(key, stored);
    }
}
