namespace Membership.Client;

/// <summary>A certificate of membership, as the registry issues it.</summary>
/// <param name="Token">The JWT.</param>
/// <param name="ExpiresAt">The expiry of the certificate.</param>
public sealed record IssuedCertificate(string Token, DateTimeOffset ExpiresAt);

/// <summary>A key that verifies certificates of membership.</summary>
/// <param name="Id">The id by which a certificate names the key.</param>
/// <param name="Key">The Ed25519 key.</param>
public sealed record CertificateKey(string Id, PublicKey Key);
