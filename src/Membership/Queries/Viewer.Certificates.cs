using System.Collections.Immutable;
using Membership.State;

namespace Membership.Queries;

/// <summary>The facts that a certificate of membership states.</summary>
/// <param name="Network">The name of the network.</param>
/// <param name="Member">The member, with its current key.</param>
/// <param name="SigningKey">The number of the key that signs the certificate.</param>
public sealed record CertifiedMember(string Network, MemberAnswer Member, uint SigningKey);

public sealed partial class Viewer
{
    /// <summary><c>get_certificate</c>: returns the facts for the certificate of a member. Requires this member or an admin.</summary>
    public QueryResult<CertifiedMember> GetCertifiedMember(NetworkId id, NodeId node)
    {
        if (!IsAdmin && !Is(node)) return QueryResult<CertifiedMember>.Rejected(Code.NotAuthorized);
        if (_state.Tables.HasMember(id, node) && _state.Tables.IsSuspended(id, node)) return QueryResult<CertifiedMember>.Rejected(Code.Suspended);
        if (!TrySee(id, out var network)) return QueryResult<CertifiedMember>.Rejected(Code.NetworkNotFound);
        if (!_state.Tables.TryGetMember(id, node, out var member) || !_state.Tables.TryGetNode(node, out var record))
            return QueryResult<CertifiedMember>.Rejected(Code.NotAMember);
        var certified = Describe(new(id, node), member, manages: false) with { PublicKey = record.PublicKey };
        return QueryResult<CertifiedMember>.Ok(new(network.Name, certified, _state.Header.SigningKey));
    }

    /// <summary><c>get_certificate_keys</c>: returns the numbers of the published keys: the current one, the next one, and for a day the former one.</summary>
    public ImmutableArray<uint> ListSigningKeys()
    {
        var current = _state.Header.SigningKey;
        return _state.ClusterTime < _state.Header.FormerSigningKeyUntil ? [current, current + 1, current - 1] : [current, current + 1];
    }
}
