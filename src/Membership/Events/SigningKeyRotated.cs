namespace Membership.Events;

/// <summary>Certificates of membership have a new signing key.</summary>
/// <param name="KeyId">The number of the new key.</param>
/// <param name="Revoked">True when the former keys were withdrawn at once.</param>
public sealed record SigningKeyRotated(uint KeyId, bool Revoked) : Event
{
    /// <inheritdoc/>
    public override string Action => "signing_key.rotated";

    internal override EventSubjects Subjects => default;

    internal override VisibleTo VisibleTo => VisibleTo.Everyone;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(2);
        attributes.Add("key_id"u8, KeyId);
        attributes.Add("revoked"u8, Revoked);
    }
}
