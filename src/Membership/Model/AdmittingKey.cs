namespace Membership;

/// <summary>The join key that has admitted a member. The key itself may be used up or revoked by now.</summary>
/// <param name="KeyId">The id of the key.</param>
/// <param name="Label">The label of the key. It is empty for none, and if the key was removed before state version 15.</param>
public sealed record AdmittingKey(uint KeyId, string Label);
