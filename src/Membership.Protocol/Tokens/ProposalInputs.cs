using System.ComponentModel;
using Membership.Protocol.Requests;

namespace Membership.Protocol.Tokens;

/// <summary>Provides the values that complete a mutation, from the cluster's secret and the join tokens of one state.</summary>
/// <param name="clusterId">The cluster's id.</param>
/// <param name="secret">The cluster's secret. The caller disposes it.</param>
/// <param name="joinToken">Returns the verifier of a network's join token from the state; null when the network has no join token.</param>
/// <remarks>Thread-safe if <paramref name="joinToken"/> is thread-safe.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ProposalInputs(string clusterId, ClusterSecret secret, Func<NetworkId, VersionedVerifier?> joinToken)
    : IProposalInputs
{
    /// <summary>Returns the verifier of a join key from the state. Without it, only the join keys of the secret in use are valid during a replacement.</summary>
    public Func<NetworkId, uint, TokenVerifier?>? FindJoinKey { get; init; }

    /// <inheritdoc/>
    public string ClusterId => clusterId;

    /// <inheritdoc/>
    public TokenVerifier MakeVerifier(string token) => secret.MakeVerifier(token);

    /// <inheritdoc/>
    public TokenProof? MakeProof(NetworkId network, string token) =>
        joinToken(network) is { } present ? secret.MakeProof(token, present) : null;

    /// <inheritdoc/>
    public TokenProof? MakeProofFor(TokenVerifier verifier, string token) => secret.MakeProof(token, new(TokenProof.OfEarlierStep, verifier));

    TokenMac IProposalInputs.MakeProof(JoinKeyText key) => secret.MakeKeyProof(key, FindJoinKey?.Invoke(key.Network, key.Id));
}
