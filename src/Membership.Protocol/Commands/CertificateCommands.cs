using System.Collections.Immutable;
using Membership.Client;
using Membership.Protocol.Answers;
using Membership.Protocol.Forms;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;

namespace Membership.Protocol.Commands;

/// <summary>The commands for certificates of membership.</summary>
internal static class CertificateCommands
{
    private static readonly Shape<CertificateKey, CertificateKey> Jwk = new("Jwk", a =>
    {
        a.Give(Field.Kty, _ => "OKP");
        a.Give(Field.Crv, _ => "Ed25519");
        a.Give(Field.Alg, _ => CertificateIssuer.Algorithm);
        a.Give(Field.Use, _ => "sig");
        return new(a.Take(Field.Kid, key => key.Id), a.Take(Field.X, key => key.Key));
    });

    public static readonly Change<bool, RotateSigningKey, uint> RotateSigningKey = new(
        "rotate_signing_key", "Rotates the key that signs membership certificates.", Credential.Admin, CommandOrder.Pipelined,
        request: f => new RotateSigningKey(f.Maybe(Field.Revoke, revoke => revoke) ?? false),
        answer: a => a.Take(Field.KeyId, x => x.Results.KeyId));

    public static readonly Question<(NetworkId Network, NodeId Node), GetCertificate, FoundCertificate, IssuedCertificate> GetCertificate = new(
        "get_certificate", "Issues a signed certificate that proves a node's membership.",
        request: f => new(f.Take(Field.NetworkId, i => i.Network), f.Take(Field.NodeId, i => i.Node)),
        find: Issue,
        answer: a =>
        {
            a.Give(Field.NetworkId, x => x.Network);
            a.Give(Field.NodeId, x => x.Value.Node);
            return new(a.Take(Field.Certificate, x => x.Value.Token), a.Time(Field.ExpiresAt, x => x.Value.ExpiresAtS * 1000));
        })
    {
        IsPlain = false,
    };

    public static readonly Question<None, GetCertificateKeys, IReadOnlyList<CertificateKey>, ImmutableArray<CertificateKey>> GetCertificateKeys = new(
        "get_certificate_keys", "Returns the keys that verify certificates, as a JWKS.",
        request: _ => new(),
        find: (_, s) => new(s.Certificates.PublicKeysOf(s.State.ListSigningKeys())),
        answer: a => a.List(Field.Keys, Jwk, x => x.Value));

    private static Found<FoundCertificate> Issue(GetCertificate q, Lookup s)
    {
        // A replica with an old state would certify a kicked node again and again.
        if (q is not { Consistency: Consistency.Linearizable, AtRevision: null })
            return new ErrorAnswer(Code.InvalidArgument) { Field = q.AtRevision is null ? Field.Consistency.Name : Field.AtRevision.Name };
        var member = s.State.GetCertifiedMember(q.Id, q.Node);
        if (!member.IsOk) return new ErrorAnswer(member.Code);

        // The membership can expire before a log entry shows it.
        if (s.Certificates.Issue(member.Answer!, s.State.Revision) is not var (token, expiresAt)) return new ErrorAnswer(Code.NotAMember);
        return new(new(q.Node, token, expiresAt));
    }
}

internal sealed record FoundCertificate(NodeId Node, string Token, long ExpiresAtS);
