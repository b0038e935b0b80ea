using System.Collections.Immutable;
using Membership.Protocol.Commands;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    /// <summary>Rotates the key that signs certificates of membership, and returns the number of the new key. Registry admins only.</summary>
    /// <remarks>
    /// The former key stays published for a day. With <paramref name="revoke"/>, it is withdrawn at once, and its certificates become invalid.
    /// </remarks>
    /// <returns>Rejected: <c>admin_required</c>, <c>change_in_progress</c>.</returns>
    public Task<ClientOutcome<uint>> RotateSigningKeyAsync(bool revoke = false, CancellationToken cancel = default) =>
        MutateAsync(CertificateCommands.RotateSigningKey.With(revoke), cancel);

    /// <summary>Returns a certificate of membership: a signed statement that a node is a member. Allowed for the node itself and registry admins.</summary>
    /// <remarks>Any replica issues it without a log entry. Peers check it by <see cref="MemberCertificate.TryVerify"/>, or by a JWT library.</remarks>
    /// <returns>Rejected: <c>not_authorized</c>, <c>network_not_found</c>, <c>not_a_member</c>.</returns>
    public Task<ClientOutcome<IssuedCertificate>> GetCertificateAsync(NetworkId network, NodeId node, CancellationToken cancel = default) =>
        AskAsync(CertificateCommands.GetCertificate.With((network, node)), options: null, cancel);

    /// <summary>Returns the keys that verify certificates: the current one, the next one, and for a day the former one. Open to everyone.</summary>
    public Task<ClientOutcome<ImmutableArray<CertificateKey>>> GetCertificateKeysAsync(QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(CertificateCommands.GetCertificateKeys.With(default), options, cancel);
}
