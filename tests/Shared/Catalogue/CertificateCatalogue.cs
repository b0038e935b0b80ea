using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands for certificates of membership.</summary>
internal static class CertificateCatalogue
{
    public static CommandEntry[] Entries { get; } =
    [
        new("get_certificate")
        {
            Purpose = "Peers can verify the [certificate](../../embed/certificates.md) without contacting the registry.",
            Callers = Allowed.NodeOrAdmins,
            Methods = ["GetCertificateAsync"],
            Tool = ["member certificate"],
            Rejections =
            [
                BadField,
                new(ReadOnly, "The caller has a read-only token, which cannot obtain credentials such as a certificate."),
                new(InvalidArgument, "The query is not `linearizable`, or has `at_revision`."),
                NotNodeOrAdmin,
                new(Suspended, "The node is a suspended member of the network."),
                HiddenNetworkOrBackbone,
                new(NotAMember, "The node is not a member of the network, or its membership expires within the current second."),
            ],
            Effects = """
                - Any replica can issue the certificate without writing to the log. It is a JWT with [these claims](../queries.md#certificates), signed with
                  `EdDSA`.
                - It expires after `MemberCertificateLifetime` or when the membership expires, whichever comes first.
                - A certificate does not enforce [peer rules](set_peer_rules.md), and stays valid if the member is later suspended.
                """,
            Answer = new() { ["certificate"] = "The JWT.", ["expires_at"] = "The expiry of the certificate, in Unix seconds." },
        },
        new("get_certificate_keys")
        {
            Purpose = "JWT libraries can fetch the same response from `GET /v1/jwks.json`.",
            Callers = Allowed.Everyone,
            Methods = ["GetCertificateKeysAsync"],
            Tool = ["signing-key list"],
            Rejections = [BadField],
            Answer = new()
            {
                ["keys"] = "The current key, the next key and, for one day, the previous key. During a cluster secret rotation, the keys of both secrets.",
            },
        },
        new("rotate_signing_key")
        {
            Purpose = "The next key is published in advance, so verifiers already know it.",
            Callers = Allowed.Admins,
            Methods = ["RotateSigningKeyAsync"],
            Tool = ["signing-key rotate"],
            Rejections = [BadFieldInParser, NotAdmin, new(ChangeInProgress, "`revoke` is not set, and the previous key is still published.")],
            WhenFull = null,
            Effects = """
                - New certificates are signed with the next key.
                - The previous key stays published for a day. With `revoke`, all previous keys are withdrawn immediately.
                """,
            Events = [new("signing_key.rotated", "Always.")],
            Answer = new() { ["key_id"] = "The number of the new signing key." },
        },
    ];
}
