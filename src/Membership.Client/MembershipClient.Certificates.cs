using System.Collections.Immutable;
using Membership.Protocol.Commands;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    /// <summary>Rotates the signing key for membership certificates, and returns the new key's number.</summary>
    /// <remarks>
    /// The previous key stays published for one day. Set <paramref name="revoke"/> to withdraw it immediately, which invalidates its certificates.
    /// </remarks>
    /// <returns><include file="Commands.xml" path="commands/rotate_signing_key/*"/></returns>
    public Task<ClientOutcome<uint>> RotateSigningKeyAsync(bool revoke = false, CancellationToken cancel = default) =>
        MutateAsync(CertificateCommands.RotateSigningKey.With(revoke), cancel);

    /// <summary>Issues a membership certificate, which is signed proof that a node belongs to a network.</summary>
    /// <remarks>
    /// Any replica can issue one without writing to the log. Peers verify it with <see cref="MemberCertificate.TryVerify"/> or a JWT library.
    /// </remarks>
    /// <returns><include file="Commands.xml" path="commands/get_certificate/*"/></returns>
    public Task<ClientOutcome<IssuedCertificate>> GetCertificateAsync(NetworkId network, NodeId node, CancellationToken cancel = default) =>
        AskAsync(CertificateCommands.GetCertificate.With((network, node)), options: null, cancel);

    /// <summary>Gets the certificate verification keys: the current key, the next key and, for a day after a rotation, the previous key.</summary>
    /// <returns><include file="Commands.xml" path="commands/get_certificate_keys/*"/></returns>
    public Task<ClientOutcome<ImmutableArray<CertificateKey>>> GetCertificateKeysAsync(QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(CertificateCommands.GetCertificateKeys.With(default), options, cancel);
}
