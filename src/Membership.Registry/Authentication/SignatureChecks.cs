using Membership.Protocol.Requests;
using Membership.Queries;

namespace Membership.Registry.Authentication;

/// <summary>Identifies the signer of an envelope.</summary>
internal static class SignedRequests
{
    // The maximum number of a node's former keys with which a signature is checked. A request that has not expired was signed with the present key or with one
    // of these keys, unless the node replaces its key very often. The number is small, because an invalid signature is checked with each of the keys.
    private const int FormerKeysMax = 16;

    public static Identity Identify(Request request, SignedClaims claims, CredentialRecords records)
    {
        if (request.Command is MutationCommand { RegisteredKey: { } key })
            return claims.Envelope.Verify(key) ? Identity.Proven(Actor.ForKey(key)) : Identity.Refused(Code.SignatureInvalid);

        if (records.PresentKey(claims.Signer) is not { } present) return Identity.RefusedByState(Code.UnknownSigner);
        if (claims.Envelope.Verify(present.Key)) return Identity.Proven(Actor.ForNode(claims.Signer, present.Version));
        foreach (var former in records.FormerKeys(claims.Signer, FormerKeysMax))
        {
            if (claims.Envelope.Verify(former.Key))
                return Identity.Proven(Actor.ForNode(claims.Signer, former.Version)) with { IsByFormerKey = true };
        }

        return Identity.RefusedByState(Code.SignatureInvalid);
    }
}

/// <summary>Identifies the signer of a legacy signature. Such a signature covers a fixed text without a time. Only the node's present key is valid.</summary>
internal static class LegacySignatures
{
    public static Identity Identify(Command command, LegacyChallenge? text, string signature, CredentialRecords records)
    {
        if (text is not { } challenge) return Identity.Refused(Code.SignatureInvalid);
        if (command is MutationCommand { Mutation: RegisterNode registration })
        {
            return challenge.IsMetBy(signature, registration.PublicKey)
                ? Identity.Proven(Actor.ForKey(registration.PublicKey))
                : Identity.Refused(Code.SignatureInvalid);
        }

        if (records.PresentKey(challenge.Signer) is not { } present) return Identity.RefusedByState(Code.UnknownSigner);
        return challenge.IsMetBy(signature, present.Key)
            ? Identity.Proven(Actor.ForNode(challenge.Signer, present.Version))
            : Identity.RefusedByState(Code.SignatureInvalid);
    }
}
