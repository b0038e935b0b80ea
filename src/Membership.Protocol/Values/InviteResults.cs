namespace Membership.Client;

/// <summary>The result of sending an invite.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The invited node.</param>
/// <param name="AlreadyInvited">True when the node already had a pending invite, so nothing changed.</param>
public sealed record SentInvite(NetworkId Network, NodeId Target, bool AlreadyInvited);

/// <summary>The result of accepting or declining an invite.</summary>
/// <param name="Network">The network.</param>
/// <param name="Admission">The new membership; null when the invite was declined.</param>
public sealed record InviteResponse(NetworkId Network, Admission? Admission);

/// <summary>A pending invite in a node's inbox.</summary>
/// <param name="Network">The network.</param>
/// <param name="Inviter">The node that sent the invite.</param>
/// <param name="CreatedAt">The cluster time when the invite was sent, to the second.</param>
public sealed record ReceivedInvite(NetworkId Network, NodeId Inviter, DateTimeOffset CreatedAt);

/// <summary>A pending invite of a network.</summary>
/// <param name="Target">The invited node.</param>
/// <param name="Inviter">The node that sent the invite.</param>
/// <param name="CreatedAt">The cluster time when the invite was sent, to the second.</param>
public sealed record NetworkInvite(NodeId Target, NodeId Inviter, DateTimeOffset CreatedAt);
