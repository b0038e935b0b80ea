using System.Collections.Immutable;
using Membership.Protocol.Commands;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    /// <summary>Rotates the key that signs certificates of membership, and returns the number of the new key.</summary>
    /// <remarks>
    /// The former key stays published for a day. With <paramref name="revoke"/>, it is withdrawn at once, and its certificates become invalid.
    /// </remarks>
    /// <returns><include file="Commands.xml" path="commands/rotate_signing_key/*"/></returns>
    public Task<ClientOutcome<uint>> RotateSigningKeyAsync(bool revoke = false, CancellationToken cancel = default) =>
        MutateAsync(CertificateCommands.RotateSigningKey.With(revoke), cancel);

    /// <summary>Returns a certificate of membership: a signed statement that a node is a member.</summary>
    /// <remarks>Any replica issues it without a log entry. Peers check it by <see cref="MemberCertificate.TryVerify"/>, or by a JWT library.</remarks>
    /// <returns><include file="Commands.xml" path="commands/get_certificate/*"/></returns>
    public Task<ClientOutcome<IssuedCertificate>> GetCertificateAsync(NetworkId network, NodeId node, CancellationToken cancel = default) =>
        AskAsync(CertificateCommands.GetCertificate.With((network, node)), options: null, cancel);

    /// <summary>Returns the keys that verify certificates: the current one, the next one, and for a day the former one.</summary>
    /// <returns><include file="Commands.xml" path="commands/get_certificate_keys/*"/></returns>
    public Task<ClientOutcome<ImmutableArray<CertificateKey>>> GetCertificateKeysAsync(QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(CertificateCommands.GetCertificateKeys.With(default), options, cancel);
}
