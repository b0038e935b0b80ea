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
            Purpose = "Peers verify this [certificate](../../embed/certificates.md) without a request to the registry.",
            Callers = Allowed.NodeOrAdmins,
            Methods = ["GetCertificateAsync"],
            Tool = ["member certificate"],
            Rejections =
            [
                BadField,
                new(ReadOnly, "The caller has a read-only token. A certificate is a credential."),
                new(InvalidArgument, "The query is not `linearizable`, or has `at_revision`."),
                NotNodeOrAdmin,
                new(Suspended, "The node is a suspended member of the network."),
                HiddenNetworkOrBackbone,
                new(NotAMember, "The node is not a member of the network, or its membership expires within the present second."),
            ],
            Effects = """
                - Any replica issues the certificate, without a log entry. It is a JWT with the algorithm `EdDSA`, and has [these
                  claims](../queries.md#certificates).
                - It expires after the option `MemberCertificateLifetime`, or with the membership if that comes first.
                - A certificate does not enforce [peer rules](set_peer_rules.md), and a later suspension does not end it.
                """,
            Answer = new() { ["certificate"] = "The JWT.", ["expires_at"] = "The expiry of the certificate, in Unix seconds." },
        },
        new("get_certificate_keys")
        {
            Purpose = "`GET /v1/jwks.json` gives the same answer to JWT libraries.",
            Callers = Allowed.Everyone,
            Methods = ["GetCertificateKeysAsync"],
            Tool = ["signing-key list"],
            Rejections = [BadField],
            Answer = new()
            {
                ["keys"] = "The current key, the next key, and for a day the former key. While the cluster's secret is replaced, the keys of both secrets.",
            },
        },
        new("rotate_signing_key")
        {
            Purpose = "This key is published already, so verifiers know it.",
            Callers = Allowed.Admins,
            Methods = ["RotateSigningKeyAsync"],
            Tool = ["signing-key rotate"],
            Rejections = [BadFieldInParser, NotAdmin, new(ChangeInProgress, "The request lacks `revoke`, and the former key is still published.")],
            WhenFull = null,
            Effects = """
                - The next key signs all further certificates.
                - The former key stays published for a day. With `revoke`, all former keys are withdrawn at once.
                """,
            Events = [new("signing_key.rotated", "Always.")],
            Answer = new() { ["key_id"] = "The number of the key that signs from now on." },
        },
    ];
}
